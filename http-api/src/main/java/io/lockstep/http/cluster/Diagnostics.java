package io.lockstep.http.cluster;

import java.util.function.Supplier;

/**
 * The texts that a bug report needs from one process. None may contain a value or a credential.
 * Worker threads call the suppliers.
 *
 * @param log gives the most recent log lines
 * @param threads gives the stacks of all threads
 */
public record Diagnostics(
    Supplier<String> settings, Supplier<String> log, Supplier<String> threads) {}

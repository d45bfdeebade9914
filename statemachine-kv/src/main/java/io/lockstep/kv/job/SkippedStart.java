package io.lockstep.kv.job;

import io.lockstep.raft.bytes.Bytes;

/**
 * A claim that has found its period done.
 *
 * @param millis its time on the leader's wall clock
 */
public record SkippedStart(Bytes owner, Bytes period, long millis) {}

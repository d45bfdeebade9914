package io.lockstep.client;

import java.time.Instant;
import java.util.Optional;

/**
 * The time and author of a revision. Old data can have revisions without one.
 *
 * @param time the time by the cluster's clock. It never goes backwards
 * @param author the user; empty if the cluster made the change, as when a lease expires
 */
public record Stamp(Instant time, Optional<String> author) {}

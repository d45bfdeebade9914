package io.lockstep.client;

import java.time.Duration;
import java.util.Optional;

/**
 * The shards that drained workers still own.
 *
 * @param owned these shards, including the moving ones. No other worker can take the rest yet
 * @param moving those that their owner must release, including the overdue ones
 * @param overdue those that have been moving for longer than their owner's ttl
 * @param cancelled whether an owner is no longer draining, after a cancellation or a new join
 * @param startsIn the rest of the group's initial delay, during which no shard moves
 */
public record DrainStatus(
    int owned, int moving, int overdue, boolean cancelled, Optional<Duration> startsIn) {
  /** Returns whether the workers own nothing or are gone. */
  public boolean isDone() {
    return owned == 0;
  }
}

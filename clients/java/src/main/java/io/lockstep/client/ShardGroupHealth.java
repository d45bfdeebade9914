package io.lockstep.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The state of a group of shards, with its failures, drains and delays.
 *
 * @param summary the counts
 * @param workers the workers, in the same order as in {@code status}
 * @param failures the shards that were given back, by number
 * @param status the owners at the same revision
 */
public record ShardGroupHealth(
    Summary summary, List<Worker> workers, List<Failure> failures, ShardGroupStatus status) {
  /** Copies the lists. */
  public ShardGroupHealth {
    workers = List.copyOf(workers);
    failures = List.copyOf(failures);
  }

  /**
   * The counts of a group.
   *
   * @param group its name, and the number of its shards in each state
   * @param failing the shards whose task fails wherever it can run
   * @param givenBack the shards that a worker has given back, and that are not failing
   * @param longReserved the shards that have waited for long for a worker that is away
   * @param draining the workers that are draining
   * @param startsIn the rest of the initial delay, while it runs
   */
  public record Summary(
      ShardGroupInfo group,
      int failing,
      int givenBack,
      int longReserved,
      int draining,
      Optional<Duration> startsIn) {
    /**
     * Returns whether shards are overdue, failing, given back or long reserved, or are unowned
     * after the initial delay.
     */
    public boolean hasProblems() {
      return group.overdue() + failing + givenBack + longReserved > 0
          || (group.unowned() > 0 && startsIn.isEmpty());
    }
  }

  /**
   * One worker.
   *
   * @param name its name
   * @param draining whether it hands its shards over
   * @param givenBack the shards of its share that it has given back
   * @param lastError the latest error of those shards, on any worker
   * @param crashLoop whether repeated restarts have used up its grace time
   * @param waits the rest of its rebalance delay, or of its pause after a crash loop
   */
  public record Worker(
      String name,
      boolean draining,
      int givenBack,
      Optional<String> lastError,
      boolean crashLoop,
      Optional<Duration> waits) {}

  /**
   * A shard that was given back.
   *
   * @param shard its number
   * @param failing whether its task fails wherever it can run
   * @param worker the worker that gave it back last
   * @param lastError the reason that this worker gave
   * @param age the time since then
   */
  public record Failure(
      int shard, boolean failing, String worker, String lastError, Duration age) {}
}

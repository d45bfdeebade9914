package io.lockstep.kv.command;

/**
 * The options with which a worker joins a group of shards.
 *
 * @param weight the worker's share is proportional to it; at least 1
 * @param max the most shards that the worker takes; 0 for no maximum
 * @param graceMillis how long its shards stay reserved after its lease has ended
 * @param initialDelayMillis how long a group without active workers waits for further ones
 * @param rebalanceDelayMillis how long the worker takes no shard from an active worker
 */
public record WorkerOptions(
    int weight, int max, long graceMillis, long initialDelayMillis, long rebalanceDelayMillis) {
  public static final WorkerOptions DEFAULT = new WorkerOptions(1, 0, 0);

  /** Options without delays. */
  public WorkerOptions(int weight, int max, long graceMillis) {
    this(weight, max, graceMillis, 0, 0);
  }

  /** Whether the options need {@link Level#FIFTH}. */
  public boolean hasDelays() {
    return initialDelayMillis > 0 || rebalanceDelayMillis > 0;
  }

  /** The most shards that the worker can own. */
  public int capacity() {
    return max == 0 ? ShardLimits.COUNT_MAX : max;
  }
}

package io.lockstep.kv.command;

/**
 * The options with which a worker joins a group of shards.
 *
 * @param weight the worker's share is proportional to it; at least 1
 * @param max the most shards that the worker takes; 0 for no maximum
 * @param graceMillis how long its shards stay reserved after its lease has ended
 */
public record WorkerOptions(int weight, int max, long graceMillis) {
  public static final WorkerOptions DEFAULT = new WorkerOptions(1, 0, 0);

  /** The most shards that the worker can own. */
  public int capacity() {
    return max == 0 ? ShardLimits.COUNT_MAX : max;
  }
}

package io.lockstep.kv.shard;

/**
 * The last report that the task of a shard fails.
 *
 * @param millis the cluster time of the report
 * @param severalWorkers whether another worker has reported too, with no long pause since
 */
public record FailureReport(String worker, String reason, long millis, boolean severalWorkers) {
  /** A report counts for this long. Clients repeat it at least once in a minute. */
  public static final long VALID_MILLIS = 120_000;

  boolean isRecent(long now) {
    return now < millis + VALID_MILLIS;
  }
}

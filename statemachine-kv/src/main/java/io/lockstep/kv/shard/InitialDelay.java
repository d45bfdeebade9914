package io.lockstep.kv.shard;

/**
 * The time for which a group waits for further workers before it assigns shards.
 *
 * @param startMillis the cluster time of the join that began the delay
 * @param endMillis the cluster time from which the group assigns shards
 */
public record InitialDelay(long startMillis, long endMillis) {
  public static final InitialDelay NONE = new InitialDelay(0, 0);

  /** Further joins extend the delay to at most this multiple. */
  private static final int EXTENSION_FACTOR = 5;

  public boolean isRunning(long now) {
    return now < endMillis;
  }

  InitialDelay extended(long now, long delayMillis) {
    long end = Math.min(now + delayMillis, startMillis + EXTENSION_FACTOR * delayMillis);
    return new InitialDelay(startMillis, Math.max(endMillis, end));
  }
}

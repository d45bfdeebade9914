package io.lockstep.frontend.resource;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.primitive.WorkerPool;
import io.lockstep.raft.node.Timing;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** The fields in every response about a lease: how long it lasts, and when to renew it. */
public final class LeaseFields {
  /** The earliest renewal time, in thousandths of the lease's remaining time. */
  private static final int SHARE_MIN = 300;

  private static final int SHARE_SPREAD = 50;

  /** How much later a fully loaded leader makes the renewal, in the same unit. */
  private static final int SHARE_LOAD_MAX = 250;

  private static final int WHOLE = 1_000;

  /** A renewal may wait this long to share an entry with other renewals. */
  private static final long NO_LOAD_MILLIS = 100;

  private static final long FULL_LOAD_MILLIS = 1_000;

  /**
   * A later renewal leaves time for this many commits. A client gives each attempt a third of the
   * remaining time, and the next commit may be much slower than the last.
   */
  private static final int COMMITS_LEFT_MIN = 30;

  private LeaseFields() {}

  /** Writes {@code ttl_ms}, {@code expires_in_ms} and {@code renew_after_ms}. */
  public static JsonWriter write(
      Exchange exchange, JsonWriter json, long ttlMillis, long expiresInMillis) {
    return write(exchange, json, ttlMillis, expiresInMillis, /* maxTimestampMillis= */ 0);
  }

  /**
   * Also writes {@code max_timestamp_ms}. The holder must then renew before it reaches that limit.
   *
   * @param maxTimestampMillis 0 if the lease has no worker id
   */
  public static JsonWriter write(
      Exchange exchange,
      JsonWriter json,
      long ttlMillis,
      long expiresInMillis,
      long maxTimestampMillis) {
    long usableMillis = expiresInMillis;
    if (maxTimestampMillis > 0) {
      json.field("max_timestamp_ms", maxTimestampMillis);
      long beyondLimit = Math.max(0, ttlMillis - WorkerPool.LIMIT_AHEAD_MILLIS_MAX);
      usableMillis = Math.max(0, expiresInMillis - beyondLimit);
    }
    int spread = ThreadLocalRandom.current().nextInt(SHARE_SPREAD);
    return json.field("ttl_ms", ttlMillis)
        .field("expires_in_ms", expiresInMillis)
        .field("renew_after_ms", renewAfter(usableMillis, exchange.commitMillis(), spread));
  }

  /**
   * When to renew a lease, in milliseconds from now: after about a third of the remaining time. A
   * random part keeps holders from renewing all at once. If the leader is loaded, renewals come
   * later, but always early enough for a second attempt.
   *
   * @param commitMillis the time of the last commit, which shows the load of the leader
   * @param spread the random part, in thousandths of the remaining time
   */
  public static long renewAfter(long expiresInMillis, long commitMillis, int spread) {
    long usual = expiresInMillis * (SHARE_MIN + spread) / WHOLE;
    long range = FULL_LOAD_MILLIS - NO_LOAD_MILLIS;
    long share = SHARE_LOAD_MAX * Math.clamp(commitMillis - NO_LOAD_MILLIS, 0, range) / range;
    long spare = expiresInMillis - usual - COMMITS_LEFT_MIN * commitMillis;
    return usual + Math.max(0, Math.min(spare, expiresInMillis * share / WHOLE));
  }

  /** The time from the proposal of an entry to its result. */
  public static long commitMillisOf(Timing timing) {
    return TimeUnit.NANOSECONDS.toMillis(
        timing.queueNanos() + timing.replicateNanos() + timing.applyNanos());
  }
}

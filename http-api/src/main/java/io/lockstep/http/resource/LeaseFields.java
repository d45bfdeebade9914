package io.lockstep.http.resource;

import io.lockstep.http.request.JsonWriter;
import io.lockstep.http.server.Exchange;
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
  private static final long NO_LOAD_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long FULL_LOAD_NANOS = TimeUnit.MILLISECONDS.toNanos(1_000);

  private LeaseFields() {}

  /** Writes {@code ttl_ms}, {@code expires_in_ms} and {@code renew_after_ms}. */
  public static JsonWriter write(
      Exchange exchange, JsonWriter json, long ttlMillis, long expiresInMillis) {
    int spread = ThreadLocalRandom.current().nextInt(SHARE_SPREAD);
    return json.field("ttl_ms", ttlMillis)
        .field("expires_in_ms", expiresInMillis)
        .field("renew_after_ms", renewAfter(expiresInMillis, exchange.leaderLoad(), spread));
  }

  /**
   * When to renew a lease, in milliseconds from now: after about a third of the remaining time. A
   * random part keeps holders from renewing all at once. If the leader is loaded, renewals come
   * later, but always early enough for a second attempt.
   *
   * @param leaderLoad the load of the leader, from 0 to 1,000
   * @param spread the random part, in thousandths of the remaining time
   */
  public static long renewAfter(long expiresInMillis, int leaderLoad, int spread) {
    int share = SHARE_MIN + spread + SHARE_LOAD_MAX * leaderLoad / WHOLE;
    return expiresInMillis * share / WHOLE;
  }

  /**
   * The load of the leader, from 0 to 1,000, calculated from the time that it took to commit an
   * entry. Up to a tenth of a second means no load, because a renewal may wait that long to share
   * an entry with other renewals.
   */
  public static int leaderLoadOf(Timing timing) {
    long commitNanos = timing.queueNanos() + timing.replicateNanos() + timing.applyNanos();
    long excessNanos = Math.clamp(commitNanos - NO_LOAD_NANOS, 0, FULL_LOAD_NANOS - NO_LOAD_NANOS);
    return (int) (excessNanos * WHOLE / (FULL_LOAD_NANOS - NO_LOAD_NANOS));
  }
}

package io.lockstep.client.internal;

import io.lockstep.client.Json;
import java.util.concurrent.TimeUnit;

/**
 * The times of a lease, in nanoseconds on the client's clock.
 *
 * @param maxTimestampMillis the latest time that the lease's worker id may use, in milliseconds
 *     since 1970. It is about the leader's time at the deadline
 */
record Expiry(long ttl, long renewAt, long deadline, long maxTimestampMillis) {
  static final long NO_LIMIT = Long.MAX_VALUE;

  /** Counts from the moment of sending, because the response may have been slow. */
  static Expiry of(Json body, long sentAt) {
    long start = sentAt + nanos(body.number("waited_ms", 0));
    return new Expiry(
        nanos(body.number("ttl_ms")),
        start + nanos(body.number("renew_after_ms")),
        start + nanos(body.number("expires_in_ms")),
        body.number("max_timestamp_ms", NO_LIMIT));
  }

  static Expiry of(Response response) {
    return of(response.json(), response.sentAt());
  }

  /** The time that work has to clean up after its first interrupt. */
  long timeToStop() {
    return ttl / 4;
  }

  boolean isInDoubt(long now) {
    return deadline - now <= timeToStop();
  }

  private static long nanos(long millis) {
    return TimeUnit.MILLISECONDS.toNanos(millis);
  }
}

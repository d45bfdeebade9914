package io.lockstep.http.resource;

import io.lockstep.frontend.request.Durations;
import io.lockstep.frontend.request.JsonBody;
import io.lockstep.kv.command.FieldCodec;

/** Parses the query parameter or JSON field {@code ttl}, the time to live of a new lease. */
public final class TimeToLive {
  public static final long TTL_MILLIS_DEFAULT = 15_000;

  private static final String NAME = "ttl";

  private TimeToLive() {}

  /** The value of the field in milliseconds; {@code absent} if there is none. */
  public static long of(JsonBody json, long absent) {
    return capped(json.duration(NAME, absent));
  }

  /** The value of the parameter in milliseconds. */
  public static long of(String parameter) {
    return capped(Durations.millis(NAME, parameter));
  }

  /**
   * Caps a duration at the largest value that a command can encode. The capped value still exceeds
   * the limit for leases, so the state machine refuses it.
   */
  private static long capped(long millis) {
    return Math.min(millis, FieldCodec.MILLIS_MAX);
  }
}

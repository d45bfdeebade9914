package io.lockstep.http.cluster;

import io.lockstep.kv.command.Level;
import org.jspecify.annotations.Nullable;

/**
 * The {@code User-Agent} of {@code lockstep node --join}. It contains the newest {@link Level} that
 * the program supports, so that a cluster can refuse a program that could not read its data.
 */
public final class JoinUserAgent {
  /** The header's value for this program. */
  public static final String USER_AGENT = "lockstep-node/" + Level.NEWEST;

  private static final String PREFIX = "lockstep-node/";

  private JoinUserAgent() {}

  /**
   * Returns the newest level that the sender of {@code userAgent} supports. Returns {@link
   * Integer#MAX_VALUE} if the sender is not a Lockstep node: an operator who adds a member with
   * another client must check the member's version.
   */
  public static int levelMax(@Nullable String userAgent) {
    if (userAgent == null || !userAgent.matches(PREFIX + "\\d{1,6}")) {
      return Integer.MAX_VALUE;
    }
    return Integer.parseInt(userAgent.substring(PREFIX.length()));
  }
}

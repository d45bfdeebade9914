package io.lockstep.kv.access;

import io.lockstep.kv.command.AccessToken;
import java.util.List;

/**
 * The time by which tokens expire: cluster time, plus the time for which that has stood still.
 *
 * @param stoppedMillis how long cluster time has stood still. It never falls
 * @param lastExpiryMillis no token expires later; 0 if none expires. Members can differ in it, so
 *     no rule may read it
 */
record TokenClock(long stoppedMillis, long lastExpiryMillis) {
  static final TokenClock NEW = new TokenClock(0, 0);

  /** Converts a time of this clock to cluster time. */
  long clusterTimeOf(long millis) {
    return millis == AccessToken.FOREVER ? millis : millis - stoppedMillis;
  }

  TokenClock afterStop(long millis) {
    return new TokenClock(stoppedMillis + millis, lastExpiryMillis);
  }

  TokenClock with(List<AccessToken> tokens) {
    long last = lastExpiryMillis;
    for (AccessToken token : tokens) {
      last =
          token.untilMillis() == AccessToken.FOREVER ? last : Math.max(last, token.untilMillis());
    }
    return new TokenClock(stoppedMillis, last);
  }
}

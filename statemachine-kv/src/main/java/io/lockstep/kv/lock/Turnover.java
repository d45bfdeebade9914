package io.lockstep.kv.lock;

import io.lockstep.kv.command.LockKind;
import org.jspecify.annotations.Nullable;

/** The grants of a lock that have ended recently, and those of them that have expired. */
public record Turnover(LockKind kind, int ended, int expired) {
  public static final int WINDOW_MINUTES = 15;

  private static final int EXPIRED_MIN = 3;
  private static final int TERMS_MIN = 6;

  public static Turnover of(Lock lock, long clusterTimeMillis) {
    int ended = 0;
    int expired = 0;
    for (PastGrant grant : lock.past()) {
      if (clusterTimeMillis - grant.endedMillis() < WINDOW_MINUTES * 60_000L) {
        ended++;
        expired += grant.end() == GrantEnd.EXPIRED ? 1 : 0;
      }
    }
    return new Turnover(lock.name().kind(), ended, expired);
  }

  /** The problem that these counts show; null for none. A leader that fails often resigns. */
  public @Nullable LockProblem problem() {
    if (kind == LockKind.ELECTION) {
      return expired >= EXPIRED_MIN || ended >= TERMS_MIN ? LockProblem.UNSTABLE : null;
    }
    return expired >= EXPIRED_MIN ? LockProblem.EXPIRING : null;
  }
}

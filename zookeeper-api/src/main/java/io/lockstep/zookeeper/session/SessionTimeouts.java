package io.lockstep.zookeeper.session;

import io.lockstep.kv.command.TreeLimits;
import io.lockstep.raft.Invariant;

/** The bounds for the timeout that a client asks for. */
public record SessionTimeouts(int minMillis, int maxMillis) {
  /** Those of ZooKeeper with its usual tick of two seconds. */
  public static final SessionTimeouts DEFAULT = new SessionTimeouts(4_000, 40_000);

  public SessionTimeouts {
    Invariant.check(
        minMillis > 0 && minMillis <= maxMillis && maxMillis <= TreeLimits.TIMEOUT_MILLIS_MAX,
        "the bounds of a session's timeout are ordered");
  }

  int negotiate(int wantedMillis) {
    return Math.clamp(wantedMillis, minMillis, maxMillis);
  }
}

package io.lockstep.service;

import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftStatus;
import java.util.concurrent.TimeUnit;

/** Detects that this node has been without a leader for longer than an election takes. */
final class LeaderContact {
  private static final long LOST_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final CoordinatorParts parts;
  private boolean missing;
  private long missingSinceNanos;
  private volatile boolean lost;

  LeaderContact(CoordinatorParts parts) {
    this.parts = parts;
  }

  /** Called periodically on the service loop. */
  void check(long nowNanos) {
    if (!missing) {
      missingSinceNanos = nowNanos;
    }
    missing = !reachesLeader();
    lost = missing && nowNanos - missingSinceNanos >= LOST_NANOS;
  }

  /** Callable from any thread. False as soon as there is a leader again. */
  boolean isLost() {
    return lost && !reachesLeader();
  }

  private boolean reachesLeader() {
    RaftStatus status = parts.raft().status();
    NodeId leader = status.leader();
    return status.isLeader() || (leader != null && parts.transport().connected(leader));
  }
}

package io.lockstep.raft.node;

import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftStatus;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Detects that a follower has fallen behind: it hears from its leader, but its state was last
 * {@linkplain RaftStatus#confirmedAtNanos confirmed} long ago. An election, a silent leader and a
 * pause of this process do not count, because reads succeed soon after them. Owned by the raft
 * loop, except {@link #isLong}.
 */
final class FollowerLag {
  /** The default timeout of a read. A burst delays a healthy follower far less. */
  private static final long LONG_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private @Nullable NodeId leader;
  private boolean hasHeardLeader;
  private long followsSinceNanos;
  private long heardAtNanos;
  private long updatedAtNanos;
  private volatile boolean isLong;

  void received(NodeId from) {
    hasHeardLeader |= from.equals(leader);
  }

  /** Called at the end of each turn. */
  void update(RaftStatus status, long nowNanos) {
    NodeId followed = status.isLeader() ? null : status.leader();
    if (followed == null || !followed.equals(leader) || nowNanos - updatedAtNanos > PAUSE_NANOS) {
      followsSinceNanos = nowNanos;
      heardAtNanos = nowNanos;
    } else if (hasHeardLeader) {
      heardAtNanos = nowNanos;
    }
    leader = followed;
    hasHeardLeader = false;
    updatedAtNanos = nowNanos;
    long confirmed = status.confirmedAtNanos();
    isLong =
        heardAtNanos - followsSinceNanos > LONG_NANOS
            && (confirmed == RaftStatus.NEVER || heardAtNanos - confirmed > LONG_NANOS);
  }

  boolean isLong() {
    return isLong;
  }
}

package io.lockstep.service;

import io.lockstep.kv.command.Level;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftStatus;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this node is a quiet follower: commits are frequent, and none of its clients
 * waits for them. A quiet follower learns the commit index with the next append, and applies
 * entries in batches. Owned by the service loop, except {@link #clientWaits}.
 */
final class QuietFollower {
  /** With fewer commits between two checks, a quiet follower would save nothing. */
  static final int ENTRIES_MIN = 32;

  /** A leader that supports this level knows {@link ServiceMessage.Quiet}. */
  private static final int LEVEL = Level.ELEVENTH;

  private enum State {
    /** A client has waited since the last check. */
    AWAITED,
    UNUSED,
    QUIET
  }

  private final CoordinatorParts parts;
  private final MemberReports reports;
  private final AtomicReference<State> state = new AtomicReference<>(State.AWAITED);
  private long checkedIndex;

  /** The leader that this node has told that it is quiet. */
  private @Nullable NodeId told;

  QuietFollower(CoordinatorParts parts, MemberReports reports) {
    this.parts = parts;
    this.reports = reports;
  }

  /** See {@link Coordinator#clientWaits}. */
  void clientWaits() {
    if (state.get() != State.AWAITED && state.getAndSet(State.AWAITED) == State.QUIET) {
      parts.service().execute(this::end);
    }
  }

  /** Begins, repeats or ends the quiet time. Called several times a second. */
  void check(RaftStatus status) {
    long index = parts.views().get().appliedIndex();
    boolean isBusy = index - checkedIndex >= ENTRIES_MIN;
    checkedIndex = index;
    NodeId leader = isBusy ? leaderToTell(status) : null;
    State next = leader == null ? State.UNUSED : State.QUIET;
    State now = state.updateAndGet(before -> before == State.AWAITED ? State.UNUSED : next);
    if (leader != null && now == State.QUIET) {
      told = leader;
      parts.raft().setQuiet(true);
      tell(leader, /* isQuiet= */ true);
    } else {
      end();
    }
  }

  private @Nullable NodeId leaderToTell(RaftStatus status) {
    NodeId leader = status.isLeader() ? null : status.leader();
    MemberReport report = leader == null ? null : reports.current(leader);
    return report != null && report.levelMax() >= LEVEL ? leader : null;
  }

  private void end() {
    NodeId leader = told;
    if (leader != null) {
      told = null;
      parts.raft().setQuiet(false);
      if (leader.equals(leaderToTell(parts.raft().status()))) {
        tell(leader, /* isQuiet= */ false);
      }
    }
  }

  private void tell(NodeId leader, boolean isQuiet) {
    ServiceMessage message = new ServiceMessage.Quiet(parts.startNumber(), 0, isQuiet);
    // If the message is lost, the leader soon sends each commit index at once again.
    var _ = parts.transport().sendService(leader, ServiceCodec.encode(message));
  }
}

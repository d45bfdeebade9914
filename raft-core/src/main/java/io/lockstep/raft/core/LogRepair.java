package io.lockstep.raft.core;

import io.lockstep.raft.Effect;

/**
 * Tracks the repair of the log after the disk has lost entries that this node may have
 * acknowledged. Until the repair is over, the node neither votes nor campaigns; see {@link
 * LeaderElection#canVote}.
 *
 * <p>The leader still relies on the entries that an earlier run of this node acknowledged. So the
 * node reports missing entries to the leader, and commits only entries that this run has compared
 * with the leader's log.
 *
 * <p>The repair is over when the durable log matches the leader's log up to {@code leaderLogEnd}.
 * That is where the leader's log ended when the leader first replied to a {@code ReadIndex} message
 * of this run. Earlier runs cannot have acknowledged later entries of this leader, because the
 * leader did not have them yet. Earlier runs may also have acknowledged entries to earlier leaders.
 * If such an entry was committed, this leader's log contains it. A leader sends the reply only
 * after it has committed an entry of its own term.
 */
final class LogRepair {
  private final Outbox outbox;
  private boolean active;

  /** The leader's last index when it first replied to this run; 0 while unknown. */
  private long leaderLogEnd;

  LogRepair(boolean active, Outbox outbox) {
    this.active = active;
    this.outbox = outbox;
  }

  boolean active() {
    return active;
  }

  /** Forgets the end of the leader's log, because the log of the new leader may be longer. */
  void leaderChanged() {
    leaderLogEnd = 0;
  }

  void leaderLogEnd(long index) {
    if (leaderLogEnd == 0) {
      leaderLogEnd = index;
    }
  }

  /** Records that the log is durable and matches the leader's up to {@code index}. */
  void matched(long index) {
    if (active && leaderLogEnd > 0 && index >= leaderLogEnd) {
      active = false;
      outbox.add(new Effect.EndRepair());
    }
  }
}

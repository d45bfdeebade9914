package io.lockstep.raft.core;

import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.TransferCause;
import org.jspecify.annotations.Nullable;

/**
 * A transfer of leadership (thesis 3.10). The leader accepts no proposals, replicates its whole log
 * to the target, and then sends it TimeoutNow. It gives up after an election timeout.
 */
final class LeadershipTransfer {
  private final RaftContext member;
  private final Replication replication;
  private final LeaderLease lease;
  private @Nullable Peer target;
  private long startNanos;

  /** Why the latest transfer began. Its target may campaign after the leader has given up. */
  private TransferCause cause = TransferCause.REQUESTED;

  LeadershipTransfer(RaftContext member, Replication replication, LeaderLease lease) {
    this.member = member;
    this.replication = replication;
    this.lease = lease;
  }

  TransferCause cause() {
    return cause;
  }

  boolean pending() {
    return target != null;
  }

  /**
   * Starts a transfer, or changes its target. Does nothing if {@code to} cannot become leader.
   *
   * @param to null for the most up-to-date voter
   */
  void begin(@Nullable NodeId to, TransferCause why) {
    Peer peer = to == null ? mostUpToDate() : replication.peer(to);
    if (peer == null || peer == target || !canLead(peer)) {
      return;
    }
    target = peer;
    cause = why;
    startNanos = member.nowNanos;
    sendTimeoutNow();
  }

  /** Starts a transfer to a voter that has the whole log; does nothing if there is none. */
  void beginIfCaughtUp(TransferCause why) {
    Peer best = mostUpToDate();
    if (!pending() && best != null && best.progress.match() == member.log.lastIndex()) {
      begin(best.id, why);
    }
  }

  /**
   * Sends TimeoutNow if the target has the whole log. The leader calls this repeatedly, because the
   * message may be lost.
   */
  void sendTimeoutNow() {
    Peer peer = target;
    if (peer != null && peer.progress.match() == member.log.lastIndex()) {
      lease.end();
      member.send(peer.id, new Message.TimeoutNow(member.term()));
    }
  }

  void tick() {
    if (target != null && member.since(startNanos) >= member.electionNanosMax) {
      target = null;
    }
  }

  private @Nullable Peer mostUpToDate() {
    @Nullable Peer best = null;
    for (Peer peer : replication.peers()) {
      if (canLead(peer) && (best == null || better(peer, best))) {
        best = peer;
      }
    }
    return best;
  }

  /** Whether the peer can become leader and remain so after any pending membership change. */
  private boolean canLead(Peer peer) {
    return member.membership().voters().contains(peer.id) && !peer.diverged;
  }

  private static boolean better(Peer peer, Peer best) {
    long more = peer.progress.match() - best.progress.match();
    return more > 0 || more == 0 && peer.lastContactNanos - best.lastContactNanos > 0;
  }
}

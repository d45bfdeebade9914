package io.lockstep.raft.core;

import io.lockstep.raft.Membership;
import io.lockstep.raft.NodeId;
import java.util.List;

/**
 * The membership that a node uses, according to its log and its commit index.
 *
 * @param index the index of the entry with the active membership, or of a snapshot that includes
 *     that entry
 * @param active the latest membership in the log, committed or not (thesis 4.1)
 * @param committed whether the active membership is committed
 * @param possible the active membership, and those that a truncation may bring back
 * @param peers the other nodes that this one may have to communicate with, sorted
 */
record MembershipView(
    long index,
    Membership active,
    boolean committed,
    List<Membership> possible,
    List<NodeId> peers) {

  /** Whether a membership change is in progress. */
  boolean changing() {
    return !committed || active.joint();
  }

  /**
   * Whether {@code node} may be needed as leader. A node that is not part of its latest membership
   * still starts elections, because it may be needed as leader until that membership is committed
   * (thesis 4.2.2).
   */
  boolean canLead(NodeId node) {
    return possible.stream().anyMatch(each -> each.isVoter(node));
  }

  /** The longest lease that a leader may hold; 0 for none. */
  long leaseMillis() {
    return possible.stream().mapToLong(Membership::leaseMillis).max().orElse(0);
  }

  MembershipView withPeers(List<NodeId> others) {
    return new MembershipView(index, active, committed, possible, others);
  }
}

package io.lockstep.http.findings;

import io.lockstep.raft.NodeId;
import io.lockstep.raft.PredecessorMember;

/** Describes the nodes that still run in a cluster which a restore or a recovery has replaced. */
final class PredecessorFindings {
  private static final String STOP = "'sudo systemctl disable --now lockstep@";

  private PredecessorFindings() {}

  static Finding of(PredecessorMember member) {
    return new Finding(
        member.node() == null ? FindingCode.UNKNOWN_PEER : FindingCode.PREDECESSOR_RUNNING,
        Finding.Subject.named("host", member.host()),
        text(member));
  }

  private static String text(PredecessorMember member) {
    NodeId node = member.node();
    if (node == null) {
      return "A process at "
          + member.host()
          + " keeps connecting to a peer port, and its TLS handshake fails. It may be a member of"
          + " the cluster that this one has replaced. If it is, run "
          + STOP
          + "ID' on that host, with the id of its node. Otherwise correct its certificate.";
    }
    return "The node "
        + node
        + " at "
        + member.host()
        + " still runs in cluster "
        + member.cluster()
        + ", which this cluster has replaced. While both serve, a lock can have two holders."
        + " Unless the restore or recovery was a mistake, run "
        + STOP
        + node
        + "' on that host.";
  }
}

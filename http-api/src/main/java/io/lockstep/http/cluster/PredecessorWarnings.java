package io.lockstep.http.cluster;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.PredecessorMember;
import java.util.List;

/** Describes the nodes that still run in a cluster which a restore or a recovery has replaced. */
final class PredecessorWarnings {
  private static final String STOP = "'sudo systemctl disable --now lockstep@";

  private PredecessorWarnings() {}

  static String of(PredecessorMember member) {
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

  /** Writes the field {@code predecessor_members} into an open object. */
  static void write(JsonWriter json, List<PredecessorMember> members) {
    json.name("predecessor_members").beginArray();
    for (PredecessorMember member : members) {
      json.begin().field("host", member.host());
      NodeId node = member.node();
      if (node != null) {
        json.field("id", node.text()).field("cluster_id", member.cluster());
      }
      json.end();
    }
    json.endArray();
  }
}

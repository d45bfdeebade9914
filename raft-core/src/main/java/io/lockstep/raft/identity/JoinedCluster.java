package io.lockstep.raft.identity;

import io.lockstep.raft.MemberInfo;
import io.lockstep.raft.NodeId;
import java.util.List;

/**
 * Describes an existing cluster that a node has joined. A member supplied this information. It is
 * enough to apply the log from its first entry, and to reach a member.
 *
 * @param founders the voters at the first start of the cluster
 * @param members the contacts of all members when the node joined, including the node itself
 */
public record JoinedCluster(List<NodeId> founders, List<MemberInfo> members) {
  /** Throws {@link IllegalArgumentException} for a cluster without members. */
  public JoinedCluster {
    founders = List.copyOf(founders);
    members = List.copyOf(members);
    if (founders.isEmpty() || members.isEmpty()) {
      throw new IllegalArgumentException("a cluster has founders and members");
    }
  }
}

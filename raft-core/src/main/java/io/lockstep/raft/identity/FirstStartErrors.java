package io.lockstep.raft.identity;

import io.lockstep.raft.NodeId;
import java.util.Objects;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** The errors that end a first start, as messages for the operator. */
final class FirstStartErrors {
  private FirstStartErrors() {}

  /** Returns an error if the cluster of {@code member} lists another storage id for this node. */
  static @Nullable String emptied(Identity own, Introduction member) {
    StorageId listed = member.storages().get(own.node());
    if (listed == null || listed.equals(own.storage())) {
      return null;
    }
    return "the data directory of "
        + own.node()
        + " is not the one that its cluster knows: "
        + member.node()
        + " reports that cluster "
        + member.cluster()
        + " lists storage id "
        + listed
        + " for "
        + own.node()
        + ", and this directory, which is empty, has "
        + own.storage()
        + ". It was emptied or exchanged, or --cluster lists the nodes of another cluster. A member"
        + " that lost its data must not vote under its old identity. Start it with the old"
        + " directory, or replace the member: remove "
        + own.node()
        + " from the cluster and add it again with this directory";
  }

  static String otherNodes(Identity own, SortedSet<NodeId> nodes, Introduction peer) {
    return "the nodes have different lists: --cluster of "
        + own.node()
        + " names "
        + nodes
        + ", "
        + peer.node()
        + (peer.cluster() == null ? " names " : " belongs to a cluster of ")
        + peer.nodes()
        + ". The ids must be the same on all nodes (the addresses may differ)"
        + (peer.cluster() == null
            ? ""
            : ". To add " + own.node() + " to that cluster, give it --join instead of --cluster");
  }

  static String copied(NodeId twin, Introduction peer) {
    return twin
        + " and "
        + peer.node()
        + " have the same storage id "
        + peer.storage()
        + ": one data directory is a copy of the other. Start one of them with a directory of its"
        + " own";
  }

  /** Returns an error if two peers belong to different clusters, or list different members. */
  static @Nullable String twoClusters(Introduction one, Introduction other) {
    if (Objects.equals(one.cluster(), other.cluster()) && one.storages().equals(other.storages())) {
      return null;
    }
    return one.node()
        + " belongs to cluster "
        + one.cluster()
        + " of "
        + one.storages()
        + ", "
        + other.node()
        + " to cluster "
        + other.cluster()
        + " of "
        + other.storages()
        + ". Only one of them can be the cluster of this node: correct --cluster";
  }
}

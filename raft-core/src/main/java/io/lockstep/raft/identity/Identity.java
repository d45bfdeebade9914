package io.lockstep.raft.identity;

import io.lockstep.raft.Invariant;
import io.lockstep.raft.NodeId;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The identity stored in a data directory. It has no cluster until the first start forms or joins
 * one, and never changes its cluster after that. It is durable before the node grants any vote.
 *
 * @param node the id of the node
 * @param storage the id of this data directory
 * @param cluster null before the first start
 * @param members the storage ids of the founders, including this node; empty before the first
 *     start. Immutable.
 * @param startNumber how often a node was started on this directory
 */
public record Identity(
    NodeId node,
    StorageId storage,
    @Nullable ClusterId cluster,
    SortedMap<NodeId, StorageId> members,
    long startNumber) {
  public Identity {
    members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
    if (startNumber < 0) {
      throw new IllegalArgumentException("the start number must not be negative: " + startNumber);
    }
    if (cluster == null) {
      if (!members.isEmpty()) {
        throw new IllegalArgumentException("an identity without a cluster has no members");
      }
    } else {
      if (!storage.equals(members.get(node))) {
        throw new IllegalArgumentException(
            "the members do not list " + node + " with storage id " + storage);
      }
      if (new TreeSet<>(members.values()).size() != members.size()) {
        throw new IllegalArgumentException("two members share a storage id");
      }
    }
  }

  /** The identity of a new directory. */
  public static Identity empty(NodeId node, StorageId storage) {
    return new Identity(node, storage, null, new TreeMap<>(), 0);
  }

  /** Whether this directory belongs to a cluster. */
  public boolean hasCluster() {
    return cluster != null;
  }

  /**
   * Returns a copy that belongs to the cluster {@code joined}. This identity must not belong to a
   * cluster yet.
   */
  public Identity join(ClusterId joined, SortedMap<NodeId, StorageId> joinedMembers) {
    Invariant.check(!hasCluster(), "a directory joins one cluster only");
    return new Identity(node, storage, joined, joinedMembers, startNumber);
  }

  /** The identity for the next run of the node. */
  public Identity nextRun() {
    return new Identity(node, storage, cluster, members, startNumber + 1);
  }
}

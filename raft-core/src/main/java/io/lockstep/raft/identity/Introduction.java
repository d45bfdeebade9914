package io.lockstep.raft.identity;

import io.lockstep.raft.NodeId;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The information that a node sends to a peer to identify itself.
 *
 * @param storage the storage id of its data directory
 * @param cluster null before the first start of the cluster
 * @param nodes the members of the cluster; before the first start, the nodes of {@code --cluster}
 * @param storages the known storage ids of {@code nodes}. A member knows all of them. Before the
 *     first start, these are its own and those that peers have sent during this run.
 */
public record Introduction(
    NodeId node,
    StorageId storage,
    @Nullable ClusterId cluster,
    SortedSet<NodeId> nodes,
    SortedMap<NodeId, StorageId> storages) {
  /** Throws {@link IllegalArgumentException} if the values contradict each other. */
  public Introduction {
    nodes = Collections.unmodifiableSortedSet(new TreeSet<>(nodes));
    storages = Collections.unmodifiableSortedMap(new TreeMap<>(storages));
    require(nodes.contains(node), "a node must list itself");
    require(storage.equals(storages.get(node)), "a node must list its own storage id");
    require(nodes.containsAll(storages.keySet()), "storage ids must belong to listed nodes");
    require(
        cluster == null || storages.size() == nodes.size(),
        "a member must list the storage id of every member");
  }

  private static void require(boolean holds, String condition) {
    if (!holds) {
      throw new IllegalArgumentException(condition);
    }
  }
}

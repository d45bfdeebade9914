package io.lockstep.raft.identity;

import io.lockstep.raft.Invariant;
import io.lockstep.raft.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The decision of a node at the first start of its cluster: wait for peers, form a cluster, adopt
 * the one that its peers have formed, or refuse to start. These functions are pure. A node makes
 * its decision durable before it announces the decision or grants a vote. If it crashes earlier, it
 * decides again at the next start.
 *
 * <h2>Why only one cluster forms</h2>
 *
 * The cluster id is computed from the storage ids of all founders. So founders that know the same
 * storage ids form the same cluster. Founders can know different storage ids only if an operator
 * replaces a data directory during the first start. For this reason, a node forms the cluster only
 * after every peer has reported exactly the same storage ids, and no cluster.
 *
 * <p>Proof for n1, n2 and n3: assume that n1 forms the cluster of {s1, s2, s3}, that n3 forms the
 * cluster of {s1, s2', s3}, and that s2' replaced s2 (the other order is symmetric). Then n3 needs
 * a report of s2' from n1, made while n1 had no cluster. But n1 knew s2 when it formed its cluster,
 * so it learned s2' after that, and cannot have sent such a report.
 *
 * <p>The proof needs the answers of each peer in the order in which the peer gave them. So a node
 * counts only answers to its own probes, and sends one probe at a time.
 */
public sealed interface FirstStart {
  /**
   * Keep probing. {@code unreachable} peers have not answered. {@code incomplete} peers have
   * answered, but do not know the storage ids of all nodes yet.
   */
  record Wait(List<NodeId> unreachable, List<NodeId> incomplete) implements FirstStart {}

  /** All nodes know the same storage ids, and none has a cluster: form it. */
  record Form(ClusterId cluster, SortedMap<NodeId, StorageId> members) implements FirstStart {}

  /** Join the cluster that lists this data directory. */
  record Adopt(ClusterId cluster, SortedMap<NodeId, StorageId> members) implements FirstStart {}

  /**
   * This node must not start as a founder.
   *
   * @param reason tells the operator why, and what to do
   * @param outsideCluster whether a cluster exists that lists this node with another data
   *     directory, or not at all
   */
  record Refuse(String reason, boolean outsideCluster) implements FirstStart {}

  /**
   * Decides from the answers that have arrived.
   *
   * @param own the identity of this node
   * @param nodes the ids in {@code --cluster}
   * @param answers the latest answer of each peer
   */
  static FirstStart decide(
      Identity own, SortedSet<NodeId> nodes, SortedMap<NodeId, Introduction> answers) {
    if (!nodes.contains(own.node())) {
      return new Refuse(
          "--cluster does not list this node: " + own.node() + " is not in " + nodes, false);
    }
    if (own.cluster() != null) {
      // --cluster may list the current members. The log determines the actual membership.
      return new Adopt(own.cluster(), own.members());
    }
    Refuse refuse = refusal(own, nodes, answers);
    if (refuse != null) {
      return refuse;
    }
    for (Introduction peer : answers.values()) {
      if (peer.cluster() != null) {
        return new Adopt(peer.cluster(), peer.storages());
      }
    }
    return formOrWait(own, nodes, answers);
  }

  /**
   * Returns a refusal if the cluster of {@code peer} already lists this node under a different
   * storage id. This node must then not form a cluster. Returns null otherwise.
   */
  static @Nullable Refuse veto(Identity own, Introduction peer) {
    String reason =
        own.hasCluster() || peer.cluster() == null ? null : FirstStartErrors.emptied(own, peer);
    return reason == null ? null : new Refuse(reason, true);
  }

  /** The introduction of a node without a cluster. */
  static Introduction introduction(
      Identity own, SortedSet<NodeId> nodes, SortedMap<NodeId, Introduction> answers) {
    Invariant.check(!own.hasCluster(), "the node must not belong to a cluster yet");
    return new Introduction(own.node(), own.storage(), null, nodes, knownStorages(own, answers));
  }

  private static FirstStart formOrWait(
      Identity own, SortedSet<NodeId> nodes, SortedMap<NodeId, Introduction> answers) {
    TreeSet<NodeId> unreachable = new TreeSet<>(nodes);
    unreachable.remove(own.node());
    unreachable.removeAll(answers.keySet());
    SortedMap<NodeId, StorageId> storages = knownStorages(own, answers);
    List<NodeId> incomplete = new ArrayList<>();
    for (Introduction peer : answers.values()) {
      if (!peer.storages().equals(storages)) {
        incomplete.add(peer.node());
      }
    }
    return unreachable.isEmpty() && incomplete.isEmpty()
        ? new Form(ClusterId.formedBy(storages.values()), storages)
        : new Wait(List.copyOf(unreachable), List.copyOf(incomplete));
  }

  private static SortedMap<NodeId, StorageId> knownStorages(
      Identity own, SortedMap<NodeId, Introduction> answers) {
    TreeMap<NodeId, StorageId> storages = new TreeMap<>();
    storages.put(own.node(), own.storage());
    answers.forEach((node, peer) -> storages.put(node, peer.storage()));
    return storages;
  }

  private static @Nullable Refuse refusal(
      Identity own, SortedSet<NodeId> nodes, SortedMap<NodeId, Introduction> answers) {
    TreeMap<StorageId, NodeId> holders = new TreeMap<>();
    holders.put(own.storage(), own.node());
    Introduction member = null;
    for (Introduction peer : answers.values()) {
      Invariant.check(nodes.contains(peer.node()), "only nodes of --cluster are probed");
      Refuse veto = veto(own, peer);
      if (veto != null) {
        return veto;
      }
      String reason =
          peer.nodes().equals(nodes) ? null : FirstStartErrors.otherNodes(own, nodes, peer);
      NodeId twin = holders.put(peer.storage(), peer.node());
      if (reason == null && twin != null) {
        reason = FirstStartErrors.copied(twin, peer);
      }
      if (reason == null && peer.cluster() != null && member != null) {
        reason = FirstStartErrors.twoClusters(member, peer);
      }
      if (reason != null) {
        return new Refuse(reason, peer.cluster() != null && !peer.nodes().contains(own.node()));
      }
      member = peer.cluster() == null ? member : peer;
    }
    return null;
  }
}

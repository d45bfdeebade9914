package io.lockstep.ops.node;

import io.lockstep.frontend.server.ClusterDirectory;
import io.lockstep.ops.config.NodeConfig;
import io.lockstep.raft.MemberInfo;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.identity.Identity;
import io.lockstep.raft.identity.JoinedCluster;
import io.lockstep.raft.identity.StorageId;
import io.lockstep.raft.peer.PeerAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The members that this node knows at startup, from {@code --cluster} or from the response to its
 * join request. The current client addresses of other members are in the replicated state.
 */
final class KnownMembers implements ClusterDirectory {
  private final @Nullable String clusterId;
  private final List<NodeId> founders;
  private final List<MemberInfo> contacts;
  private final boolean joined;

  KnownMembers(NodeConfig config, Identity identity, @Nullable JoinedCluster joined) {
    this.clusterId = identity.cluster() == null ? null : identity.cluster().text();
    this.founders = founders(identity, joined);
    this.joined = joined != null;
    List<MemberInfo> known = new ArrayList<>();
    if (joined != null) {
      joined.members().forEach(member -> known.add(withOwnAddress(member, config)));
    } else {
      config.cluster().forEach((id, peer) -> add(known, config, identity, id, peer));
    }
    this.contacts = List.copyOf(known);
  }

  private static void add(
      List<MemberInfo> known, NodeConfig config, Identity identity, NodeId id, PeerAddress peer) {
    StorageId storage = identity.members().get(id);
    if (storage != null) {
      known.add(withOwnAddress(new MemberInfo(id, storage.text(), peer.toString(), ""), config));
    }
  }

  /** If {@code member} is this node, replaces the addresses by those in the options. */
  private static MemberInfo withOwnAddress(MemberInfo member, NodeConfig config) {
    return member.id().equals(config.id())
        ? new MemberInfo(
            member.id(), member.storage(), config.peerAddress().toString(), config.clientUrl())
        : member;
  }

  /** The voters at the first start of the cluster. */
  static List<NodeId> founders(Identity identity, @Nullable JoinedCluster joined) {
    return joined != null ? joined.founders() : List.copyOf(identity.members().keySet());
  }

  /**
   * The peer addresses of the members. An address in {@code --cluster} replaces the one that this
   * node got from the cluster when it joined.
   */
  static SortedMap<NodeId, PeerAddress> addresses(
      NodeConfig config, @Nullable JoinedCluster joined) {
    SortedMap<NodeId, PeerAddress> addresses = new TreeMap<>();
    if (joined != null) {
      for (MemberInfo member : joined.members()) {
        PeerAddress address = parseOrNull(member.peer());
        if (address != null) {
          addresses.put(member.id(), address);
        }
      }
    }
    addresses.putAll(config.cluster());
    addresses.put(config.id(), config.peerAddress());
    return Collections.unmodifiableSortedMap(addresses);
  }

  /**
   * Returns null for an invalid address, so that the node can still start with the remaining ones.
   */
  private static @Nullable PeerAddress parseOrNull(String text) {
    try {
      return PeerAddress.parse(text);
    } catch (IllegalArgumentException unusable) {
      return null;
    }
  }

  /** Whether this node joined a cluster that already existed. */
  boolean joined() {
    return joined;
  }

  @Override
  public @Nullable String clusterId() {
    return clusterId;
  }

  @Override
  public List<NodeId> founders() {
    return founders;
  }

  @Override
  public List<MemberInfo> contacts() {
    return contacts;
  }
}

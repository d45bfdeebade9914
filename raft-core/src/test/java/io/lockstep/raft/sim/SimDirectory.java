package io.lockstep.raft.sim;

import io.lockstep.raft.MemberInfo;
import io.lockstep.raft.Membership;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.identity.ClusterId;
import io.lockstep.raft.identity.Identity;
import io.lockstep.raft.identity.StorageId;
import io.lockstep.raft.peer.Door;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The data directory of a machine, in runs in which disks are lost. It belongs to a founder, or the
 * cluster must add it before its node can start.
 */
final class SimDirectory {
  private final List<NodeId> founders;
  private final NodeId id;
  private final int number;
  private @Nullable Identity identity;

  private SimDirectory(List<NodeId> founders, NodeId id, int number) {
    this.founders = founders;
    this.id = id;
    this.number = number;
    if (isFounders()) {
      SortedMap<NodeId, StorageId> members = new TreeMap<>();
      founders.forEach(each -> members.put(each, storage(each, 0)));
      identity = identity(members);
    }
  }

  /** Returns the first directory of a machine. */
  static SimDirectory first(List<NodeId> founders, NodeId id) {
    return new SimDirectory(founders, id, 0);
  }

  /** Returns an empty directory on another disk. */
  SimDirectory replaced() {
    return new SimDirectory(founders, id, number + 1);
  }

  private static StorageId storage(NodeId id, int number) {
    return new StorageId("%02x%030x".formatted(number, Integer.parseInt(id.text().substring(1))));
  }

  String storage() {
    return storage(id, number).text();
  }

  private boolean isFounders() {
    return number == 0 && founders.contains(id);
  }

  /** The storage id that this directory joined the cluster with; null for a founder's directory. */
  @Nullable String joinedAs() {
    return isFounders() ? null : storage();
  }

  /** Whether a node may start with this directory, which {@code committed} must list first. */
  boolean mayStart(Membership committed) {
    if (identity == null && committed.lists(id, storage())) {
      SortedMap<NodeId, StorageId> members = new TreeMap<>();
      for (NodeId member : committed.members()) {
        MemberInfo contact = committed.contact(member);
        members.put(
            member, contact == null ? storage(member, 0) : new StorageId(contact.storage()));
      }
      identity = identity(members);
    }
    return identity != null;
  }

  private Identity identity(SortedMap<NodeId, StorageId> members) {
    ClusterId cluster =
        ClusterId.formedBy(founders.stream().map(each -> storage(each, 0)).toList());
    return Identity.empty(id, storage(id, number)).join(cluster, members);
  }

  /** Returns the handshake for a process that starts with this directory. */
  Door door() {
    return new Door(java.util.Objects.requireNonNull(identity));
  }
}

package io.lockstep.raft.peer;

import io.lockstep.raft.EntryId;
import io.lockstep.raft.MemberInfo;
import io.lockstep.raft.Membership;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.identity.Identity;
import io.lockstep.raft.identity.Introduction;
import io.lockstep.raft.identity.StorageId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The members that may connect to this node, with the storage id and addresses of each.
 *
 * @param membershipEntry the log entry that contains this membership; {@link EntryId#NONE} for the
 *     initial membership, which comes from the {@link Identity}
 * @param members all members by id, including this node
 */
record Roster(EntryId membershipEntry, SortedMap<NodeId, Member> members) {
  /**
   * One member.
   *
   * @param addresses the addresses of the member, the most likely one first; empty if unknown
   */
  record Member(StorageId storage, List<PeerAddress> addresses) {
    Member {
      addresses = addresses.stream().distinct().toList();
    }
  }

  Roster {
    members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
  }

  /** Returns the initial roster: the founders, with their addresses from {@code --cluster}. */
  static Roster first(Identity identity, SortedMap<NodeId, PeerAddress> cluster) {
    SortedMap<NodeId, Member> founders = new TreeMap<>();
    identity
        .members()
        .forEach((id, storage) -> founders.put(id, new Member(storage, listOf(cluster.get(id)))));
    return new Roster(EntryId.NONE, founders);
  }

  /**
   * Returns the roster after a change of the membership: this node and {@code others}.
   *
   * <p>Each node gets the address that {@code membership} lists. A founder also gets its address
   * from {@code --cluster}, which is tried first. A node that is not a founder and has no address
   * in {@code membership} keeps the storage id and addresses that it has in this roster.
   */
  Roster next(PeerContext local, EntryId entry, Membership membership, List<NodeId> others) {
    Identity identity = local.identity();
    SortedMap<NodeId, Member> next = new TreeMap<>();
    next.put(identity.node(), new Member(identity.storage(), List.of()));
    for (NodeId id : others) {
      MemberInfo contact = membership.contact(id);
      StorageId firstStorage = identity.members().get(id);
      if (contact != null) {
        next.put(id, memberOf(contact, local));
      } else if (firstStorage != null) {
        next.put(id, new Member(firstStorage, listOf(local.options.cluster().get(id))));
      } else if (members.containsKey(id)) {
        next.put(id, members.get(id));
      }
    }
    return new Roster(entry, next);
  }

  private static Member memberOf(MemberInfo contact, PeerContext local) {
    StorageId storage = new StorageId(contact.storage());
    boolean isFirstMember = storage.equals(local.identity().members().get(contact.id()));
    PeerAddress configured = local.options.cluster().get(contact.id());
    List<PeerAddress> addresses = new ArrayList<>();
    if (isFirstMember) {
      addresses.addAll(listOf(configured));
    }
    addresses.addAll(listOf(parse(contact.peer())));
    return new Member(storage, addresses);
  }

  /** This roster with one more member: a peer that knows a later membership. */
  Roster with(NodeId id, StorageId storage, String address) {
    SortedMap<NodeId, Member> more = new TreeMap<>(members);
    more.put(id, new Member(storage, listOf(parse(address))));
    return new Roster(membershipEntry, more);
  }

  /** Returns a list with only {@code address}, or an empty list if it is null. */
  static List<PeerAddress> listOf(@Nullable PeerAddress address) {
    return address == null ? List.of() : List.of(address);
  }

  /** Parses the address that a peer announces; null if no other node can dial it. */
  static @Nullable PeerAddress parse(String address) {
    try {
      PeerAddress parsed = PeerAddress.parse(address);
      return parsed.port() == 0 || parsed.isWildcard() ? null : parsed;
    } catch (IllegalArgumentException unusable) {
      return null;
    }
  }

  @Nullable StorageId storage(NodeId id) {
    Member member = members.get(id);
    return member == null ? null : member.storage();
  }

  List<PeerAddress> addresses(NodeId id) {
    Member member = members.get(id);
    return member == null ? List.of() : member.addresses();
  }

  /** All members but {@code self}. */
  TreeSet<NodeId> peers(NodeId self) {
    TreeSet<NodeId> peers = new TreeSet<>(members.keySet());
    peers.remove(self);
    return peers;
  }

  /** Whether both rosters list the same storage id for {@code peer}. */
  boolean sameStorage(Roster other, NodeId peer) {
    return Objects.equals(storage(peer), other.storage(peer));
  }

  /** Returns the introduction that this node sends once it belongs to a cluster. */
  Introduction introduction(Identity formed) {
    TreeMap<NodeId, StorageId> storages = new TreeMap<>();
    members.forEach((id, member) -> storages.put(id, member.storage()));
    storages.put(formed.node(), formed.storage());
    return new Introduction(
        formed.node(),
        formed.storage(),
        formed.cluster(),
        new TreeSet<>(storages.keySet()),
        storages);
  }
}

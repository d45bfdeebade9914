package io.lockstep.kv.member;

import io.lockstep.kv.command.ClientAddress;
import io.lockstep.kv.map.Digest;
import io.lockstep.raft.Membership;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The members, the URLs at which clients reach them, and their public keys. Immutable. Only a
 * change of the membership makes it grow without a bound, so it does not count against the quota.
 *
 * @param members sorted by id; empty until the cluster's first membership change, because the log
 *     does not contain the initial members
 * @param addresses sorted by id; has no entry for a member whose URL is unknown
 * @param keys the public keys of the members, and of removed members whose signed grants may still
 *     be valid
 * @param leaderZone the zone in which the leader should be; empty for no preference
 * @param removed the ids that have left the cluster and have not returned, sorted. Their
 *     certificates have no rights
 */
public record MemberTable(
    List<MemberEntry> members,
    List<ClientAddress> addresses,
    PublicKeyTable keys,
    String leaderZone,
    List<NodeId> removed) {
  /** Nothing is known about the members. */
  public static final MemberTable EMPTY =
      new MemberTable(List.of(), List.of(), PublicKeyTable.EMPTY, "", List.of());

  /** The maximum number of members, even during a joint configuration. */
  public static final int MEMBERS_MAX = 2 * Membership.VOTERS_MAX + Membership.LEARNERS_MAX;

  public MemberTable {
    members = members.stream().sorted(Comparator.comparing(MemberEntry::id)).toList();
    addresses = addresses.stream().sorted(Comparator.comparing(ClientAddress::id)).toList();
  }

  /** The role of a member; null if it is not known. */
  public @Nullable MemberRole role(NodeId id) {
    for (MemberEntry member : members) {
      if (member.id().equals(id)) {
        return member.role();
      }
    }
    return null;
  }

  /** The URL at which clients reach a member; null if it is not known. */
  public @Nullable String address(NodeId id) {
    for (ClientAddress address : addresses) {
      if (address.id().equals(id)) {
        return address.url();
      }
    }
    return null;
  }

  /**
   * Whether the table can store a URL for {@code id}. If the members are known, {@code id} must be
   * one of them. Otherwise {@code id} must already have a URL, or the table must have room for one
   * more.
   */
  public boolean mayHaveAddress(NodeId id) {
    return members.isEmpty()
        ? address(id) != null || addresses.size() < MEMBERS_MAX
        : role(id) != null;
  }

  /** Returns this table with a new URL. {@link #mayHaveAddress} must be true for the member. */
  public MemberTable withAddress(NodeId id, String url) {
    List<ClientAddress> all = new ArrayList<>(addresses);
    all.removeIf(known -> known.id().equals(id));
    all.add(new ClientAddress(id, url));
    return new MemberTable(members, all, keys, leaderZone, removed);
  }

  /**
   * Whether {@code id} may publish this key. The node must be a member, unless the members are not
   * known yet, and there must be room for the key.
   */
  public boolean mayPublish(NodeId id, Bytes key) {
    return (members.isEmpty() || role(id) != null) && keys.hasRoomFor(id, key);
  }

  /**
   * Returns this table with {@code key} as the new signing key of member {@code id}. {@link
   * #mayPublish} must be true for this key.
   *
   * @param nowMillis the current cluster time
   * @param untilMillis the cluster time at which the member's previous key expires
   */
  public MemberTable withKey(NodeId id, Bytes key, long nowMillis, long untilMillis) {
    return withKeys(keys.with(id, key, nowMillis, untilMillis));
  }

  public MemberTable withLeaderZone(String zone) {
    return new MemberTable(members, addresses, keys, zone, removed);
  }

  public MemberTable withMembers(List<MemberEntry> changed) {
    return new MemberTable(changed, addresses, keys, leaderZone, removed);
  }

  public MemberTable withKeys(PublicKeyTable changed) {
    return new MemberTable(members, addresses, changed, leaderZone, removed);
  }

  public MemberTable withRemoved(List<NodeId> ids) {
    return new MemberTable(members, addresses, keys, leaderZone, ids.stream().sorted().toList());
  }

  /** Whether this id has left the cluster, and has not returned. */
  public boolean isRemoved(NodeId id) {
    return Collections.binarySearch(removed, id) >= 0;
  }

  /** Returns this table without the public keys that have expired at {@code nowMillis}. */
  public MemberTable withoutExpiredKeys(long nowMillis) {
    return withKeys(keys.withoutExpired(nowMillis));
  }

  /**
   * Returns this table after a membership change. A member whose URL is not known gets the URL that
   * {@code membership} contains. The URLs of removed members are forgotten.
   *
   * @param keysUntilMillis when to remove the keys of removed members, in cluster time
   */
  public MemberTable with(Membership membership, long keysUntilMillis) {
    List<MemberEntry> newMembers = new ArrayList<>();
    List<ClientAddress> newAddresses = new ArrayList<>();
    for (NodeId id : membership.members()) {
      newMembers.add(new MemberEntry(id, roleIn(membership, id)));
      String address = address(id);
      var contact = membership.contact(id);
      if (address == null && contact != null && !contact.client().isEmpty()) {
        address = contact.client();
      }
      if (address != null) {
        newAddresses.add(new ClientAddress(id, address));
      }
    }
    return new MemberTable(
        newMembers,
        newAddresses,
        keys.afterChange(membership::isMember, keysUntilMillis),
        leaderZone,
        removed);
  }

  /**
   * Derives the founders of the cluster from {@code next}, which must be the result of the
   * cluster's first membership change. A cluster starts with voters only, and one change affects
   * either the voters or the learners. So the founders are the outgoing voters of {@code next} if
   * it is joint, and otherwise its voters.
   */
  public static List<MemberEntry> before(Membership next) {
    List<NodeId> voters = next.joint() ? next.outgoing() : next.voters();
    return voters.stream().map(id -> new MemberEntry(id, MemberRole.VOTER)).toList();
  }

  private static MemberRole roleIn(Membership membership, NodeId id) {
    var learner = membership.learner(id);
    if (learner == null) {
      return MemberRole.VOTER;
    }
    return learner.observer() ? MemberRole.OBSERVER : MemberRole.LEARNER;
  }

  public long digest() {
    Digest digest = new Digest(members.size());
    for (MemberEntry member : members) {
      digest.add(member.id().text()).add(member.role().name());
    }
    for (ClientAddress address : addresses) {
      digest.add(address.id().text()).add(address.url());
    }
    keys.addTo(digest);
    if (!leaderZone.isEmpty()) {
      digest.add(leaderZone);
    }
    removed.forEach(id -> digest.add(id.text()));
    return digest.value();
  }
}

package io.lockstep.kv.apply;

import io.lockstep.kv.command.Command.AnnounceAddress;
import io.lockstep.kv.command.Command.PublishKey;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.MemberPublicKey;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.Done;
import io.lockstep.kv.member.MemberEntry;
import io.lockstep.kv.member.MemberRole;
import io.lockstep.kv.member.MemberTable;
import io.lockstep.kv.watch.Event.MemberChange;
import io.lockstep.raft.Membership;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.codec.MembershipCodec;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Applies changes to the membership and to the members' client addresses and public keys. */
final class MemberCommands {
  /**
   * How long a replaced public key is kept after all grants signed with it must have ended. A
   * resource with a slow clock may still accept such a grant, and needs the key to verify it.
   */
  private static final long CLOCK_LAG_MILLIS_MAX = 3_600_000;

  private MemberCommands() {}

  /** Applies a membership entry. */
  static void changeMembership(Draft draft, Bytes payload) {
    Membership next = MembershipCodec.decode(payload);
    MemberTable known = draft.members;
    // The table lists no members before the first membership change: derive them from the change.
    MemberTable before =
        known.members().isEmpty() ? known.withMembers(MemberTable.before(next)) : known;
    MemberTable after = before.with(next, replacedKeyExpiryMillis(draft));
    draft.members = draft.level >= Level.ELEVENTH ? withRemovals(before, after) : after;
    for (MemberEntry member : after.members()) {
      MemberRole role = before.role(member.id());
      if (role == null) {
        draft.memberChanged(MemberChange.ADDED, member, after.address(member.id()));
      } else if (role != member.role()) {
        draft.memberChanged(MemberChange.PROMOTED, member, after.address(member.id()));
      }
    }
    for (MemberEntry member : before.members()) {
      if (after.role(member.id()) == null) {
        draft.memberChanged(MemberChange.REMOVED, member, before.address(member.id()));
        BackupCommands.rightsTakenAway(draft);
      }
    }
    draft.closeRevision();
  }

  /** Records the ids that have left, and forgets those that have returned. */
  private static MemberTable withRemovals(MemberTable before, MemberTable after) {
    return after.withRemoved(
        Stream.concat(before.removed().stream(), before.members().stream().map(MemberEntry::id))
            .filter(id -> after.role(id) == null)
            .distinct()
            .toList());
  }

  /**
   * Stores the address at which clients reach a member. No event reports the first address of a
   * founding member, because announcing it is part of the cluster's first start. The address of a
   * node that has left is ignored.
   */
  static Result announce(Draft draft, AnnounceAddress announce) {
    NodeId id = announce.member();
    @Nullable String known = draft.members.address(id);
    if (!draft.members.mayHaveAddress(id) || announce.url().equals(known)) {
      return new Done();
    }
    draft.members = draft.members.withAddress(id, announce.url());
    if (known != null) {
      MemberRole role = draft.members.role(id);
      MemberEntry member = new MemberEntry(id, role == null ? MemberRole.VOTER : role);
      draft.memberChanged(MemberChange.ADDRESS, member, announce.url());
    }
    return new Done();
  }

  /**
   * Stores the public key for the grants that a member signs from now on. Changes nothing if the
   * member already uses the key, has left, or has too many keys that may still be needed. The
   * result is the same in all cases.
   */
  static Result publish(Draft draft, PublishKey publish) {
    MemberTable known = draft.members;
    @Nullable MemberPublicKey current = known.keys().inUse(publish.member());
    boolean same = current != null && current.bytes().equals(publish.key());
    if (!same && known.mayPublish(publish.member(), publish.key())) {
      draft.members =
          known.withKey(publish.member(), publish.key(), draft.now, replacedKeyExpiryMillis(draft));
    }
    return new Done();
  }

  /**
   * The cluster time at which a public key expires if it is replaced now. Uses the highest possible
   * TTL instead of the current limit, because a signed grant may have a lease that was created
   * before the limit was lowered.
   */
  private static long replacedKeyExpiryMillis(Draft draft) {
    return draft.now + Limits.LEASE_TTL_MILLIS_HIGHEST + CLOCK_LAG_MILLIS_MAX;
  }

  static Result setLeaderZone(Draft draft, String zone) {
    draft.members = draft.members.withLeaderZone(zone);
    return new Done();
  }

  /** Removes the expired public keys. All grants signed with them have ended. */
  static void removeExpiredKeys(Draft draft) {
    if (draft.rules.due(draft.now, draft.members.keys().firstDueMillis())) {
      draft.members = draft.members.withoutExpiredKeys(draft.now);
    }
  }
}

package io.lockstep.kv.apply;

import io.lockstep.kv.access.TreeAccess;
import io.lockstep.kv.command.Identity;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.command.TreeError;
import io.lockstep.kv.tree.Session;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides which client owns a session: the one that has opened it, and later its last writer. A
 * resume does not change the owner, because a ZooKeeper client logs in only after the handshake.
 * The session counts against the owner's {@link QuotaLimit#LEASES}, and can be extended only while
 * the owner may write all its ephemeral nodes.
 */
final class SessionOwners {
  private SessionOwners() {}

  /** Whether the owner may keep the session. Otherwise the session ends at its deadline. */
  static boolean mayExtend(Draft draft, Session session) {
    return mayOwn(draft, session, session.connection().owner());
  }

  /** Makes {@code principal} the owner of a session, or returns why it cannot be. */
  static @Nullable TreeError transfer(Draft draft, Session session, String principal) {
    Session.Connection connection = session.connection();
    if (connection.owner().equals(principal)) {
      return null;
    }
    if (!mayOwn(draft, session, principal)) {
      return TreeError.NO_AUTH;
    }
    Principal client = Principal.parse(principal);
    String user = client.user();
    if (!user.equals(connection.user())
        && draft.access.leaseCounts().of(user)
            >= draft.access.quotas().max(user, QuotaLimit.LEASES)) {
      return TreeError.QUOTA_EXCEEDED;
    }
    draft.meter.change(2);
    // The connection stays the same, so a late copy of its last command must still be recognized.
    Session transferred = session.with(connection.ownedBy(principal)).with(session.written());
    draft.tree = draft.tree.with(transferred);
    draft.access =
        LeaseOwners.canOwn(client)
            ? draft.access.withOwner(session.lease(), user)
            : draft.access.withoutLease(session.lease());
    return null;
  }

  /** The access of a client to the tree. Each entry pays for combining the roles. */
  static TreeAccess access(Draft draft, String principal, List<Identity> identities) {
    TreeAccess access = new TreeAccess(draft.access.table(), principal, draft.now, identities);
    draft.meter.change(access.permissionCount());
    return access;
  }

  private static boolean mayOwn(Draft draft, Session session, String principal) {
    return !draft.access.table().isEnforcedFor(principal)
        || session.ephemerals().isEmpty()
        || access(draft, principal, List.of())
            .roleAllowsWritingAll(session.ephemerals(), draft.meter);
  }
}

package io.lockstep.kv.apply;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.AddPart;
import io.lockstep.kv.command.Command.CloseSession;
import io.lockstep.kv.command.Command.EditNodes;
import io.lockstep.kv.command.Command.ImportNodes;
import io.lockstep.kv.command.Command.OpenSession;
import io.lockstep.kv.command.Command.RemoveSession;
import io.lockstep.kv.command.Command.ResumeSession;
import io.lockstep.kv.command.Command.RevertNodes;
import io.lockstep.kv.command.Command.WriteTree;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.SessionRefused;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.RenewalResult;
import io.lockstep.kv.command.RestoreBatch;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.SessionRefusal;
import io.lockstep.kv.command.TreeCodec;
import io.lockstep.kv.command.TreeLimits;
import io.lockstep.kv.command.TreeResult;
import io.lockstep.kv.command.TreeResult.Connected;
import io.lockstep.kv.lease.Lease;
import io.lockstep.kv.lease.LeaseKind;
import io.lockstep.kv.tree.Session;
import io.lockstep.kv.tree.Session.LastWrites;
import io.lockstep.kv.tree.Znode;
import io.lockstep.kv.tree.ZnodeChange;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Opens, resumes, renews, removes and ends the sessions of ZooKeeper's clients. */
final class SessionCommands {
  private SessionCommands() {}

  static Result execute(Draft draft, Command.OfTree command, String principal) {
    return switch (command) {
      case OpenSession open -> open(draft, open, principal);
      case ResumeSession resume -> resume(draft, resume);
      case CloseSession close -> close(draft, close);
      case RemoveSession remove -> remove(draft, remove.session());
      case ImportNodes nodes -> ZnodeImports.apply(draft, nodes.batch(), principal);
      case RevertNodes(RestoreBatch revert) -> ZnodeReverts.apply(draft, revert, principal);
      case EditNodes edit -> ZnodeEdits.apply(draft, edit, principal);
      case AddPart part -> RequestParts.add(draft, part);
      case WriteTree write -> {
        Failure refusal = refusalToServe(draft, write.session(), write.connection());
        yield refusal == null ? writeOnce(draft, write, principal) : refusal;
      }
    };
  }

  private static Result writeOnce(Draft draft, WriteTree write, String principal) {
    LastWrites last = draft.tree.sessions().require(write.session()).written();
    if (write.sequence() > 0 && write.sequence() <= last.sequence()) {
      draft.meter.bytes(last.result().length());
      return write.sequence() == last.sequence() && !last.result().isEmpty()
          ? TreeCodec.decode(last.result())
          : new Failure.RequestSuperseded();
    }
    Result result = TreeWrites.apply(draft, write, principal);
    if (write.sequence() > 0 && result instanceof TreeResult.Written written) {
      LastWrites next = new LastWrites(write.sequence(), TreeCodec.encode(written));
      long growth = next.weightBytes() - last.weightBytes();
      if (growth > 0 && draft.growthRefusal(growth) != null) {
        next = new LastWrites(write.sequence(), Bytes.EMPTY);
      }
      draft.meter.change(1);
      draft.tree = draft.tree.with(draft.tree.sessions().require(write.session()).with(next));
    }
    return result;
  }

  /** Needs no permission, because a client logs in only after it has a session. */
  private static Result open(Draft draft, OpenSession open, String principal) {
    if (draft.tree.sessions().size() >= TreeLimits.SESSIONS_MAX) {
      return new SessionRefused(SessionRefusal.TOO_MANY_SESSIONS);
    }
    Failure refusal = quotaRefusal(draft);
    if (refusal != null) {
      return refusal;
    }
    int timeout = open.timeoutMillis();
    Session.Connection first = new Session.Connection(1, timeout, open.origin(), principal);
    Session session = new Session(draft.index, open.passwordHash(), first);
    long ttl = TreeLimits.ttlMillis(timeout);
    draft.meter.change(2);
    draft.tree = draft.tree.with(session);
    draft.leases =
        draft.leases.with(draft.newLease(session.lease(), ttl, LeaseKind.OF_SESSION, List.of()));
    return new Connected(session.id(), first.number(), timeout);
  }

  /**
   * A client needs a session to delete nodes, so sessions have room beyond a full quota. The state
   * can be above that room already, after deletes have grown the history or the quota was lowered.
   * Then a session still opens if all sessions together fit into the room.
   */
  private static @Nullable Failure quotaRefusal(Draft draft) {
    long bytes = Lease.WEIGHT_BYTES + Session.WEIGHT_BYTES;
    if (draft.level < Level.SIXTH) {
      return draft.growthRefusal(bytes);
    }
    long room = TreeLimits.sessionRoomBytes(draft.limits.quotaBytes());
    return draft.tree.sessions().size() < room / bytes ? null : draft.growthRefusal(bytes - room);
  }

  private static Result resume(Draft draft, ResumeSession resume) {
    Session session = draft.tree.session(resume.session());
    if (session == null || isRemoved(draft, session.id())) {
      return new SessionRefused(SessionRefusal.ENDED);
    }
    if (!session.passwordHash().equals(resume.passwordHash())) {
      return new SessionRefused(SessionRefusal.WRONG_PASSWORD);
    }
    if (!SessionOwners.mayExtend(draft, session)) {
      return new SessionRefused(SessionRefusal.OWNER_LOST_RIGHT);
    }
    String owner = session.connection().owner();
    long number = session.connection().number() + 1;
    int timeout = resume.timeoutMillis();
    Session resumed = session.with(new Session.Connection(number, timeout, resume.origin(), owner));
    draft.meter.change(1);
    draft.tree = draft.tree.with(resumed);
    extend(draft, resumed);
    return new Connected(session.id(), number, timeout);
  }

  static RenewalResult renew(Draft draft, Renewal.OfSession renewal) {
    Failure refusal = refusalToRenew(draft, renewal.session(), renewal.connection());
    if (refusal != null) {
      return new RenewalResult.Refused(refusal);
    }
    Lease lease = extend(draft, draft.tree.sessions().require(renewal.session()));
    return new RenewalResult.Alive(lease.id(), lease.ttlMillis(), lease.expiresInMillis(draft.now));
  }

  /** An earlier connection may rely on a later deadline, so the deadline never moves backward. */
  private static Lease extend(Draft draft, Session session) {
    Lease lease = draft.leases.require(session.lease());
    long ttl = TreeLimits.ttlMillis(session.connection().timeoutMillis());
    Lease renewed = lease.renewed(Math.max(draft.now, lease.deadlineMillis() - ttl), ttl);
    draft.meter.change(1);
    draft.leases = draft.leases.with(renewed);
    return renewed;
  }

  private static Result close(Draft draft, CloseSession close) {
    Failure refusal = refusalOfConnection(draft, close.session(), close.connection());
    if (refusal != null) {
      return refusal;
    }
    end(draft, draft.leases.require(Session.leaseOf(close.session())));
    return new Result.Done();
  }

  private static Result remove(Draft draft, long id) {
    Session session = draft.tree.session(id);
    if (session == null) {
      return new SessionRefused(SessionRefusal.ENDED);
    }
    Lease lease = draft.leases.require(session.lease()).ofRemovedSession();
    draft.meter.change(1);
    draft.leases = draft.leases.with(lease);
    return new TreeResult.Removed(
        id, lease.expiresInMillis(draft.now), session.ephemerals().size());
  }

  private static boolean isRemoved(Draft draft, long id) {
    return draft.tree.session(id) != null
        && draft.leases.require(Session.leaseOf(id)).isOfRemovedSession();
  }

  /** Ends the session of a lease, and deletes its nodes. The caller closes the revision. */
  static void end(Draft draft, Lease lease) {
    Session session = draft.tree.sessions().require(lease.id().index());
    for (Znode node : draft.tree.ephemeralsOf(session)) {
      ZnodeChanges.remove(draft, node, ZnodeChange.ENDED, ZnodeChanges.Writer.of(session));
    }
    draft.tree = draft.tree.withoutSession(session.id());
    draft.endLease(lease, draft.currentRevision());
  }

  /** The number of nodes that end with a lease. */
  static int nodesOf(Draft draft, Lease lease) {
    return lease.isForSession()
        ? draft.tree.sessions().require(lease.id().index()).ephemerals().size()
        : 0;
  }

  private static @Nullable Failure refusalToRenew(Draft draft, long id, long connection) {
    Failure refusal = refusalToServe(draft, id, connection);
    return refusal != null || SessionOwners.mayExtend(draft, draft.tree.sessions().require(id))
        ? refusal
        : new SessionRefused(SessionRefusal.OWNER_LOST_RIGHT);
  }

  /** A removed session can only close. */
  private static @Nullable Failure refusalToServe(Draft draft, long id, long connection) {
    return isRemoved(draft, id)
        ? new SessionRefused(SessionRefusal.ENDED)
        : refusalOfConnection(draft, id, connection);
  }

  private static @Nullable Failure refusalOfConnection(Draft draft, long id, long connection) {
    Session session = draft.tree.session(id);
    if (session == null) {
      return new SessionRefused(SessionRefusal.ENDED);
    }
    return session.connection().number() == connection
        ? null
        : new SessionRefused(SessionRefusal.MOVED);
  }
}

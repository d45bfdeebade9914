package io.lockstep.kv.model;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.AddPart;
import io.lockstep.kv.command.Command.EditNodes;
import io.lockstep.kv.command.Command.ImportNodes;
import io.lockstep.kv.command.Command.RemoveSession;
import io.lockstep.kv.command.Command.RevertNodes;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.SessionRefused;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.RenewalResult;
import io.lockstep.kv.command.RestoreBatch;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.SessionRefusal;
import io.lockstep.kv.command.TreeResult;
import io.lockstep.raft.bytes.Bytes;
import java.util.Comparator;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Contract (ZooKeeper's protocol): the sessions. */
final class ModelSessions {
  /** A session that has not ended. */
  static final class Session {
    final LeaseId lease;
    final Bytes password;
    long connection;
    long ttl;
    long deadline;
    String address = "";
    String owner;
    boolean isRemoved;

    Session(long id, Bytes password, String owner) {
      this.owner = owner;
      lease = new LeaseId(id, 0);
      this.password = password;
    }
  }

  final TreeMap<Long, Session> open = new TreeMap<>();
  private final KvModel model;

  ModelSessions(KvModel model) {
    this.model = model;
  }

  static boolean isUsedBy(Command command) {
    return command instanceof Command.OfTree
        || command instanceof Command.Renew renew
            && renew.renewals().stream().anyMatch(Renewal.OfSession.class::isInstance);
  }

  Result execute(Command.OfTree command) {
    return switch (command) {
      case Command.OpenSession c -> {
        long room = model.level < 6 ? 0 : Math.max(1_048_576, model.limits.quotaBytes() / 16);
        Failure full = 1_000L * (open.size() + 1) <= room ? null : model.quotaRefusal(1_000 - room);
        yield full != null
            ? full
            : connect(
                new Session(model.index, c.passwordHash(), model.clock.principal),
                c.timeoutMillis(),
                c.origin().address());
      }
      case Command.ResumeSession c -> {
        Session session = open.get(c.session());
        if (session == null || session.isRemoved) {
          yield new SessionRefused(SessionRefusal.ENDED);
        }
        if (!session.password.equals(c.passwordHash())) {
          yield new SessionRefused(SessionRefusal.WRONG_PASSWORD);
        }
        yield model.tree.mayOwn(session.owner, session)
            ? connect(session, c.timeoutMillis(), c.origin().address())
            : new SessionRefused(SessionRefusal.OWNER_LOST_RIGHT);
      }
      case Command.CloseSession c -> {
        Failure refusal = refusal(c.session(), c.connection());
        if (refusal == null) {
          end(open.get(c.session()));
        }
        yield refusal == null ? new Result.Done() : refusal;
      }
      case EditNodes c -> ModelEdits.apply(model, c);
      // The generator sends no first part. ContractLargeRequestsTest has whole requests.
      case AddPart _ -> new TreeResult.PartAdded(false);
      case RemoveSession c -> remove(c.session());
      case ImportNodes c -> new ModelImports(model, model.tree).apply(c.batch());
      case RevertNodes(RestoreBatch c) -> model.tree.revert(c);
      case Command.WriteTree c -> {
        Failure refusal = refusalToServe(c.session(), c.connection());
        yield refusal == null ? model.tree.write(c, open.get(c.session())) : refusal;
      }
    };
  }

  private Result connect(Session session, int timeout, String address) {
    open.put(session.lease.index(), session);
    session.connection++;
    session.address = address;
    session.ttl = timeout + 3L * Math.min(1_000, timeout / 10);
    session.deadline = Math.max(session.deadline, model.now + session.ttl);
    return new TreeResult.Connected(session.lease.index(), session.connection, timeout);
  }

  RenewalResult renew(Renewal.OfSession renewal) {
    Failure refusal = refusalToServe(renewal.session(), renewal.connection());
    if (refusal != null) {
      return new RenewalResult.Refused(refusal);
    }
    Session session = open.get(renewal.session());
    if (!model.tree.mayOwn(session.owner, session)) {
      return new RenewalResult.Refused(new SessionRefused(SessionRefusal.OWNER_LOST_RIGHT));
    }
    session.deadline = Math.max(session.deadline, model.now + session.ttl);
    return new RenewalResult.Alive(session.lease, session.ttl, session.deadline - model.now);
  }

  private Result remove(long id) {
    Session session = open.get(id);
    if (session == null) {
      return new SessionRefused(SessionRefusal.ENDED);
    }
    session.isRemoved = true;
    return new TreeResult.Removed(id, session.deadline - model.now, model.tree.countNodesOf(id));
  }

  private @Nullable Failure refusalToServe(long id, long connection) {
    return open.containsKey(id) && open.get(id).isRemoved
        ? new SessionRefused(SessionRefusal.ENDED)
        : refusal(id, connection);
  }

  private @Nullable Failure refusal(long id, long connection) {
    if (!open.containsKey(id)) {
      return new SessionRefused(SessionRefusal.ENDED);
    }
    return open.get(id).connection == connection ? null : new SessionRefused(SessionRefusal.MOVED);
  }

  /** Ends the sessions that are due, and that expire before {@code lease} if there is one. */
  void expireBefore(ModelLeases.@Nullable Lease lease) {
    open.values().stream()
        .filter(one -> one.deadline < model.now)
        .filter(one ->
            lease == null
                || one.deadline < lease.deadline
                || one.deadline == lease.deadline && one.lease.compareTo(lease.id) < 0)
        .sorted(Comparator.comparingLong(one -> one.deadline))
        .toList()
        .forEach(this::end);
  }

  private void end(Session session) {
    model.tree.removeNodesOf(session);
    open.remove(session.lease.index());
    model.leases.rememberEnd(session.lease, model.history.latestRevision());
    model.history.close();
  }

  long firstDeadline() {
    return open.values().stream().mapToLong(one -> one.deadline).min().orElse(Long.MAX_VALUE);
  }
}

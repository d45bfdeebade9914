package io.lockstep.kv.apply;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.GrantForgotten;
import io.lockstep.kv.command.Failure.LastBusyLock;
import io.lockstep.kv.command.Failure.LockHeld;
import io.lockstep.kv.command.Failure.NotHolder;
import io.lockstep.kv.command.Failure.TicketEnded;
import io.lockstep.kv.command.Failure.TicketNotFound;
import io.lockstep.kv.command.FirstOutcome;
import io.lockstep.kv.command.GrantReference.ByLease;
import io.lockstep.kv.command.GrantReference.ByToken;
import io.lockstep.kv.command.GrantReport;
import io.lockstep.kv.command.HolderInfo;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.RenewalResult;
import io.lockstep.kv.command.RenewalResult.Alive;
import io.lockstep.kv.command.RenewalResult.Held;
import io.lockstep.kv.command.RenewalResult.Polled;
import io.lockstep.kv.command.RenewalResult.Refused;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.LeaseGranted;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.command.Result.LockQueued;
import io.lockstep.kv.command.Result.PeriodClaimed;
import io.lockstep.kv.command.Result.Proclaimed;
import io.lockstep.kv.command.Result.Renewed;
import io.lockstep.kv.command.Result.TtlKeyPut;
import io.lockstep.kv.command.Result.TxnDone;
import io.lockstep.kv.command.Result.WorkerLeased;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.command.TreeResult;
import io.lockstep.kv.lease.HolderSearch;
import io.lockstep.kv.lease.Lease;
import io.lockstep.kv.lock.Grant;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.primitive.StoredAnswer;
import io.lockstep.kv.tree.Session;
import io.lockstep.kv.work.WorkMeter;
import io.lockstep.raft.Invariant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Answers a retry from the stored answer to the first attempt. Remaining times, queue positions and
 * the grants of a renewed lease are recomputed, so that a client never counts on time that has
 * already passed. The revision and all other fields come from the first answer. If the type of the
 * result has changed, for example because a lease has ended, the revision is the current one.
 */
public final class ReplayedAnswer {
  private final State state;
  private final WorkMeter meter;
  private final LockResults locks;

  private ReplayedAnswer(State state, WorkMeter meter) {
    this.state = state;
    this.meter = meter;
    locks =
        new LockResults(
            state.leases(),
            state.tickets(),
            state.locks(),
            state.clusterTimeMillis(),
            new HolderSearch(meter));
  }

  /** The answer to a retry of {@code stored}, in {@code state}. */
  public static AppliedResult of(State state, StoredAnswer stored, long index) {
    return of(state, stored, index, new WorkMeter());
  }

  static AppliedResult of(State state, StoredAnswer stored, long index, WorkMeter meter) {
    Result result = new ReplayedAnswer(state, meter).current(stored.result());
    boolean sameKind = result.getClass() == stored.result().getClass();
    long revision = sameKind ? stored.revision() : state.revision();
    return new AppliedResult(index, revision, true, firstOutcome(stored, result), result);
  }

  private static FirstOutcome firstOutcome(StoredAnswer stored, Result current) {
    Result first = stored.result();
    if (first instanceof Renewed before && current instanceof Renewed after) {
      return refused(after) > refused(before) ? FirstOutcome.APPLIED : FirstOutcome.SHOWN_BY_RESULT;
    }
    if (!(first instanceof Result.Success && current instanceof Failure)) {
      return FirstOutcome.SHOWN_BY_RESULT;
    }
    return first instanceof LockQueued queued ? waitOutcome(stored, queued) : FirstOutcome.APPLIED;
  }

  /**
   * The outcome of a request whose ticket has ended. The stored answer to the request that created
   * the ticket shows whether the ticket was granted (see {@link IdempotentRequests#markGranted}).
   * The stored answers to other requests for the same ticket do not show this.
   */
  private static FirstOutcome waitOutcome(StoredAnswer stored, LockQueued queued) {
    if (queued.wasGranted()) {
      return FirstOutcome.APPLIED;
    }
    return queued.ticket().index() == stored.index()
        ? FirstOutcome.SHOWN_BY_RESULT
        : FirstOutcome.UNKNOWN;
  }

  private static long refused(Renewed renewed) {
    return renewed.results().stream().filter(Refused.class::isInstance).count();
  }

  private Result ticket(TicketId ticket) {
    meter.search(state.tickets().locksOf(ticket).size());
    return ticket(state, ticket, state.clusterTimeMillis());
  }

  /**
   * The status of a ticket at the cluster time {@code now}: granted, queued, ended, or never
   * created.
   */
  public static Result ticket(State state, TicketId ticket, long now) {
    if (state.tickets().lockOf(ticket) == null) {
      boolean created = ticket.index() > 0 && ticket.index() <= state.appliedIndex();
      return created ? state.intents().endOf(ticket) : new TicketNotFound(ticket);
    }
    return LockResults.of(state, now).ofTicket(ticket);
  }

  private Failure missingLeaseFailure(LeaseId lease) {
    return locks.missingLeaseFailure(lease, state.appliedIndex());
  }

  /**
   * Updates the times and queue positions in a stored answer. Returns a different result if the
   * stored one is no longer true, for example a failure if its lease has ended.
   */
  private Result current(Result stored) {
    meter.search(1);
    return switch (stored) {
      case LeaseGranted granted -> {
        Lease lease = state.leases().get(granted.lease());
        yield lease == null
            ? missingLeaseFailure(granted.lease())
            : new LeaseGranted(lease.id(), lease.ttlMillis(), expiresIn(lease));
      }
      case TtlKeyPut put -> {
        LeaseId id = Invariant.present(put.meta().lease(), "a key with a time to live has a lease");
        Lease lease = state.leases().get(id);
        yield lease == null
            ? missingLeaseFailure(id)
            : new TtlKeyPut(put.meta(), put.created(), put.ttlMillis(), expiresIn(lease));
      }
      case Result.BackupPeriod period -> BackupCommands.replayed(state, period);
      case PeriodClaimed claimed -> {
        Lease lease = state.leases().get(claimed.lease());
        yield lease == null
            ? missingLeaseFailure(claimed.lease())
            : claimed.expiringIn(expiresIn(lease));
      }
      case WorkerLeased worker -> {
        Lease lease = state.leases().get(worker.lease());
        yield lease == null
            ? missingLeaseFailure(worker.lease())
            : worker.expiringIn(expiresIn(lease));
      }
      case TxnDone done ->
          new TxnDone(done.then(), done.results().stream().map(this::step).toList());
      case Renewed renewed -> renewed(renewed);
      case TreeResult.Removed(long id, long _, int ephemerals) ->
          new TreeResult.Removed(id, sessionTimeLeft(id), ephemerals);
      case Result.OfGroup group -> ofGroup(group);
      case Failure.WorkerExists(LeaseId id, long _) -> new Failure.WorkerExists(id, timeLeft(id));
      case Proclaimed(LockName name, long token) -> {
        Lock lock = state.locks().get(name);
        boolean stillHeld = lock != null && lock.grants().firstByToken(token) != null;
        yield stillHeld ? stored : locks.missingGrantFailure(name, new ByToken(token));
      }
      case LockGranted granted -> granted(granted);
      case LockQueued queued -> ticket(queued.ticket());
      case LockHeld held -> held(held);
      case LastBusyLock(LockName name, LockHeld held) -> new LastBusyLock(name, held(held));
      case NotHolder refused -> {
        HolderInfo holder = refused.holder();
        yield holder == null ? refused : new NotHolder(withCurrentTime(holder));
      }
      case GrantForgotten(HolderInfo holder) ->
          new GrantForgotten(holder == null ? null : withCurrentTime(holder));
      case Result.Success unchanged -> unchanged;
      case Failure unchanged -> unchanged;
      case Result.OutcomeOnly unchanged -> unchanged;
    };
  }

  /**
   * The current result of a transaction's step. It stays a success, even if the step's key has
   * expired since.
   */
  private Result.Success step(Result.Success first) {
    if (current(first) instanceof Result.Success success) {
      return success;
    }
    return first instanceof TtlKeyPut put
        ? new TtlKeyPut(put.meta(), put.created(), put.ttlMillis(), 0)
        : first;
  }

  private Result ofGroup(Result.OfGroup first) {
    return switch (first) {
      case Result.GroupJoined(int count, LeaseId id, long ttlMillis, long _) ->
          state.leases().get(id) == null
              ? missingLeaseFailure(id)
              : new Result.GroupJoined(count, id, ttlMillis, timeLeft(id));
      case Result.WorkerRemoved removed ->
          new Result.WorkerRemoved(removed.lease(), timeLeft(removed.lease()));
      case Result.ShardsReleased unchanged -> unchanged;
      case Result.ShardsGivenBack unchanged -> unchanged;
      case Result.WorkersDrained unchanged -> unchanged;
    };
  }

  private long sessionTimeLeft(long id) {
    Session session = state.tree().session(id);
    return session == null ? 0 : expiresIn(state.leases().require(session.lease()));
  }

  /** The remaining time of a lease; 0 if it has ended. */
  private long timeLeft(@Nullable LeaseId id) {
    Lease lease = id == null ? null : state.leases().get(id);
    return lease == null ? 0 : expiresIn(lease);
  }

  private RenewalResult held(LockGranted first) {
    Lock lock = state.locks().get(first.name());
    Grant grant = lock == null ? null : lock.grants().get(first.ticket());
    return lock == null || grant == null
        ? new Refused(locks.missingGrantFailure(first.name(), new ByLease(first.lease())))
        : new Held(locks.granted(lock, grant));
  }

  private Result renewed(Renewed renewed) {
    GrantReports reports = new GrantReports(state.latchesAndPeriods(), state.shards());
    List<RenewalResult> results = new ArrayList<>(renewed.results().size());
    for (RenewalResult result : renewed.results()) {
      meter.search(2);
      results.add(
          switch (result) {
            case Alive(LeaseId id, long ttlMillis, long _, GrantReport first, long limit) -> {
              Lease lease = state.leases().get(id);
              yield lease == null
                  ? new Refused(missingLeaseFailure(id))
                  : new Alive(
                      id,
                      ttlMillis,
                      expiresIn(lease),
                      first == null ? null : reports.of(lease),
                      limit);
            }
            case Held(LockGranted granted) -> held(granted);
            case Polled(Result.Success status) -> polled(status);
            case Refused refused -> refused;
          });
    }
    return new Renewed(results);
  }

  private RenewalResult polled(Result.Success first) {
    Result result = current(first);
    return result instanceof Result.Success success
        ? new Polled(success)
        : new Refused((Failure) result);
  }

  private Result granted(LockGranted granted) {
    Lock lock = state.locks().get(granted.name());
    Grant grant = lock == null ? null : lock.grants().get(granted.ticket());
    if (grant != null) {
      return ticket(granted.ticket());
    }
    return state.leases().get(granted.lease()) == null
        ? missingLeaseFailure(granted.lease())
        : new TicketEnded(granted.ticket());
  }

  private LockHeld held(LockHeld held) {
    HolderInfo first = held.holder();
    if (first == null) {
      return held;
    }
    HolderInfo holder = withCurrentTime(first);
    long afterExpiry = held.retryAfterMillis() - first.expiresInMillis();
    long retryAfter = holder.expiresInMillis() == 0 ? 0 : holder.expiresInMillis() + afterExpiry;
    return new LockHeld(held.reason(), holder, retryAfter, held.queueLength());
  }

  /**
   * Returns {@code holder} with the current remaining time of its lease, or with 0 if the lease has
   * ended.
   */
  private HolderInfo withCurrentTime(HolderInfo holder) {

    return new HolderInfo(
        holder.owner(),
        holder.token(),
        holder.lease(),
        holder.sinceRevision(),
        timeLeft(holder.lease()));
  }

  private long expiresIn(Lease lease) {
    return lease.expiresInMillis(state.clusterTimeMillis());
  }
}

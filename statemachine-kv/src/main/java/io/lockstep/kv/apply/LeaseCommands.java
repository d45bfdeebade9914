package io.lockstep.kv.apply;

import io.lockstep.kv.command.Command.LeaseGrant;
import io.lockstep.kv.command.Command.LeaseRevoke;
import io.lockstep.kv.command.Command.NamedLeaseGrant;
import io.lockstep.kv.command.Command.Renew;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.KeyNotFound;
import io.lockstep.kv.command.Failure.KeyWithoutLease;
import io.lockstep.kv.command.Failure.LeaseExists;
import io.lockstep.kv.command.Failure.TtlOutOfRange;
import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.Renewal.OfGrant;
import io.lockstep.kv.command.Renewal.OfKey;
import io.lockstep.kv.command.Renewal.OfLease;
import io.lockstep.kv.command.Renewal.OfTicket;
import io.lockstep.kv.command.RenewalResult;
import io.lockstep.kv.command.RenewalResult.Alive;
import io.lockstep.kv.command.RenewalResult.Refused;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.LeaseGranted;
import io.lockstep.kv.command.Result.LeaseRevoked;
import io.lockstep.kv.command.Result.Renewed;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.lease.Lease;
import io.lockstep.kv.lease.LeaseKind;
import io.lockstep.kv.lock.GrantEnd;
import io.lockstep.kv.watch.Event.KeyChange;
import io.lockstep.kv.watch.Event.LeaseEnd;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Commands that grant, renew and revoke leases. */
final class LeaseCommands {
  private LeaseCommands() {}

  static Result grant(Draft draft, LeaseGrant grant) {
    Failure refusal = ttlRefusal(draft, grant.ttlMillis());
    if (refusal == null) {
      refusal = draft.growthRefusal(Lease.WEIGHT_BYTES + Lease.weightOf(grant.labels()));
    }
    if (refusal != null) {
      return refusal;
    }
    LeaseId id = new LeaseId(draft.index, grant.nonce());
    Lease lease = draft.newLease(id, grant.ttlMillis(), LeaseKind.PLAIN, grant.labels());
    draft.leases = draft.leases.with(lease);
    return new LeaseGranted(id, lease.ttlMillis(), lease.expiresInMillis(draft.now));
  }

  static Result grant(Draft draft, NamedLeaseGrant grant) {
    LeaseId id = new LeaseId(0, grant.name());
    long ttlMillisMax = draft.limits.namedLeaseTtlMillisMax(draft.level);
    Failure refusal = ttlRefusal(draft, grant.ttlMillis(), ttlMillisMax);
    if (refusal == null && draft.leases.get(id) != null) {
      refusal = new LeaseExists(id);
    }
    if (refusal == null) {
      refusal = draft.growthRefusal(Lease.WEIGHT_BYTES);
    }
    if (refusal != null) {
      return refusal;
    }
    draft.leases =
        draft.leases.with(draft.newLease(id, grant.ttlMillis(), LeaseKind.PLAIN, List.of()));
    return new LeaseGranted(id, grant.ttlMillis(), grant.ttlMillis());
  }

  static Result renew(Draft draft, Renew renew) {
    Failure refusal = Guards.refusal(draft, renew.guards());
    if (refusal != null) {
      return refusal;
    }
    pollTickets(draft, renew);
    GrantReports reports = new GrantReports(draft.latchesAndPeriods, draft.shards);
    List<RenewalResult> results = new ArrayList<>(renew.renewals().size());
    for (Renewal renewal : renew.renewals()) {
      draft.meter.search(2);
      results.add(
          switch (renewal) {
            case OfLease(LeaseId id) -> renewLease(draft, id, reports);
            case OfGrant(LockName name, GrantReference reference) ->
                LockCommands.renew(draft, name, reference);
            case OfKey(Bytes key) -> renewKey(draft, key);
            case Renewal.OfSession session -> SessionCommands.renew(draft, session);
            case OfTicket(LockName name, TicketId ticket) ->
                LockCommands.polled(draft, name, ticket);
          });
    }
    return new Renewed(results);
  }

  /**
   * Handles the polls of all tickets before anything is renewed, so that {@link
   * LockGrants#grantNext} is called once for each lock.
   */
  private static void pollTickets(Draft draft, Renew renew) {
    SortedSet<LockName> freed = new TreeSet<>();
    for (Renewal renewal : renew.renewals()) {
      if (renewal instanceof OfTicket(LockName name, TicketId ticket)) {
        LockCommands.poll(draft, name, ticket, freed);
      }
    }
    LockGrants.grantNext(draft, freed);
  }

  static Result revoke(Draft draft, LeaseRevoke revoke) {
    Lease lease = draft.leases.get(revoke.lease());
    if (lease == null) {
      return missingLeaseFailure(draft, revoke.lease());
    }
    end(draft, lease, LeaseEnd.REVOKED);
    return new LeaseRevoked(lease.id(), lease.keys().size());
  }

  /**
   * Ends a lease and everything it holds, in this order: its keys, its claim of a period or its
   * shards, its grants and its waiters. Keys, grants and waiters are each processed in name order.
   * Then grants the locks to their next waiters.
   */
  static void end(Draft draft, Lease lease, LeaseEnd leaseEnd) {
    if (lease.isForSession()) {
      SessionCommands.end(draft, lease);
    } else if (lease.holdsOrAwaitsLock()) {
      GrantEnd grantEnd =
          switch (leaseEnd) {
            case EXPIRED -> GrantEnd.EXPIRED;
            case REVOKED -> GrantEnd.REVOKED;
            case RELEASED -> GrantEnd.RELEASED;
          };
      SortedSet<LockName> freed = new TreeSet<>();
      endWithLocks(draft, lease, leaseEnd, grantEnd, "", freed);
      LockGrants.grantNext(draft, freed);
    } else if (lease.holdsSomething() || draft.latchesAndPeriods.workOf(lease.id()) != null) {
      endWithKeys(draft, lease, leaseEnd);
    } else {
      endWithWorkerId(draft, lease, leaseEnd, draft.currentRevision());
      LatchOnceCommands.endClaim(draft, lease, leaseEnd);
    }
  }

  /**
   * Ends a lease that holds something, or held something before this command. Watches report the
   * end of such a lease.
   *
   * @param grantEnd how the grants of the lease end
   * @param reason why the grants are forced to end; empty if they are not forced
   * @param freed collects the locks that the caller must pass to {@link LockGrants#grantNext}
   */
  static void endWithLocks(
      Draft draft,
      Lease lease,
      LeaseEnd leaseEnd,
      GrantEnd grantEnd,
      String reason,
      SortedSet<LockName> freed) {
    String user = draft.access.pastUser(lease.id(), draft.level);
    endWithKeys(draft, lease, leaseEnd);
    for (var held : lease.locks()) {
      LockGrants.endGrant(
          draft, draft.locks.require(held.key()), held.value(), grantEnd, reason, user);
      freed.add(held.key());
    }
    for (var queued : lease.waitingFor()) {
      WaitOutcome.storeLeaseEnd(draft, lease.id(), queued.value());
      LockGrants.removeFromQueue(draft, draft.locks.require(queued.key()), queued.value());
      freed.add(queued.key());
    }
  }

  private static void endWithKeys(Draft draft, Lease lease, LeaseEnd leaseEnd) {
    endWithWorkerId(draft, lease, leaseEnd, draft.nextRevision());
    draft.leaseEnded(leaseEnd, lease.id());
    KeyChange change = leaseEnd == LeaseEnd.EXPIRED ? KeyChange.EXPIRE : KeyChange.DELETE;
    for (Bytes key : lease.keys().keys()) {
      KeyRecord record = Invariant.present(draft.keys.get(key), "a key on a lease exists");
      KeyCommands.removeDetached(draft, record, change);
    }
    LatchOnceCommands.endClaim(draft, lease, leaseEnd);
    ShardCommands.endLease(draft, lease, leaseEnd);
  }

  private static void endWithWorkerId(Draft draft, Lease lease, LeaseEnd leaseEnd, long revision) {
    WorkerCommands.release(draft, lease, leaseEnd);
    draft.endLease(lease, revision);
  }

  /** Returns the failure for a lease that is not alive. */
  static Failure missingLeaseFailure(Draft draft, LeaseId id) {
    return draft.results().missingLeaseFailure(id, draft.index - 1);
  }

  static @Nullable Failure ttlRefusal(Draft draft, long ttlMillis) {
    return ttlRefusal(draft, ttlMillis, draft.limits.leaseTtlMillisMax());
  }

  private static @Nullable Failure ttlRefusal(Draft draft, long ttlMillis, long max) {
    long min = draft.limits.leaseTtlMillisMin();
    return ttlMillis < min || ttlMillis > max ? new TtlOutOfRange(min, max) : null;
  }

  private static RenewalResult renewLease(Draft draft, LeaseId id, GrantReports reports) {
    Lease lease = draft.leases.get(id);
    if (lease == null) {
      return new Refused(missingLeaseFailure(draft, id));
    }
    Alive alive = renew(draft, lease);
    return draft.level >= Level.THIRD
        ? new Alive(
            id,
            alive.ttlMillis(),
            alive.expiresInMillis(),
            reports.of(lease),
            WorkerCommands.maxTimestamp(draft, lease))
        : alive;
  }

  private static RenewalResult renewKey(Draft draft, Bytes key) {
    KeyRecord record = draft.keys.get(key);
    if (record == null) {
      return new Refused(new KeyNotFound());
    }
    LeaseId lease = record.meta().lease();
    return lease == null
        ? new Refused(new KeyWithoutLease())
        : renew(draft, draft.leases.require(lease));
  }

  static Alive renew(Draft draft, Lease lease) {
    draft.meter.change(1);
    WorkerCommands.recordTime(draft, lease);
    Lease renewed = lease.renewed(draft.now, lease.ttlMillis());
    draft.leases = draft.leases.with(renewed);
    return new Alive(lease.id(), lease.ttlMillis(), renewed.expiresInMillis(draft.now));
  }
}

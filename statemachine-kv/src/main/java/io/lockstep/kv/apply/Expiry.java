package io.lockstep.kv.apply;

import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.Server;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.lease.Lease;
import io.lockstep.kv.lease.LeaseKind;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.lock.Waiter;
import io.lockstep.kv.lock.WaiterStatus;
import io.lockstep.kv.map.MapCursor;
import io.lockstep.kv.primitive.StoredAnswer;
import io.lockstep.kv.watch.Event.LeaseEnd;
import io.lockstep.raft.EntryKind;
import java.util.List;

/**
 * Ends everything whose deadline has passed. This is the first step when an entry is applied. The
 * order is:
 *
 * <ol>
 *   <li>Waits that timed out, ordered by (deadline, ticket), each with its own revision. They come
 *       first, so that no waiter is granted a lock after its timeout.
 *   <li>Acquire requests of clients that are connected to a silent node, with one revision for each
 *       node.
 *   <li>Confirmations of waiters that timed out, in the order in which they began.
 *   <li>Leases, ordered by (deadline, id), with one revision for each lease that holds something.
 *   <li>Lock delays, ordered by (end, name), with one revision for each lock that is granted.
 *   <li>Replaced public keys, once all grants signed with them must have ended.
 * </ol>
 *
 * <p>Before these steps, idle locks and old stored answers are removed. No watch reports these
 * removals. An entry removes at most {@link #REMOVALS_MAX} of each, and the leader never appends an
 * entry only to remove them.
 *
 * <p>From {@link Level#THIRD} on, one entry ends only a step of the leases that are due, so that
 * many leases do not delay other requests. The leader appends an empty entry for each further step.
 * Commands in between end only the {@link OverdueLeases} that they depend on.
 */
final class Expiry {
  /** One entry removes at most this many idle locks and this many stored answers. */
  static final int REMOVALS_MAX = 64;

  /**
   * If a lease is overdue for longer, each command ends a step of leases too. This slows down
   * clients that create leases faster than the steps end them.
   */
  static final long OVERDUE_MILLIS_MAX = 10_000;

  private Expiry() {}

  /**
   * Ends what is due at the start of an entry.
   *
   * @param before the state before the entry
   */
  static void run(Draft draft, State before, EntryKind kind) {
    removeOldAnswers(draft);
    removeIdleLocks(draft);
    draft.skipped = new SkippedWaiters();
    endWaits(draft);
    endRequestsOfSilentServers(draft);
    timeOutConfirmations(draft);
    endLeases(draft, stepSize(draft, before, kind));
    endDelays(draft);
    draft.skipped = null;
    MemberCommands.removeExpiredKeys(draft);
  }

  /** Ends the overdue leases that {@code request} depends on. */
  static void endLeasesOf(Draft draft, Request request) {
    if (!hasDueLease(draft)) {
      return;
    }
    List<Lease> leases = OverdueLeases.of(draft, request);
    draft.skipped = new SkippedWaiters();
    if (leases == null) {
      endLeases(draft, Long.MAX_VALUE);
    } else {
      leases.forEach(lease -> end(draft, draft.leases.require(lease.id())));
    }
    draft.skipped = null;
  }

  private static long stepSize(Draft draft, State before, EntryKind kind) {
    if (draft.level < Level.THIRD) {
      return Long.MAX_VALUE;
    }
    long overdueMillis = kind == EntryKind.COMMAND ? before.overdueMillis() : 0;
    return overdueMillis > 0 && overdueMillis <= OVERDUE_MILLIS_MAX ? 0 : draft.rules.expiryStep();
  }

  private static void removeOldAnswers(Draft draft) {
    for (int i = 0; i < REMOVALS_MAX; i++) {
      StoredAnswer oldest = draft.requests.oldest();
      if (oldest == null
          || draft.now - oldest.clusterTimeMillis() <= draft.limits.storedAnswerMillisMax()) {
        return;
      }
      draft.requests = draft.requests.without(oldest);
    }
  }

  private static void removeIdleLocks(Draft draft) {
    for (int i = 0; i < REMOVALS_MAX; i++) {
      boolean old = draft.now - draft.locks.firstIdleSinceMillis() > draft.limits.idleLockMillis();
      boolean tooMany = draft.locks.idle() > draft.limits.idleLocksMax();
      Lock idle = old || tooMany ? draft.locks.longestIdle() : null;
      if (idle == null) {
        return;
      }
      draft.locks = draft.locks.without(idle);
    }
  }

  private static void endWaits(Draft draft) {
    TicketId ticket = draft.tickets.firstDue();
    while (ticket != null && draft.rules.due(draft.now, draft.tickets.firstDueMillis())) {
      LockGrants.endWait(draft, ticket);
      draft.closeRevision();
      ticket = draft.tickets.firstDue();
    }
  }

  private static void endRequestsOfSilentServers(Draft draft) {
    long silence = draft.limits.serverSilenceMillis();
    long longestSilentSince = draft.tickets.oldestContactMillis();
    if (longestSilentSince == Long.MAX_VALUE || longestSilentSince + silence >= draft.now) {
      return;
    }
    for (Server server : draft.tickets.silentSince(draft.now - silence)) {
      LockGrants.endRequestsOf(draft, server);
      draft.closeRevision();
    }
  }

  private static void timeOutConfirmations(Draft draft) {
    Waiter waiter = draft.tickets.firstConfirming();
    while (waiter != null
        && draft.rules.due(draft.now, draft.tickets.firstConfirmationDeadlineMillis())) {
      WaiterConfirmation.timedOut(
          draft,
          waiter,
          draft.tickets.firstConfirmationDeadlineMillis() - WaiterStatus.CONFIRM_MILLIS);
      draft.closeRevision();
      waiter = draft.tickets.firstConfirming();
    }
  }

  private static void endDelays(Draft draft) {
    Lock lock = draft.locks.firstDelayed();
    while (lock != null && draft.rules.due(draft.now, lock.delayEndMillis())) {
      LockGrants.open(draft, lock);
      draft.closeRevision();
      lock = draft.locks.firstDelayed();
    }
  }

  private static boolean hasDueLease(Draft draft) {
    return draft.rules.due(draft.now, draft.leases.firstDeadlineMillis());
  }

  /** Ends due leases until they and the things on them number {@code stepSize}. */
  private static void endLeases(Draft draft, long stepSize) {
    if (stepSize == 0 || !hasDueLease(draft)) {
      return;
    }
    // Ending a lease never makes another lease due, so this cursor stays valid during the loop.
    MapCursor<?, LeaseId> byDeadline = draft.leases.byDeadline();
    draft.deferLeaseRemoval();
    long ended = 0;
    for (LeaseId id = byDeadline.nextValue(); id != null; id = byDeadline.nextValue()) {
      Lease lease = draft.leases.require(id);
      if (ended >= stepSize || !draft.rules.due(draft.now, lease.deadlineMillis())) {
        break;
      }
      ended += 1L + lease.keys().size() + lease.locks().size() + lease.waitingFor().size();
      end(draft, lease);
    }
    draft.removeEndedLeases();
  }

  private static void end(Draft draft, Lease lease) {
    draft.expiryLagMillis = draft.now - lease.deadlineMillis();
    boolean released = lease.kind() == LeaseKind.RELEASING;
    LeaseCommands.end(draft, lease, released ? LeaseEnd.RELEASED : LeaseEnd.EXPIRED);
    draft.closeRevision();
  }
}

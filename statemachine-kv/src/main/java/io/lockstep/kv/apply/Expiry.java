package io.lockstep.kv.apply;

import io.lockstep.kv.command.LeaseId;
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
 */
final class Expiry {
  /** One entry removes at most this many idle locks and this many stored answers. */
  static final int REMOVALS_MAX = 64;

  private Expiry() {}

  static void run(Draft draft) {
    removeOldAnswers(draft);
    removeIdleLocks(draft);
    draft.skipped = new SkippedWaiters();
    endWaits(draft);
    endRequestsOfSilentServers(draft);
    timeOutConfirmations(draft);
    endLeases(draft);
    endDelays(draft);
    draft.skipped = null;
    MemberCommands.removeExpiredKeys(draft);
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

  private static void endLeases(Draft draft) {
    Lease lease = draft.leases.firstDue();
    if (lease == null || !draft.rules.due(draft.now, lease.deadlineMillis())) {
      return;
    }
    // Ending a lease never makes another lease due, so this cursor stays valid during the loop.
    MapCursor<?, LeaseId> byDeadline = draft.leases.byDeadline();
    draft.deferLeaseRemoval();
    for (LeaseId id = byDeadline.nextValue(); id != null; id = byDeadline.nextValue()) {
      lease = draft.leases.require(id);
      if (!draft.rules.due(draft.now, lease.deadlineMillis())) {
        break;
      }
      draft.expiryLagMillis = draft.now - lease.deadlineMillis();
      boolean released = lease.kind() == LeaseKind.RELEASING;
      LeaseCommands.end(draft, lease, released ? LeaseEnd.RELEASED : LeaseEnd.EXPIRED);
      draft.closeRevision();
    }
    draft.removeEndedLeases();
  }
}

package io.lockstep.kv.apply;

import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.LastBusyLock;
import io.lockstep.kv.command.Failure.LeaseEnded;
import io.lockstep.kv.command.Failure.LeaseNotFound;
import io.lockstep.kv.command.Failure.LockHeld;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockBusyReason;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.Result.LockQueued;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.lock.Waiter;
import io.lockstep.kv.lock.WaitingRequest;
import io.lockstep.kv.primitive.StoredAnswer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Stores why a wait ended without a grant, for retries with the same idempotency key.
 *
 * <p>Example: a client waits 5 seconds for a lock, and then gets the answer that the lock is still
 * held. But the stored answer is the result of the acquire command, and says that the request was
 * queued. When the wait ends, this class replaces the stored answer with "held", so that a retry
 * gets the same answer as the first attempt. Call {@link #of} before a change that may end a wait,
 * and {@link #store} after it.
 *
 * <p>Only the answer to the request that created the ticket is replaced. If the client polls the
 * ticket, the answer stays, because the ticket is what the first attempt returned.
 */
final class WaitOutcome {
  /** The outcome to store if the lock is already free when the wait ends. */
  private static final LockHeld HELD_UNTIL_NOW = new LockHeld(LockBusyReason.HELD, null, 0, 0);

  private final TicketId ticket;
  private final List<LockName> names;
  private final LockRequest request;

  private WaitOutcome(TicketId ticket, List<LockName> names, LockRequest request) {
    this.ticket = ticket;
    this.names = names;
    this.request = request;
  }

  /**
   * Prepares to store the outcome of a wait that may end now. Returns null if there is no stored
   * answer to replace.
   */
  static @Nullable WaitOutcome of(Draft draft, TicketId ticket) {
    WaitingRequest first =
        draft.level >= 2 && stored(draft, ticket) != null ? firstRequest(draft, ticket) : null;
    if (first == null || first.queueTtlMillis() > 0) {
      return null;
    }
    List<LockName> names = draft.tickets.locksOf(ticket);
    Waiter waiter = draft.locks.require(names.getFirst()).queue().require(ticket);
    return new WaitOutcome(ticket, names, waiter.request());
  }

  /** Stores the outcome if the wait has ended. */
  void store(Draft draft) {
    if (firstRequest(draft, ticket) == null) {
      LastBusyLock held = draft.results().blockingHolder(draft.rules, names, request);
      store(draft, ticket, held == null ? HELD_UNTIL_NOW : names.size() == 1 ? held.held() : held);
    }
  }

  /** Stores that the wait of {@code ticket} ends because its lease ends. */
  static void storeLeaseEnd(Draft draft, LeaseId lease, TicketId ticket) {
    if (of(draft, ticket) != null) {
      store(
          draft,
          ticket,
          lease.isNamed() ? new LeaseNotFound(lease) : new LeaseEnded(lease, draft.nextRevision()));
    }
  }

  private static void store(Draft draft, TicketId ticket, Failure outcome) {
    StoredAnswer answer = stored(draft, ticket);
    if (answer != null) {
      draft.requests = draft.requests.with(answer.with(outcome));
    }
  }

  /**
   * The stored answer that contains this ticket; null if there is none or the ticket was granted.
   */
  private static @Nullable StoredAnswer stored(Draft draft, TicketId ticket) {
    StoredAnswer answer = draft.requests.at(ticket.index());
    return answer != null && answer.result() instanceof LockQueued queued && !queued.wasGranted()
        ? answer
        : null;
  }

  /** The request that created the ticket; null if this request no longer waits. */
  private static @Nullable WaitingRequest firstRequest(Draft draft, TicketId ticket) {
    LockName name = draft.tickets.lockOf(ticket);
    Waiter waiter = name == null ? null : draft.locks.require(name).queue().get(ticket);
    if (waiter != null) {
      for (WaitingRequest request : waiter.requests()) {
        if (request.nonce() == ticket.nonce()) {
          return request;
        }
      }
    }
    return null;
  }
}

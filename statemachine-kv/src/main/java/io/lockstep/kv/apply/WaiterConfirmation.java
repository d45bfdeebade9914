package io.lockstep.kv.apply;

import io.lockstep.kv.command.Command.ConfirmWaiter;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Server;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.lock.Waiter;
import io.lockstep.kv.lock.WaiterStatus;
import io.lockstep.kv.lock.WaiterStatus.Confirming;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Before a free lock goes to the next waiter, confirms that the waiter's client is still connected.
 *
 * <p>The waiter gets the status {@code Confirming}. The node that waits on behalf of the client
 * sees this status and proposes a {@link ConfirmWaiter} command, which grants the lock. If the
 * command does not arrive within {@link WaiterStatus#CONFIRM_MILLIS}, the waiter gets the status
 * {@code Disconnected}. It then keeps its position, but the lock is granted to others until its
 * node confirms the client or the client sends another request.
 */
final class WaiterConfirmation {
  private WaiterConfirmation() {}

  /** Begins to confirm a waiter, unless the confirmation has already begun. */
  static void begin(Draft draft, Waiter waiter) {
    if (!(waiter.status() instanceof Confirming)) {
      change(draft, waiter, new Confirming(draft.index, draft.now + WaiterStatus.CONFIRM_MILLIS));
    }
  }

  static Result answer(Draft draft, ConfirmWaiter answer) {
    TicketId ticket = answer.ticket();
    Failure refusal = LockCommands.ticketRefusal(draft, answer.name(), ticket);
    if (refusal != null) {
      return refusal;
    }
    draft.tickets = draft.tickets.withLastContact(answer.server(), draft.now);
    Waiter waiter = draft.locks.require(answer.name()).queue().get(ticket);
    if (waiter != null && answer.connected()) {
      change(draft, waiter, new WaiterStatus.Connected());
      draft.confirmedTicket = ticket;
      LockGrants.grantNext(draft, draft.locks.require(answer.name()));
      draft.confirmedTicket = null;
    } else if (waiter != null && wasLastClient(draft, waiter, answer.server())) {
      LockGrants.grantNext(draft, disconnect(draft, List.of(waiter)));
    }
    return draft.results().ofTicket(ticket);
  }

  /**
   * Whether the client that disconnected from {@code server} was the last one waiting with this
   * ticket.
   */
  private static boolean wasLastClient(Draft draft, Waiter waiter, Server server) {
    boolean last = waiter.requests().size() == 1 || waitsOnlyAt(waiter, server);
    return last && waiter.mustConfirm(draft.now);
  }

  /**
   * Marks a waiter as connected after a poll of its ticket.
   *
   * @param ticket a ticket that waits or was granted
   * @param freed collects the locks that the caller must pass to {@link LockGrants#grantNext}
   */
  static void polled(Draft draft, TicketId ticket, SortedSet<LockName> freed) {
    List<LockName> names = draft.tickets.locksOf(ticket);
    Waiter waiter = draft.locks.require(names.getFirst()).queue().get(ticket);
    if (waiter != null
        && !(waiter.status() instanceof WaiterStatus.Connected)
        && !waiter.mustConfirm(draft.now)) {
      change(draft, waiter, new WaiterStatus.Connected());
      freed.addAll(names);
    }
  }

  /**
   * Marks a waiter as disconnected, because its node did not confirm the client in time. {@code
   * sinceMillis} is the time at which the confirmation began. If the node has sent nothing since
   * then, its other waiters for the same locks are marked as disconnected too.
   */
  static void timedOut(Draft draft, Waiter waiter, long sinceMillis) {
    Server server = waiter.requests().getLast().server();
    SortedMap<TicketId, Waiter> silent = new TreeMap<>();
    silent.put(waiter.ticket(), waiter);
    if (!draft.tickets.contactedAfter(server, sinceMillis)) {
      for (LockName name : draft.tickets.locksOf(waiter.ticket())) {
        for (Waiter next : draft.locks.require(name).queue().connected().values()) {
          draft.meter.visit(1);
          if (waitsOnlyAt(next, server)) {
            silent.put(next.ticket(), next);
          }
        }
      }
    }
    LockGrants.grantNext(draft, disconnect(draft, silent.values()));
  }

  private static boolean waitsOnlyAt(Waiter waiter, Server server) {
    return waiter.requests().stream()
        .allMatch(request -> request.confirmable() && request.server().equals(server));
  }

  /**
   * Marks waiters as disconnected. Returns the locks that the caller must pass to {@link
   * LockGrants#grantNext}.
   */
  private static SortedSet<LockName> disconnect(Draft draft, Collection<Waiter> silent) {
    SortedSet<LockName> freed = new TreeSet<>();
    for (Waiter waiter : silent) {
      change(draft, waiter, new WaiterStatus.Disconnected(draft.index));
      freed.addAll(draft.tickets.locksOf(waiter.ticket()));
    }
    return freed;
  }

  /** Changes the status in the queues of all locks that the ticket waits for. */
  private static void change(Draft draft, Waiter waiter, WaiterStatus status) {
    for (LockName name : draft.tickets.locksOf(waiter.ticket())) {
      Lock lock = draft.locks.require(name);
      Waiter before = lock.queue().require(waiter.ticket());
      draft.replace(lock, before, before.with(status));
    }
  }
}

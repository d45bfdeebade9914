package io.lockstep.kv.apply;

import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource.OwnLease;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.LeaseGranted;
import io.lockstep.kv.command.Result.PeriodClaimed;
import io.lockstep.kv.command.Result.WorkerLeased;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.quota.TicketOwners;
import java.util.ArrayList;
import java.util.List;

/**
 * Records the user whose request created a lease or a ticket. Nodes and anonymous clients own no
 * leases. Below {@link Level#THIRD}, the leases that were made for a key or a lock get no owner
 * either.
 */
final class LeaseOwners {
  private LeaseOwners() {}

  /** Records the owner of the leases that {@code request} has just created. */
  static void record(Draft draft, Request request, Charge charge, Result result) {
    Principal client = Principal.parse(request.principal());
    if (canOwn(client) && draft.level >= Level.SECOND) {
      List<LeaseId> created = leaseIn(result);
      if (created.isEmpty() && draft.level >= Level.THIRD) {
        created =
            charge instanceof Charge.Ticket ticket
                ? leaseOfLock(draft, ticket.acquire())
                : leasesOfEntry(draft);
      }
      for (LeaseId lease : created) {
        draft.access = draft.access.withOwner(lease, client.user());
      }
      if (draft.level >= Level.THIRD && charge instanceof Charge.Ticket ticket) {
        recordTicket(draft, ticket.acquire(), client.user());
      }
    }
  }

  static boolean canOwn(Principal client) {
    return !client.isTrusted() && !client.user().equals(Principal.ANONYMOUS.user());
  }

  /** Records the user of the ticket that {@code acquire} has created, if it has created one. */
  private static void recordTicket(Draft draft, LockAcquire acquire, String user) {
    TicketId ticket = new TicketId(draft.index, acquire.nonce());
    if (draft.tickets.lockOf(ticket) != null) {
      TicketOwners.Owner owner = new TicketOwners.Owner(user, acquire.names().size());
      draft.access = draft.access.with(draft.access.tickets().with(ticket, owner));
    }
  }

  private static List<LeaseId> leaseIn(Result result) {
    if (result instanceof LeaseGranted granted) {
      return List.of(granted.lease());
    }
    if (result instanceof WorkerLeased worker) {
      return List.of(worker.lease());
    }
    return result instanceof PeriodClaimed claimed ? List.of(claimed.lease()) : List.of();
  }

  /**
   * The lease that an acquire request has got, or will get with its lock. The entry that grants the
   * lock to a waiter does not name the waiter's user, so the owner is recorded now.
   */
  private static List<LeaseId> leaseOfLock(Draft draft, LockAcquire acquire) {
    boolean accepted = draft.tickets.lockOf(new TicketId(draft.index, acquire.nonce())) != null;
    return accepted && acquire.leaseSource() instanceof OwnLease
        ? List.of(new LeaseId(draft.index, acquire.nonce()))
        : List.of();
  }

  /**
   * The leases that this entry has made for keys or a worker. Their ids contain the index of the
   * entry.
   */
  private static List<LeaseId> leasesOfEntry(Draft draft) {
    List<LeaseId> created = new ArrayList<>();
    for (LeaseId id : draft.leases.live(new LeaseId(draft.index - 1, Long.MAX_VALUE)).keys()) {
      created.add(id);
    }
    return created;
  }
}

package io.lockstep.http.locks;

import io.lockstep.frontend.request.Consistency;
import io.lockstep.frontend.request.Query;
import io.lockstep.frontend.resource.AcceptHeader;
import io.lockstep.frontend.resource.Keys;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.watch.WatchHub;
import io.lockstep.http.resource.PollQuery;
import io.lockstep.kv.command.LockKind;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.command.Verb;
import io.lockstep.service.Coordinator;
import org.jspecify.annotations.Nullable;

/** Serves all locks of one kind: locks, elections or semaphores. */
public final class LocksResource {
  private final LockKind kind;
  private final LockAcquisition acquisition;
  private final HolderRequests holders;
  private final TicketRequests tickets;
  private final ForceRelease force;
  private final Reads reads;
  private final WatchHub hub;

  public LocksResource(
      LockKind kind,
      Coordinator coordinator,
      Mutations mutations,
      Reads reads,
      GrantSigner grants,
      WatchHub hub) {
    this.kind = kind;
    this.reads = reads;
    this.hub = hub;
    this.acquisition = new LockAcquisition(coordinator, grants);
    this.holders = new HolderRequests(mutations, grants);
    this.tickets = new TicketRequests(coordinator, mutations, grants);
    this.force = new ForceRelease(coordinator);
  }

  /** Throws unless the client accepts JSON. Only the poll of a ticket can be an event stream. */
  public static void checkAccept(Exchange exchange) {
    if (!TicketRequests.hasTicket(exchange) || !exchange.method().equals("GET")) {
      AcceptHeader.json(exchange);
    }
  }

  /** Shows the lock, polls a ticket, or waits for a change of an election. */
  public void get(Exchange exchange) {
    if (TicketRequests.hasTicket(exchange)) {
      exchange.record().variant("ticket");
      tickets.poll(exchange, nameOf(exchange));
    } else if (kind == LockKind.ELECTION && PollQuery.isRequested(exchange.query())) {
      exchange.refuseBody();
      ElectionPoll.serve(exchange, nameOf(exchange), reads, hub);
    } else {
      exchange.refuseBody();
      show(exchange, nameOf(exchange));
    }
  }

  /** Cancels a ticket, or releases the lock by force. */
  public void delete(Exchange exchange) {
    if (TicketRequests.hasTicket(exchange)) {
      exchange.record().variant("ticket");
      tickets.cancel(exchange, nameOf(exchange));
    } else {
      exchange.record().variant("force");
      force.serve(exchange, nameOf(exchange));
    }
  }

  public void acquire(Exchange exchange) {
    acquisition.serve(exchange, nameOf(exchange), exchange.parameter().pathWithoutVerb());
  }

  /** Acquires several locks together, or none of them. */
  public void acquireTogether(Exchange exchange) {
    acquisition.serveTogether(exchange);
  }

  public void release(Exchange exchange) {
    holders.release(exchange, nameOf(exchange));
  }

  public void renew(Exchange exchange) {
    holders.renew(exchange, nameOf(exchange));
  }

  public void proclaim(Exchange exchange) {
    holders.proclaim(exchange, nameOf(exchange));
  }

  public void transfer(Exchange exchange) {
    holders.transfer(exchange, nameOf(exchange));
  }

  private LockName nameOf(Exchange exchange) {
    return new LockName(kind, Keys.nameOf(exchange));
  }

  private void show(Exchange exchange, LockName name) {
    Query query = exchange.query();
    Consistency consistency = Consistency.of(query);
    boolean history = query.flag("history");
    TicketId from = history || kind == LockKind.ELECTION ? null : holdersFrom(query);
    query.finish();
    Need need = Need.onLock(Verb.READ, name);
    if (history) {
      reads.read(exchange, consistency, need, (x, view) -> LockStatus.showHistory(x, view, name));
    } else {
      boolean stale = consistency instanceof Consistency.Stale;
      reads.read(
          exchange, consistency, need, (x, view) -> LockStatus.show(x, view, stale, name, from));
    }
  }

  private static @Nullable TicketId holdersFrom(Query query) {
    String text = query.text("holders_from");
    TicketId from = text == null ? null : TicketId.parse(text);
    if (text != null && from == null) {
      throw Query.bad("holders_from", "must be the field holders_next of the previous page");
    }
    return from;
  }
}

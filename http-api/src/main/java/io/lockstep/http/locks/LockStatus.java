package io.lockstep.http.locks;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.KvView;
import io.lockstep.kv.Listings;
import io.lockstep.kv.command.HolderInfo;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.lock.Grant;
import io.lockstep.kv.lock.LockView;
import io.lockstep.kv.lock.PastGrant;
import io.lockstep.kv.lock.SemaphoreView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Responds to a GET of a lock, an election or a semaphore with its holders and its queue. */
final class LockStatus {
  /** A response lists at most this many holders and this many waiters. */
  static final int SHOWN_MAX = 1_000;

  private LockStatus() {}

  /**
   * Responds with the current state.
   *
   * @param stale whether the client accepts a state of any age
   * @param from the ticket at which the list of holders begins; null for the first holder
   */
  static void show(
      Exchange exchange, KvView view, boolean stale, LockName name, @Nullable TicketId from) {
    switch (name.kind()) {
      case LOCK -> showLock(exchange, view, stale, name, from);
      case ELECTION -> showElection(exchange, view, stale, name);
      case SEMAPHORE -> showSemaphore(exchange, view, stale, name, from);
    }
  }

  /** Responds with the most recently ended grants, in the order in which they ended. */
  static void showHistory(Exchange exchange, KvView view, LockName name) {
    LockView lock = view.lock(name, 0);
    JsonWriter json = exchange.json().begin().key("name", name.text()).name("history").beginArray();
    if (lock != null) {
      for (PastGrant past : lock.past()) {
        LockFields.write(json, past, view);
      }
    }
    json.endArray().field("revision", view.revision()).end();
    exchange.answer(200, view.revision(), json);
  }

  private static void showLock(
      Exchange exchange, KvView view, boolean stale, LockName name, @Nullable TicketId from) {
    LockView lock = view.lock(name, SHOWN_MAX);
    Listings listings = view.listings();
    HolderInfo holder = lock == null ? null : lock.holder();
    JsonWriter json = exchange.json().begin().key("name", name.text()).field("state", state(lock));
    if (lock != null && holder != null) {
      json.field("mode", LockFields.text(lock.mode()));
      if (lock.mode() == LockMode.EXCLUSIVE) {
        Grant grant = listings.grant(name, holder.lease());
        LockFields.write(json, listings, grant, lock.heldForMillis(), stale);
        LockFields.writeOtherLocks(
            json, name, listings.locksOf(grant.ticket()), exchange.access().reader(view));
      } else {
        json.field("expires_in_ms", holder.expiresInMillis())
            .field("holder_count", lock.holderCount());
        writeHolders(json, listings, listings.grants(name, from, SHOWN_MAX + 1), stale);
      }
    }
    if (lock != null && lock.opensInMillis() > 0) {
      json.field("opens_in_ms", lock.opensInMillis());
    }
    json.field("queue_length", lock == null ? 0 : lock.queueLength()).name("queue").beginArray();
    if (lock != null) {
      for (LockView.WaiterView waiter : lock.queue()) {
        LockFields.write(json, listings, waiter);
      }
    }
    json.endArray();
    writeRefusals(json, view, name).field("revision", view.revision()).end();
    exchange.answer(200, view.revision(), json);
  }

  /**
   * Returns the {@code state} field of a lock. A lock without a holder is {@code reserved} while
   * its first waiter is still waiting for other locks that it requested together with this one.
   */
  private static String state(@Nullable LockView lock) {
    if (lock != null && lock.holder() != null) {
      return "held";
    }
    if (lock != null && lock.opensInMillis() > 0) {
      return "lock-delay";
    }
    return lock == null || lock.queueLength() == 0 ? "free" : "reserved";
  }

  private static void showElection(Exchange exchange, KvView view, boolean stale, LockName name) {
    LockView election = view.lock(name, SHOWN_MAX);
    Listings listings = view.listings();
    HolderInfo winner = election == null ? null : election.holder();
    if (election == null || winner == null) {
      exchange.problem(
          Problem.of(
              ProblemCode.ELECTION_VACANT,
              "the election has no winner at the moment: wait, or campaign yourself"));
      return;
    }
    JsonWriter json = exchange.json().begin().key("name", name.text()).field("state", "elected");
    json.content(election.value());
    Grant grant = listings.grant(name, winner.lease());
    LockFields.write(json, listings, grant, election.heldForMillis(), stale)
        .field("queue_length", election.queueLength())
        .name("candidates")
        .beginArray();
    for (LockView.WaiterView candidate : election.queue()) {
      LockFields.writeCandidate(json, listings, candidate);
    }
    json.endArray();
    writeRefusals(json, view, name).field("revision", view.revision()).end();
    exchange.answer(200, view.revision(), json);
  }

  private static void showSemaphore(
      Exchange exchange, KvView view, boolean stale, LockName name, @Nullable TicketId from) {
    SemaphoreView semaphore = view.semaphore(name.text(), SHOWN_MAX);
    Listings listings = view.listings();
    JsonWriter json = exchange.json().begin().key("name", name.text());
    if (semaphore == null || semaphore.limit() == 0) {
      json.field("state", "free").field("permits_held", 0);
    } else {
      json.field("state", semaphore.permitsHeld() == 0 ? "free" : "held")
          .field("limit", semaphore.limit())
          .field("permits_held", semaphore.permitsHeld())
          .field("permits_free", semaphore.limit() - semaphore.permitsHeld());
    }
    json.field("holder_count", semaphore == null ? 0 : semaphore.holderCount());
    writeHolders(
        json,
        listings,
        semaphore == null ? List.of() : listings.grants(name, from, SHOWN_MAX + 1),
        stale);
    json.field("queue_length", semaphore == null ? 0 : semaphore.queueLength())
        .name("queue")
        .beginArray();
    if (semaphore != null) {
      for (SemaphoreView.PermitWaiter waiter : semaphore.queue()) {
        LockFields.writePermitsWaiter(json, listings, waiter);
      }
    }
    json.endArray();
    writeRefusals(json, view, name).field("revision", view.revision()).end();
    exchange.answer(200, view.revision(), json);
  }

  /** Writes one page of holders. A grant beyond {@link #SHOWN_MAX} begins the next page. */
  private static void writeHolders(
      JsonWriter json, Listings listings, List<Grant> grants, boolean stale) {
    json.name("holders").beginArray();
    for (Grant grant : grants.subList(0, Math.min(SHOWN_MAX, grants.size()))) {
      json.begin();
      if (grant.request().permits().count() > 0) {
        json.field("permits", grant.request().permits().count());
      }
      LockFields.write(json, listings, grant, listings.heldMillis(grant), stale).end();
    }
    json.endArray();
    if (grants.size() > SHOWN_MAX) {
      json.field("holders_next", grants.getLast().ticket().toString());
    }
  }

  private static JsonWriter writeRefusals(JsonWriter json, KvView view, LockName name) {
    long count = view.contention().refusalsOf(name);
    return count == 0 ? json : json.field("refused", count);
  }
}

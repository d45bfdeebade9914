package io.lockstep.sim;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockKind;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.RenewalResult;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.Event.ElectionChange;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the holders of locks, elections and permits, by the events of the log and the requests of
 * the clients. It checks that
 *
 * <ul>
 *   <li>tokens increase for each name, and a lock with an exclusive holder has no other holder;
 *   <li>the permits that are held never exceed those of the semaphore;
 *   <li>a grant goes to a lease that has not ended, and never to a waiter whose wait or ticket has
 *       expired;
 *   <li>an election has the value of the winning campaign, and later the proclaimed value.
 * </ul>
 */
final class HolderWitness {
  static final String NO_DISCONNECTED_WAITER = "no disconnected waiter gets a lock";

  private final Map<LeaseId, Long> deadlines;
  private final Check check;
  private final LongSupplier now;
  private final ToLongFunction<LeaseId> timeToLive;
  private final Map<LockName, Map<LeaseId, Held>> holders = new TreeMap<>();
  private final Map<LockName, Long> tokens = new TreeMap<>();
  private final Map<LockName, Integer> limits = new TreeMap<>();
  private final Map<Long, LockAcquire> requests = new TreeMap<>();
  private final Set<Long> expiredWaits = new TreeSet<>();
  private final Map<TicketId, Long> ticketDeadlines = new TreeMap<>();
  private final Map<LockName, Map<LeaseId, TicketId>> tickets = new TreeMap<>();
  private final Map<String, Map<LeaseId, Long>> forcedAt = new TreeMap<>();
  private final TurnWitness turns;

  private record Held(long token, LockMode mode, long permits) {}

  /** Receives the result of each check. */
  @FunctionalInterface
  interface Check {
    void holds(boolean condition, String property, String detail);
  }

  /**
   * Creates a witness without any holders.
   *
   * @param deadlines the deadlines of all live leases, in cluster time; this witness adds those of
   *     leases that belong to a grant
   * @param timeToLive returns the time to live of a lease that belongs to a grant
   * @param now returns the true time
   */
  HolderWitness(
      Map<LeaseId, Long> deadlines,
      ToLongFunction<LeaseId> timeToLive,
      LongSupplier now,
      Check check) {
    this.deadlines = deadlines;
    this.timeToLive = timeToLive;
    this.now = now;
    this.check = check;
    turns = new TurnWitness(check);
  }

  /** Returns the witness for the order of the grants. */
  TurnWitness turns() {
    return turns;
  }

  /** Returns the name that clients and their histories use for a lock, election or semaphore. */
  static String text(LockName name) {
    String text = name.text().utf8();
    return switch (name.kind()) {
      case LOCK -> text;
      case ELECTION -> "election " + text;
      case SEMAPHORE -> "semaphore " + text;
    };
  }

  /** A client sends this request. Its grant must match the request. */
  void requested(LockAcquire acquire) {
    requests.put(acquire.nonce(), acquire);
    turns.requested(acquire);
    if (acquire.name().kind() == LockKind.SEMAPHORE) {
      limits.put(acquire.name(), acquire.request().permits().limit());
    }
  }

  /** The wait of this request has expired, so it must no longer be granted. */
  void waitPassed(long nonce) {
    expiredWaits.add(nonce);
  }

  /** Whether the lock has a holder with this token. */
  boolean isHeldUnder(Bytes lock, long token) {
    return holders.getOrDefault(LockName.lock(lock), Map.of()).values().stream()
        .anyMatch(held -> held.token() == token);
  }

  /** Returns the true time of the forced release; null if there was none. */
  @Nullable Long forcedAt(String name, LeaseId lease) {
    return forcedAt.getOrDefault(name, Map.of()).get(lease);
  }

  /**
   * Records the result of an entry. Requesting or polling a ticket extends its deadline by the time
   * that the client asked for.
   */
  void applied(@Nullable Command command, Result result, long stamp) {
    if (command instanceof LockAcquire acquire && result instanceof Result.LockQueued queued) {
      LockAcquire request = requests.get(acquire.nonce());
      if (request != null && request.queueTtlMillis() > 0) {
        ticketDeadlines.merge(queued.ticket(), stamp + request.ticketWaitMillis(), Math::max);
        LeaseId lease = queued.lease();
        if (lease != null) {
          tickets.computeIfAbsent(request.name(), n -> new TreeMap<>()).put(lease, queued.ticket());
        }
      }
    } else if (command instanceof Command.Renew(List<Renewal> renewals, var guards)
        && result instanceof Result.Renewed(List<RenewalResult> results)) {
      for (int i = 0; i < results.size(); i++) {
        if (renewals.get(i) instanceof Renewal.OfTicket poll
            && results.get(i) instanceof RenewalResult.Polled) {
          polled(poll.ticket(), stamp);
        }
      }
    }
  }

  private void polled(TicketId ticket, long stamp) {
    LockAcquire request = requests.get(ticket.nonce());
    if (request != null) {
      ticketDeadlines.computeIfPresent(
          ticket, (t, until) -> Math.max(until, stamp + request.queueTtlMillis()));
    }
  }

  void lock(Event.OfLock event, long stamp) {
    turns.lock(event, stamp);
    LockName name = LockName.lock(event.name());
    switch (event.change()) {
      case ACQUIRED ->
          granted(name, event.lease(), new Held(event.token(), event.mode(), 0), stamp, event);
      case RELEASED, EXPIRED -> ended(name, event.lease(), event.token(), event);
      case FORCED -> forced(name, event.lease(), event.token(), event);
      case QUEUE -> {}
    }
  }

  void semaphore(Event.OfSemaphore event, long stamp) {
    LockName name = LockName.semaphore(event.name());
    switch (event.change()) {
      case ACQUIRED ->
          granted(
              name,
              event.lease(),
              new Held(event.token(), LockMode.SHARED, event.permits()),
              stamp,
              event);
      case RELEASED, EXPIRED -> ended(name, event.lease(), event.token(), event);
      case FORCED -> forced(name, event.lease(), event.token(), event);
      case QUEUE -> {}
    }
    long held = permits(name);
    int limit = limits.getOrDefault(name, Integer.MAX_VALUE);
    check.holds(held <= limit, "never more permits than there are", held + ": " + event);
    check.holds(event.permitsHeld() == held, "permits are counted", held + ": " + event);
  }

  private long permits(LockName name) {
    return holders.getOrDefault(name, Map.of()).values().stream().mapToLong(Held::permits).sum();
  }

  void election(Event.OfElection event, @Nullable Command command, long stamp) {
    LockName name = LockName.election(event.name());
    LeaseId lease = event.lease();
    if (event.change() == ElectionChange.ELECTED && lease != null) {
      Held held = new Held(event.token(), LockMode.EXCLUSIVE, 0);
      granted(name, lease, held, stamp, event);
      LockAcquire campaign = requests.get(lease.nonce());
      check.holds(
          campaign == null || campaign.request().value().equals(event.value()),
          "an elected value is the one campaigned with",
          event + " after " + campaign);
    } else if (event.change() == ElectionChange.VACANT) {
      if (command instanceof Command.LockForce) {
        // The forced release of a lock ended the lease, and with it this election.
        forced(name, lease, event.token(), event);
      } else {
        ended(name, lease, event.token(), event);
      }
    } else if (event.change() == ElectionChange.VALUE) {
      check.holds(
          command instanceof Command.Proclaim proclaim && proclaim.value().equals(event.value()),
          "an election has the proclaimed value",
          event + " by " + command);
    }
  }

  private void granted(
      LockName name, @Nullable LeaseId lease, Held grant, long stamp, Event event) {
    if (lease == null) {
      check.holds(false, "a grant belongs to a running lease", event.toString());
      return;
    }
    Map<LeaseId, Held> present = holders.computeIfAbsent(name, n -> new TreeMap<>());
    boolean exclusive = grant.mode() == LockMode.EXCLUSIVE;
    Long last = tokens.put(name, grant.token());
    boolean sameToken =
        !exclusive && present.values().stream().anyMatch(held -> held.token() == grant.token());
    check.holds(
        last == null || last < grant.token() || sameToken && last == grant.token(),
        "tokens rise",
        event + " after " + last);
    check.holds(
        present.isEmpty() || !exclusive, "a lock has one holder", event + " while " + present);
    check.holds(
        present.values().stream().allMatch(held -> held.mode() == LockMode.SHARED),
        "nobody holds a lock beside one who holds it alone",
        event + " while " + present);
    present.put(lease, grant);
    deadlines.computeIfAbsent(lease, id -> stamp + timeToLive.applyAsLong(id));
    check.holds(
        !expiredWaits.contains(lease.nonce()), NO_DISCONNECTED_WAITER, event + " after its wait");
    check.holds(
        deadlines.get(lease) >= stamp, "a grant belongs to a running lease", event.toString());
    TicketId ticket = ticket(name, lease);
    Long until = ticketDeadlines.remove(ticket);
    check.holds(
        until == null || until >= stamp, NO_DISCONNECTED_WAITER, event + " dropped at " + until);
  }

  /** Returns the ticket with which this lease waited. */
  private TicketId ticket(LockName name, LeaseId lease) {
    TicketId own = new TicketId(lease.index(), lease.nonce());
    return tickets.getOrDefault(name, Map.of()).getOrDefault(lease, own);
  }

  private void forced(LockName name, @Nullable LeaseId lease, long token, Event event) {
    if (lease != null) {
      forcedAt
          .computeIfAbsent(text(name), n -> new TreeMap<>())
          .putIfAbsent(lease, now.getAsLong());
    }
    ended(name, lease, token, event);
  }

  private void ended(LockName name, @Nullable LeaseId lease, long token, Event event) {
    Map<LeaseId, Held> present = holders.getOrDefault(name, new TreeMap<>());
    Held held = lease == null ? null : present.remove(lease);
    check.holds(
        held != null && held.token() == token, "who loses a lock has held it", event.toString());
  }
}

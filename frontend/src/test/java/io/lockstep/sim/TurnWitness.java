package io.lockstep.sim;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockKind;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.lock.LockTable;
import io.lockstep.kv.lock.Waiter;
import io.lockstep.kv.lock.WaiterStatus;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.Event.LockChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks the order of grants, by the events, the queues and the requests of the clients:
 *
 * <ul>
 *   <li>locks that are requested together are granted at one revision under one token, all of them
 *       or none, and end together;
 *   <li>no client is granted a lock before a connected client that has waited for it longer;
 *   <li>the first of all waiters gets its locks as soon as they are free, so that no waiters block
 *       each other and none waits forever;
 *   <li>a waiter is granted nothing before its node has confirmed that its client is connected;
 *   <li>a lock is not granted in the lock delay after its holder's lease expired, unless it is
 *       released by force.
 * </ul>
 */
final class TurnWitness {
  private final HolderWitness.Check check;
  private final Map<Long, LockAcquire> requests = new TreeMap<>();
  private final Map<LockName, Long> delayedUntil = new TreeMap<>();

  /** The locks that the present entry has granted and ended, by lease. */
  private final Map<LeaseId, List<Event.OfLock>> granted = new TreeMap<>();

  private final Map<LeaseId, Set<LockName>> ended = new TreeMap<>();

  /** The command of the present entry; null if it has none. */
  private @Nullable Command command;

  /** The lock that the present entry releases by force; null if there is none. */
  private @Nullable LockName forced;

  TurnWitness(HolderWitness.Check check) {
    this.check = check;
  }

  /** A client sends this request. Its grant must match the request. */
  void requested(LockAcquire acquire) {
    if (acquire.name().kind() == LockKind.LOCK) {
      requests.put(acquire.nonce(), acquire);
    }
  }

  /**
   * Begins an entry with this result. Its events are reported next, starting with those of leases
   * that expired before the entry.
   */
  void beginEntry(@Nullable Command applied, Result result) {
    command = applied;
    forced =
        command instanceof Command.LockForce force && result instanceof Result.LockForced
            ? force.name()
            : null;
  }

  void lock(Event.OfLock event, long stamp) {
    LeaseId lease = event.lease();
    if (lease == null) {
      return;
    }
    LockName name = LockName.lock(event.name());
    LockAcquire request = requests.get(lease.nonce());
    switch (event.change()) {
      case ACQUIRED -> {
        check.holds(
            request == null
                || !request.confirmable()
                || !request.names().contains(name)
                || isConfirmed(lease.nonce()),
            HolderWitness.NO_DISCONNECTED_WAITER,
            event + " by " + command);
        Long until = delayedUntil.remove(name);
        check.holds(
            until == null || stamp > until || name.equals(forced),
            "nobody is granted a lock in its delay",
            event + " at " + stamp + ", closed until " + until);
        granted.computeIfAbsent(lease, none -> new ArrayList<>()).add(event);
      }
      case RELEASED, EXPIRED, FORCED -> {
        if (request != null
            && event.change() == LockChange.EXPIRED
            && request.request().delayMillis() > 0) {
          delayedUntil.merge(name, stamp + request.request().delayMillis(), Math::max);
        }
        ended.computeIfAbsent(lease, none -> new TreeSet<>()).add(name);
      }
      case QUEUE -> {}
    }
  }

  /** Whether the present entry shows that the client of this request is connected. */
  private boolean isConfirmed(long nonce) {
    return command instanceof LockAcquire acquire && acquire.nonce() == nonce
        || command instanceof Command.ConfirmWaiter confirmation
            && confirmation.connected()
            && confirmation.ticket().nonce() == nonce;
  }

  /** Ends an entry after all its events. {@code locks} is the lock table after the entry. */
  void endEntry(LockTable locks, long stamp) {
    if (forced != null) {
      delayedUntil.remove(forced);
      forced = null;
    }
    granted.forEach((lease, events) -> checkGranted(locks, lease, events));
    ended.forEach(this::checkEnded);
    granted.clear();
    ended.clear();
    checkOldestWaiter(locks, stamp);
  }

  private void checkGranted(LockTable locks, LeaseId lease, List<Event.OfLock> events) {
    LockAcquire request = requests.get(lease.nonce());
    if (request == null || !request.names().contains(LockName.lock(events.getFirst().name()))) {
      return;
    }
    Set<LockName> names = new TreeSet<>();
    events.forEach(event -> names.add(LockName.lock(event.name())));
    Event.OfLock first = events.getFirst();
    check.holds(
        names.containsAll(request.names())
            && events.stream()
                .allMatch(event ->
                    event.revision() == first.revision() && event.token() == first.token()),
        "the locks of one request are granted together",
        request.names() + ": " + events);
    TicketId ticket = new TicketId(lease.index(), lease.nonce());
    for (LockName name : request.names()) {
      Lock lock = locks.get(name);
      Waiter next = lock == null ? null : firstConnected(lock);
      check.holds(
          next == null
              || next.ticket().compareTo(ticket) > 0
              || request.request().mode() == LockMode.SHARED && isConfirmingToShare(next),
          "no request overtakes a waiter",
          first + " past " + next);
    }
  }

  /**
   * Shared waiters are confirmed concurrently, and get the lock in the order that their
   * confirmations arrive.
   */
  private static boolean isConfirmingToShare(Waiter waiter) {
    return waiter.request().mode() == LockMode.SHARED
        && waiter.status() instanceof WaiterStatus.Confirming;
  }

  private static @Nullable Waiter firstConnected(Lock lock) {
    return lock.queue().connected().firstValue();
  }

  private void checkEnded(LeaseId lease, Set<LockName> names) {
    LockAcquire request = requests.get(lease.nonce());
    boolean lostOne = request != null && request.names().stream().anyMatch(names::contains);
    check.holds(
        !lostOne || request != null && names.containsAll(request.names()),
        "what is granted together ends together",
        request + " lost " + names);
  }

  /**
   * The first of all connected waiters must be granted its locks, unless one of them is held or in
   * its lock delay.
   */
  private void checkOldestWaiter(LockTable locks, long stamp) {
    Waiter oldest = null;
    List<Lock> waitedFor = new ArrayList<>();
    for (var entry : locks) {
      Lock lock = entry.value();
      if (lock.name().kind() == LockKind.LOCK && !lock.queue().noneConnected()) {
        waitedFor.add(lock);
        Waiter first = firstConnected(lock);
        if (first != null && (oldest == null || first.ticket().compareTo(oldest.ticket()) < 0)) {
          oldest = first;
        }
      }
    }
    if (oldest == null) {
      return;
    }
    TicketId ticket = oldest.ticket();
    boolean blocked =
        waitedFor.stream()
            .filter(lock -> lock.queue().get(ticket) != null)
            .anyMatch(lock -> !lock.grants().isEmpty() || isDelayed(lock.name(), stamp));
    boolean confirming = oldest.status() instanceof WaiterStatus.Confirming;
    check.holds(
        blocked || confirming,
        "the first waiter gets its locks when all are free",
        oldest + " at " + stamp);
  }

  private boolean isDelayed(LockName name, long stamp) {
    Long until = delayedUntil.get(name);
    return until != null && stamp <= until;
  }
}

package io.lockstep.kv.model;

import io.lockstep.kv.command.Command.CancelWait;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.TicketNotFound;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.WaitCancelled;
import io.lockstep.kv.command.Server;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.model.ModelLocks.Grant;
import io.lockstep.kv.model.ModelLocks.Lock;
import io.lockstep.kv.model.ModelLocks.Waiter;
import io.lockstep.kv.model.ModelLocks.WaitingRequest;
import io.lockstep.kv.watch.Event.LockChange;
import io.lockstep.kv.watch.LockTimes;
import io.lockstep.kv.watch.LockTimes.Outcome;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Contract (Locks): the waiters in the queues of locks, and how they leave. */
public final class ModelWaiters {
  private final TreeMap<Server, Long> lastAliveMillis = new TreeMap<>();
  private final KvModel model;

  ModelWaiters(KvModel model) {
    this.model = model;
  }

  void enqueue(Lock lock, Waiter waiter) {
    lock.queue.add(waiter);
    lock.queue.sort(
        Comparator.comparingInt((Waiter queued) -> -queued.acquire.request().priority())
            .thenComparing(queued -> queued.ticket));
    markAlive(waiter.acquire.server());
    model.history.lock(LockChange.QUEUE, lock, lock.latest());
  }

  void addRequest(LockAcquire acquire, Waiter waiter) {
    long millis = Math.max(acquire.request().waitMillis(), acquire.queueTtlMillis());
    if (millis > 0) {
      removeRequests(waiter, request -> false);
      waiter.requests.add(new WaitingRequest(acquire, model.now));
      if (waiter.requests.size() > 16) {
        waiter.requests.remove(
            waiter.requests.stream()
                .min(Comparator.comparingLong(request -> request.endMillis))
                .orElseThrow());
      }
      waiter.delay = Math.max(waiter.delay, acquire.request().delayMillis());
      if (waiter.isDisconnected() || !acquire.confirmable()) {
        waiter.status = ModelConfirmations.Status.CONNECTED;
      }
      markAlive(acquire.server());
    }
  }

  /** Removes requests that match {@code ended} or have timed out. Returns true if none is left. */
  private boolean removeRequests(Waiter waiter, Predicate<WaitingRequest> ended) {
    waiter.requests.removeIf(request -> ended.test(request) || request.endMillis < model.now);
    return waiter.requests.isEmpty();
  }

  /** Whether the request that created the ticket still waits for an answer. */
  static boolean creatorWaits(Waiter waiter) {
    return waiter.acquire.queueTtlMillis() == 0
        && waiter.requests.stream()
            .anyMatch(request -> request.acquire.nonce() == waiter.ticket.nonce());
  }

  Result cancel(CancelWait command) {
    TicketId ticket = command.ticket();
    Result state = model.locks.results.ticket(ticket, model.index - 1);
    if (state instanceof Failure) {
      return state;
    }
    List<LockName> names = model.locks.results.names(ticket);
    if (!names.contains(command.name())) {
      return new TicketNotFound(ticket);
    }
    Waiter waiter = find(model.locks.byName.get(names.getFirst()), ticket);
    Predicate<WaitingRequest> cancelled =
        request -> command.request() == null || request.acquire.nonce() == command.request();
    if (waiter != null) {
      boolean creatorWaited = creatorWaits(waiter);
      boolean ended = removeRequests(waiter, cancelled);
      if (ended) {
        removeFromAllQueues(waiter);
      }
      if (creatorWaited && !creatorWaits(waiter)) {
        model.answers.storeOutcome(waiter.ticket, model.locks.failureOfEndedWait(waiter.acquire));
      }
      return ended ? new WaitCancelled(false) : model.locks.results.ticket(ticket);
    }
    if (command.keepGrant()) {
      return state;
    }
    Grant grant =
        model.locks.byName.get(command.name()).find(candidate -> candidate.ticket().equals(ticket));
    if (!grant.waiter().requests.stream().allMatch(cancelled)) {
      grant.waiter().requests.removeIf(cancelled);
      return state;
    }
    model.locks.releaseGrant(grant);
    return new WaitCancelled(true);
  }

  /**
   * Contract (Locks): a ticket with {@code keep} ends when it is not polled.
   *
   * @param freed receives the locks that must be granted again
   */
  Result poll(LockName name, TicketId ticket, Set<LockName> freed) {
    Result state = model.locks.results.ticket(ticket, model.index - 1);
    if (state instanceof Failure) {
      return state;
    }
    if (!model.locks.results.names(ticket).contains(name)) {
      return new TicketNotFound(ticket);
    }
    Waiter waiter = find(model.locks.byName.get(name), ticket);
    if (waiter != null) {
      for (WaitingRequest request : waiter.requests) {
        if (request.acquire.queueTtlMillis() > 0) {
          request.endMillis =
              Math.max(request.endMillis, model.now + request.acquire.queueTtlMillis());
        }
      }
      freed.addAll(model.confirmations.confirmByPoll(waiter));
    }
    return model.locks.results.ticket(ticket);
  }

  private void removeFromAllQueues(Waiter waiter) {
    List<LockName> names = waiter.acquire.names();
    names.forEach(name -> removeFromQueue(model.locks.byName.get(name), waiter));
    names.forEach(name -> model.locks.grantNext(model.locks.byName.get(name)));
  }

  void removeFromQueue(Lock lock, Waiter waiter) {
    lock.queue.remove(waiter);
    lock.nextWaiter = lock.nextWaiter == waiter ? null : lock.nextWaiter;
    lock.idleSince = model.now;
    model.history.lock(
        LockChange.QUEUE,
        lock,
        lock.latest(),
        "",
        new LockTimes(
            Outcome.GAVE_UP, model.now - waiter.since, 0, waiter.acquire.request().owner()));
  }

  /** Contract (Locks): a waiter leaves the queue when its wait has ended. */
  void endWaits() {
    while (true) {
      Waiter first =
          allWaiters().stream()
              .min(
                  Comparator.comparingLong(Waiter::deadline).thenComparing(waiter -> waiter.ticket))
              .orElse(null);
      if (first == null || model.now <= first.deadline()) {
        return;
      }
      boolean creatorWaited = creatorWaits(first);
      removeFromAllQueues(first);
      if (creatorWaited) {
        model.answers.storeOutcome(first.ticket, model.locks.failureOfEndedWait(first.acquire));
      }
      model.history.close();
    }
  }

  /** Contract (Locks): the waiters of a silent node leave the queue. */
  void removeWaitersAtSilentNodes() {
    for (Server server : waitingServers()) {
      if (model.now > lastAliveMillis.get(server) + model.limits.serverSilenceMillis()) {
        removeWaitersAt(server);
        model.history.close();
      }
    }
  }

  /** Removes the waiters of a node that has stopped. */
  void removeWaitersAt(Server server) {
    List<Waiter> ending =
        allWaiters().stream()
            .distinct()
            .filter(waiter ->
                waiter.requests.stream().anyMatch(request -> server.equals(request.server())))
            .filter(waiter -> removeRequests(waiter, request -> server.equals(request.server())))
            .sorted(Comparator.comparing(waiter -> waiter.ticket))
            .toList();
    for (Waiter waiter : ending) {
      waiter.acquire.names().forEach(name -> removeFromQueue(model.locks.byName.get(name), waiter));
    }
    ending.stream()
        .flatMap(waiter -> waiter.acquire.names().stream())
        .distinct()
        .sorted()
        .forEach(name -> model.locks.grantNext(model.locks.byName.get(name)));
  }

  /** Whether a request still waits, at a node that is not silent. */
  boolean isWaiting(Waiter waiter) {
    long silence = model.limits.serverSilenceMillis();
    return waiter.requests.stream()
        .filter(request -> model.now <= request.endMillis)
        .anyMatch(request ->
            request.server() == null
                || model.now <= lastAliveMillis.get(request.server()) + silence);
  }

  void markAlive(Server server) {
    lastAliveMillis.put(server, model.now);
  }

  /** Whether a node has reported after {@code since}. */
  boolean isAliveSince(Server server, long since) {
    return lastAliveMillis.getOrDefault(server, -1L) > since;
  }

  /** The nodes that must keep reporting, or their waiting requests end. */
  private Set<Server> waitingServers() {
    Set<Server> waiting = new TreeSet<>();
    for (Waiter waiter : allWaiters()) {
      waiter.requests.stream()
          .map(WaitingRequest::server)
          .filter(Objects::nonNull)
          .forEach(waiting::add);
    }
    return waiting;
  }

  public List<LockName> locksAwaitedBy(LeaseId lease) {
    return model.locks.byName.values().stream()
        .filter(lock -> ofLease(lock, lease) != null)
        .map(lock -> lock.name)
        .toList();
  }

  @Nullable Waiter ofLease(Lock lock, LeaseId lease) {
    return lock.queue.stream()
        .filter(waiter -> lease.equals(waiter.lease()))
        .findFirst()
        .orElse(null);
  }

  static @Nullable Waiter find(Lock lock, TicketId ticket) {
    return lock.queue.stream()
        .filter(waiter -> waiter.ticket.equals(ticket))
        .findFirst()
        .orElse(null);
  }

  /** Whether granting this ticket will create a lease, whose id is derived from the ticket. */
  boolean willCreateLease(TicketId ticket) {
    return allWaiters().stream()
        .anyMatch(waiter -> waiter.ticket.equals(ticket) && waiter.lease() == null);
  }

  public List<Waiter> allWaiters() {
    return model.locks.byName.values().stream().flatMap(lock -> lock.queue.stream()).toList();
  }

  long firstDue() {
    long waits = allWaiters().stream().mapToLong(Waiter::deadline).min().orElse(Long.MAX_VALUE);
    long silence =
        waitingServers().stream()
            .mapToLong(server -> lastAliveMillis.get(server) + model.limits.serverSilenceMillis())
            .min()
            .orElse(Long.MAX_VALUE);
    return Math.min(Math.min(waits, model.confirmations.firstDue()), silence);
  }
}

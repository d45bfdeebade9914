package io.lockstep.kv.model;

import io.lockstep.kv.command.Command.ConfirmWaiter;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.TicketNotFound;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Server;
import io.lockstep.kv.model.ModelLocks.Lock;
import io.lockstep.kv.model.ModelLocks.Waiter;
import io.lockstep.kv.model.ModelLocks.WaitingRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Contract (Locks): the next waiter is granted a lock only after its node has confirmed that the
 * client is connected.
 */
final class ModelConfirmations {
  /** What is known about the client of a waiter. */
  enum Status {
    CONNECTED,
    CONFIRMING,
    DISCONNECTED
  }

  private static final int CONFIRMING_MAX = 64;

  private final KvModel model;

  /** The waiter that the current command confirms. */
  private @Nullable Waiter confirmedWaiter;

  ModelConfirmations(KvModel model) {
    this.model = model;
  }

  /**
   * Requests a confirmation for the waiters in {@code next} that need one. Returns the waiters that
   * get the lock now.
   */
  List<Waiter> requestConfirmations(List<Waiter> next) {
    List<Waiter> granted = new ArrayList<>();
    int confirming = 0;
    for (Waiter waiter : next) {
      if (waiter == confirmedWaiter || !mustConfirm(waiter)) {
        granted.add(waiter);
        continue;
      }
      confirming++;
      if (waiter.status != Status.CONFIRMING) {
        waiter.status = Status.CONFIRMING;
        waiter.confirmingIndex = model.index;
        waiter.confirmingMillis = model.now;
      }
      if (confirming == CONFIRMING_MAX) {
        break;
      }
    }
    return granted;
  }

  /** Whether all requests that still wait can be confirmed by their nodes. */
  private boolean mustConfirm(Waiter waiter) {
    return waiter.requests.stream()
        .allMatch(request -> request.acquire.confirmable() || request.endMillis < model.now);
  }

  Result confirm(ConfirmWaiter command) {
    Result state = model.locks.results.ticket(command.ticket(), model.index - 1);
    if (state instanceof Failure) {
      return state;
    }
    if (!model.locks.results.names(command.ticket()).contains(command.name())) {
      return new TicketNotFound(command.ticket());
    }
    model.waiters.markAlive(command.server());
    Lock lock = model.locks.byName.get(command.name());
    Waiter waiter = ModelWaiters.find(lock, command.ticket());
    if (waiter != null && command.connected()) {
      waiter.status = Status.CONNECTED;
      confirmedWaiter = waiter;
      model.locks.grantNext(lock);
      confirmedWaiter = null;
    } else if (waiter != null
        && mustConfirm(waiter)
        && (waiter.requests.size() == 1
            || waiter.requests.stream().allMatch(request -> waitsAt(request, command.server())))) {
      disconnect(Set.of(waiter));
    }
    return model.locks.results.ticket(command.ticket());
  }

  /**
   * Treats a poll as proof that the client is connected. Returns the locks that may now be granted.
   */
  List<LockName> confirmByPoll(Waiter waiter) {
    if (waiter.status == Status.CONNECTED || mustConfirm(waiter)) {
      return List.of();
    }
    waiter.status = Status.CONNECTED;
    return waiter.acquire.names();
  }

  private void disconnect(Set<Waiter> silent) {
    silent.forEach(waiter -> waiter.status = Status.DISCONNECTED);
    silent.stream()
        .flatMap(waiter -> waiter.acquire.names().stream())
        .distinct()
        .sorted()
        .forEach(name -> model.locks.grantNext(model.locks.byName.get(name)));
  }

  /**
   * Disconnects each waiter that was not confirmed within a second. If its node has not reported in
   * that time, also disconnects the node's other waiters for the same locks.
   */
  void endTimeouts() {
    Waiter first = firstConfirming();
    while (first != null && model.now > first.confirmingMillis + 1_000) {
      Set<Waiter> silent = new LinkedHashSet<>(List.of(first));
      Server server = first.requests.getLast().acquire.server();
      if (!model.waiters.isAliveSince(server, first.confirmingMillis)) {
        for (LockName name : first.acquire.names()) {
          model.locks.byName.get(name).queue.stream()
              .filter(
                  waiter -> waiter.requests.stream().allMatch(request -> waitsAt(request, server)))
              .forEach(silent::add);
        }
      }
      disconnect(silent);
      model.history.close();
      first = firstConfirming();
    }
  }

  private static boolean waitsAt(WaitingRequest request, Server server) {
    return request.acquire.confirmable() && request.acquire.server().equals(server);
  }

  private @Nullable Waiter firstConfirming() {
    return model.waiters.allWaiters().stream()
        .filter(waiter -> waiter.status == Status.CONFIRMING)
        .min(
            Comparator.comparingLong((Waiter waiter) -> waiter.confirmingIndex)
                .thenComparing(waiter -> waiter.ticket))
        .orElse(null);
  }

  long firstDue() {
    Waiter first = firstConfirming();
    return first == null ? Long.MAX_VALUE : first.confirmingMillis + 1_000;
  }
}

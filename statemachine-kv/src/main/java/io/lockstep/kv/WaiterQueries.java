package io.lockstep.kv;

import io.lockstep.kv.apply.LockResults;
import io.lockstep.kv.apply.SafetyRules;
import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Cycle;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Server;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.lock.DeadlockSearch;
import io.lockstep.kv.lock.Grant;
import io.lockstep.kv.lock.IntentTable;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.lock.Waiter;
import io.lockstep.kv.lock.WaiterStatus;
import io.lockstep.kv.quota.TicketOwners;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Finds the waiters that a node must confirm or remove, in one {@link KvView}. Immutable. */
public final class WaiterQueries {
  private static final SafetyRules RULES = new SafetyRules();

  private final State state;
  private final long latestMillis;

  WaiterQueries(State state, long latestMillis) {
    this.state = state;
    this.latestMillis = latestMillis;
  }

  /**
   * Returns the lock that blocks {@code acquire}, or null if the request can be granted now. If
   * several of its locks are not free, the result describes the lock that is expected to be free
   * last.
   */
  public Failure.@Nullable LastBusyLock blockingHolder(LockAcquire acquire) {
    return LockResults.of(state, latestMillis)
        .blockingHolder(RULES, acquire.names(), acquire.request());
  }

  /**
   * Finds the waiters that became {@link WaiterStatus.Confirming} or {@link
   * WaiterStatus.Disconnected} after log entry {@code index} and still have that status. Passes the
   * {@link Waiter#futureLease} of each to {@code leases}.
   */
  public void unconfirmedSince(long index, Consumer<LeaseId> leases) {
    state.tickets().unconfirmedSince(index, waiter -> leases.accept(waiter.futureLease()));
  }

  /**
   * Whether this ticket belongs to a waiter that is being confirmed or is disconnected. Its node
   * must confirm that the client is connected before the waiter can get its locks.
   */
  public boolean needsConfirmation(TicketId ticket) {
    LockName name = state.tickets().lockOf(ticket);
    Waiter waiter = name == null ? null : state.locks().require(name).queue().get(ticket);
    return waiter != null && !(waiter.status() instanceof WaiterStatus.Connected);
  }

  /**
   * Returns the waiter to confirm together with a release: the next in the queue, whose node must
   * confirm that its client is still connected.
   *
   * <p>Returns null if the release does not free the lock, or if the next waiter needs no
   * confirmation or waits for several locks.
   */
  public @Nullable Waiter nextWaiter(LockName name, GrantReference reference) {
    Lock lock = state.locks().get(name);
    if (lock == null || lock.grants().size() != 1) {
      return null;
    }
    Grant grant = lock.grants().latest();
    if (grant == null || !grant.matches(reference)) {
      return null;
    }
    TicketId reserved = lock.nextWaiter();
    Waiter next =
        reserved == null ? lock.queue().connected().firstValue() : lock.queue().get(reserved);
    if (next == null || !next.mustConfirm(latestMillis)) {
      return null;
    }
    return state.tickets().locksOf(next.ticket()).size() == 1 ? next : null;
  }

  /** Whether this lock, election or semaphore has a waiter. */
  public boolean hasWaiters(LockName name) {
    Lock lock = state.locks().get(name);
    return lock != null && !lock.queue().isEmpty();
  }

  /**
   * The nodes whose clients wait for locks, sorted. Ignores requests with {@code keepWaiting},
   * because they do not end when their node stops.
   */
  public List<Server> waitingServers() {
    return state.tickets().servers();
  }

  public IntentTable intents() {
    return state.intents();
  }

  /** Begins a search for the deadlocks of this state. */
  public DeadlockSearch deadlocks() {
    return new DeadlockSearch(
        state.locks(),
        state.tickets(),
        state.intents(),
        ticket -> {
          TicketOwners.Owner owner = state.access().tickets().owners().get(ticket);
          return owner == null ? "" : owner.user();
        });
  }

  /** Whether a cycle that a search has found in an earlier state still exists. */
  public boolean isIntact(Cycle cycle) {
    return state.locks().hasIntact(cycle);
  }
}

package io.lockstep.kv;

import io.lockstep.kv.apply.LockResults;
import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.HolderInfo;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.lease.Lease;
import io.lockstep.kv.lock.Grant;
import io.lockstep.kv.lock.GrantView;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.lock.LockView;
import io.lockstep.kv.lock.LockView.WaiterView;
import io.lockstep.kv.lock.SemaphoreView;
import io.lockstep.kv.lock.Waiter;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds the views of locks, semaphores and grants for {@link KvView}.
 *
 * @param latestMillis the cluster time for the remaining times of leases and waits
 * @param knownMillis the cluster time for the remaining lock delay
 */
record LockViews(State state, long latestMillis, long knownMillis) {
  @Nullable LockView lock(LockName name, int shownMax) {
    Lock lock = state.locks().get(name);
    if (lock == null) {
      return null;
    }
    List<WaiterView> waiters = new ArrayList<>();
    for (Waiter waiter : lock.queue().first(shownMax)) {
      waiters.add(waiterView(waiter));
    }
    LockResults results = LockResults.of(state, latestMillis);
    HolderInfo holder = results.holder(lock);
    Grant latest = lock.grants().latest();
    Grant shown = holder == null ? null : lock.grants().firstByToken(holder.token());
    return new LockView(
        name,
        latest == null ? LockMode.EXCLUSIVE : latest.request().mode(),
        holder,
        shown == null ? 0 : state.elapsedMillisSince(shown.sinceMillis()),
        latest == null ? Bytes.EMPTY : latest.request().value(),
        lock.grants().size(),
        results.holders(lock, shownMax),
        lock.queue().size(),
        waiters,
        lock.past(),
        LockResults.of(state, knownMillis).remainingDelayMillis(lock));
  }

  @Nullable SemaphoreView semaphore(Bytes name, int shownMax) {
    Lock lock = state.locks().get(LockName.semaphore(name));
    if (lock == null) {
      return null;
    }
    List<SemaphoreView.PermitWaiter> waiters = new ArrayList<>();
    for (Waiter waiter : lock.queue().first(shownMax)) {
      waiters.add(
          new SemaphoreView.PermitWaiter(waiterView(waiter), waiter.request().permits().count()));
    }
    LockResults results = LockResults.of(state, latestMillis);
    List<SemaphoreView.PermitHolder> holders = new ArrayList<>();
    for (Grant grant : lock.grants().first(shownMax)) {
      holders.add(
          new SemaphoreView.PermitHolder(
              results.holder(grant),
              grant.request().permits().count(),
              state.elapsedMillisSince(grant.sinceMillis())));
    }
    return new SemaphoreView(
        lock.limit(),
        lock.grants().permits(),
        lock.grants().size(),
        holders,
        lock.queue().size(),
        waiters);
  }

  private WaiterView waiterView(Waiter waiter) {
    return new WaiterView(
        waiter.ticket(),
        waiter.request().mode(),
        waiter.request().owner(),
        waiter.lease(),
        state.elapsedMillisSince(waiter.sinceMillis()),
        waiter.request().priority(),
        waiter.remainingWaitMillis(latestMillis),
        waiter.nonces(),
        waiter.isDisconnected());
  }

  @Nullable GrantView grant(LockName name, LeaseId id) {
    Lease lease = state.leases().get(id);
    TicketId ticket = lease == null ? null : lease.locks().get(name);
    if (lease == null || ticket == null) {
      return null;
    }
    Grant grant = state.locks().require(name).grants().require(ticket);
    return new GrantView(
        name,
        grant.request().mode(),
        grant.request().owner(),
        grant.token(),
        id,
        lease.expiresInMillis(latestMillis),
        grant.request().permits());
  }
}

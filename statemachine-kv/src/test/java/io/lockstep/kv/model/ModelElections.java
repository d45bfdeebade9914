package io.lockstep.kv.model;

import io.lockstep.kv.command.Command.Proclaim;
import io.lockstep.kv.command.Command.Transfer;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.CandidateNotFound;
import io.lockstep.kv.command.Failure.ValueTooLarge;
import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.Proclaimed;
import io.lockstep.kv.command.Result.Transferred;
import io.lockstep.kv.model.ModelLocks.Waiter;
import io.lockstep.kv.watch.Event.ElectionChange;
import org.jspecify.annotations.Nullable;

/** Contract (Elections): the commands of a winner. */
final class ModelElections {
  private final KvModel model;

  ModelElections(KvModel model) {
    this.model = model;
  }

  Result proclaim(Proclaim proclaim) {
    ModelLocks.Lock lock = model.locks.byName.get(proclaim.name());
    ModelLocks.Grant grant = findGrant(lock, proclaim.claim());
    if (grant == null) {
      return model.locks.results.lost(proclaim.name(), proclaim.claim());
    }
    if (proclaim.value().length() > Math.min(model.limits.valueBytesMax(), 512 << 10)) {
      return new ValueTooLarge(Math.min(model.limits.valueBytesMax(), 512 << 10));
    }
    Failure growth = model.quotaRefusal(proclaim.value().length());
    if (growth != null) {
      return growth;
    }
    ModelLocks.Grant withValue =
        new ModelLocks.Grant(
            grant.waiter(),
            grant.lease(),
            proclaim.value(),
            grant.token(),
            grant.tokenShared(),
            grant.since());
    lock.grants.set(lock.grants.indexOf(grant), withValue);
    model.history.election(ElectionChange.VALUE, lock, withValue, null);
    return new Proclaimed(lock.name, grant.token());
  }

  Result transfer(Transfer transfer) {
    ModelLocks.Lock lock = model.locks.byName.get(transfer.name());
    ModelLocks.Grant grant = findGrant(lock, transfer.claim());
    if (grant == null) {
      return model.locks.results.lost(transfer.name(), transfer.claim());
    }
    Waiter nextWaiter =
        lock.queue.stream()
            .filter(waiter ->
                waiter.acquire.request().owner().equals(transfer.to())
                    && model.locks.isEligible(waiter))
            .findFirst()
            .orElse(null);
    if (nextWaiter == null) {
      return new CandidateNotFound(transfer.to());
    }
    lock.nextWaiter = nextWaiter;
    model.locks.releaseGrant(grant);
    ModelLocks.Grant newGrant = lock.find(one -> one.waiter() == nextWaiter);
    return new Transferred(lock.name, newGrant == null ? 0 : newGrant.token(), transfer.to());
  }

  private ModelLocks.@Nullable Grant findGrant(
      ModelLocks.@Nullable Lock lock, GrantReference claim) {
    return lock == null
        ? null
        : lock.find(one -> ModelLocks.matches(claim, one.token(), one.lease()));
  }
}

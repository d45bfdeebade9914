package io.lockstep.kv.apply;

import io.lockstep.kv.command.Command.Proclaim;
import io.lockstep.kv.command.Command.Transfer;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.CandidateNotFound;
import io.lockstep.kv.command.Failure.ValueTooLarge;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.Proclaimed;
import io.lockstep.kv.command.Result.Transferred;
import io.lockstep.kv.lock.Grant;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.lock.Waiter;
import org.jspecify.annotations.Nullable;

/**
 * Applies the commands that the winner of an election sends to publish a value or to transfer the
 * leadership.
 */
final class ElectionCommands {
  private ElectionCommands() {}

  static Result proclaim(Draft draft, Proclaim proclaim) {
    Lock lock = draft.locks.get(proclaim.name());
    Grant grant = lock == null ? null : LockCommands.currentGrant(draft, lock, proclaim.claim());
    if (lock == null || grant == null) {
      return draft.results().missingGrantFailure(proclaim.name(), proclaim.claim());
    }
    long valueBytesMax = draft.limits.smallValueBytesMax();
    if (proclaim.value().length() > valueBytesMax) {
      return new ValueTooLarge(valueBytesMax);
    }
    Failure refusal = draft.growthRefusal(proclaim.value().length());
    if (refusal != null) {
      return refusal;
    }
    Grant changed = grant.withValue(proclaim.value());
    Lock after = lock.withGrant(changed);
    draft.locks = draft.locks.with(after);
    draft.proclaimed(after, changed);
    return new Proclaimed(lock.name(), grant.token());
  }

  static Result transfer(Draft draft, Transfer transfer) {
    Lock lock = draft.locks.get(transfer.name());
    Grant grant = lock == null ? null : LockCommands.currentGrant(draft, lock, transfer.claim());
    if (lock == null || grant == null) {
      return draft.results().missingGrantFailure(transfer.name(), transfer.claim());
    }
    Waiter candidate = findCandidate(draft, lock, transfer.to());
    if (candidate == null) {
      return new CandidateNotFound(transfer.to());
    }
    LockGrants.transfer(draft, lock, grant, candidate);
    Grant next = draft.locks.require(lock.name()).grants().get(candidate.ticket());
    return new Transferred(
        lock.name(), next == null ? 0 : next.token(), candidate.request().owner());
  }

  /** The first eligible candidate with this owner; null if there is none. */
  private static @Nullable Waiter findCandidate(Draft draft, Lock lock, String owner) {
    for (Waiter waiter : lock.queue().connected().values()) {
      draft.meter.visit(1);
      if (waiter.request().owner().equals(owner) && LockGrants.isEligible(draft, waiter)) {
        return waiter;
      }
    }
    return null;
  }
}

package io.lockstep.kv.apply;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.primitive.StoredAnswer;
import org.jspecify.annotations.Nullable;

/** Decides which requests are refused if their work exceeds {@link SafetyRules#requestUnitsMax}. */
final class RequestBudget {
  private RequestBudget() {}

  static boolean appliesTo(Draft draft, Request request) {
    return draft.level >= Level.FOURTH
        && !endsOneObject(draft, request.command())
        && !isRetry(draft, request.key());
  }

  /** A client splits the delete of a prefix with its limit, whose small maximum always fits. */
  static Failure refusal(Draft draft, Command command) {
    return command instanceof Command.DeletePrefix delete
        ? new Failure.TooManyKeysInRange(
            draft.keys.count(delete.prefix()), Limits.SMALL_RANGE_KEYS_MAX)
        : new Failure.TooMuchWork();
  }

  /** A client cannot split these commands, and an expiry would do the same work later. */
  private static boolean endsOneObject(Draft draft, Command command) {
    return command instanceof Command.LeaseRevoke
        || command instanceof Command.LockRelease
        || command instanceof Command.ReleaseAfter
        || command instanceof Command.LockForce force && !endsSeveralGrants(draft, force)
        || command instanceof Command.Transfer
        || command instanceof Command.CancelWait
        || command instanceof Command.FinishOnce
        || command instanceof Command.ServerGone;
  }

  private static boolean endsSeveralGrants(Draft draft, Command.LockForce force) {
    Lock lock = draft.locks.get(force.name());
    return lock != null
        && (force.token() == 0
                ? lock.grants().size()
                : lock.grants().allByToken(force.token()).size())
            > 1;
  }

  /** A retry is not executed, and its refusal would deny the effect of the first attempt. */
  private static boolean isRetry(Draft draft, @Nullable RequestKey key) {
    StoredAnswer first = key == null ? null : IdempotentRequests.firstAnswer(draft, key);
    return key != null && first != null && first.key().isSameRequest(key);
  }
}

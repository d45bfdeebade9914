package io.lockstep.kv.apply;

import io.lockstep.kv.command.Budget;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.primitive.StoredAnswer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Decides which requests are refused if their work exceeds {@link SafetyRules#requestUnitsMax}. */
final class RequestBudget {
  private static final Supplier<Result> REFUSED = Failure.TooMuchWork::new;

  private RequestBudget() {}

  /**
   * Returns the source of the refusal for a request that exceeds the budget, or null if the request
   * has no budget. Use the source after the request was undone.
   */
  static @Nullable Supplier<Result> refusalOf(Draft draft, Request request, Budget budget) {
    Supplier<Result> refusal = draft.level < Level.FOURTH ? null : refusalOf(draft, budget);
    return refusal == null || isRetry(draft, request.key()) ? null : refusal;
  }

  private static @Nullable Supplier<Result> refusalOf(Draft draft, Budget budget) {
    return switch (budget) {
      case Budget.Refused _ -> REFUSED;
      case Budget.Exempt _ -> null;
      case Budget.OfGrants force -> endsSeveralGrants(draft, force) ? REFUSED : null;
      case Budget.OfPrefix delete -> () -> tooManyKeys(draft, delete);
    };
  }

  /** A client splits the delete of a prefix with its limit, whose small maximum always fits. */
  private static Failure tooManyKeys(Draft draft, Budget.OfPrefix delete) {
    return new Failure.TooManyKeysInRange(
        draft.keys.count(delete.prefix()), Limits.SMALL_RANGE_KEYS_MAX);
  }

  private static boolean endsSeveralGrants(Draft draft, Budget.OfGrants force) {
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

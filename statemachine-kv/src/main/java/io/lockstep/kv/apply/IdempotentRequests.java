package io.lockstep.kv.apply;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.AnswersFull;
import io.lockstep.kv.command.Failure.Forbidden;
import io.lockstep.kv.command.Failure.RequestMismatch;
import io.lockstep.kv.command.Failure.RequestSuperseded;
import io.lockstep.kv.command.FirstOutcome;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.QuotaExemption;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.LockQueued;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.primitive.StoredAnswer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Handles requests with an idempotency key: stores the answer to the first attempt, and answers
 * retries from it.
 *
 * <p>From {@link Level#THIRD} on, a request with the key {@code lockstep-session:ID:N} acknowledges
 * the previous answer of the session ID, and replaces it. The number in the new answer's key is
 * enough to refuse late copies of all earlier requests.
 */
final class IdempotentRequests {
  /**
   * The maximum number of stored answers that one call of {@link #removeAnswers} removes. It is
   * high enough to make room for the largest request.
   */
  private static final int REMOVALS_MAX = 4_096;

  private IdempotentRequests() {}

  /** Answers a retry from its stored answer. Runs {@code execution} for any other request. */
  static AppliedResult applyOnce(Draft draft, Request request, Supplier<Result> execution) {
    RequestKey key = request.key();
    if (key == null) {
      Failure refusal = AnswerLimits.excessRefusal(draft, request);
      return answer(draft, refusal == null ? execution.get() : refusal);
    }
    StoredAnswer stored = firstAnswer(draft, key);
    if (stored == null) {
      return answer(draft, applyNew(draft, key, request.command(), execution));
    }
    return stored.key().isSameRequest(key)
        ? ReplayedAnswer.of(draft.state(), stored, draft.index, draft.meter)
        : answer(draft, new RequestMismatch());
  }

  private static Result applyNew(
      Draft draft, RequestKey key, Command command, Supplier<Result> execution) {
    StoredAnswer latest = draft.level >= Level.THIRD ? draft.requests.latestOfSession(key) : null;
    if (latest != null) {
      if (latest.supersedes(key)) {
        return new RequestSuperseded();
      }
      draft.requests = draft.requests.without(latest);
    }
    Failure refusal = AnswerLimits.makeRoom(draft, key.scope(), command);
    if (refusal != null) {
      QuotaExemption exemption = QuotaExemption.of(command, draft.level);
      if (!AnswerLimits.isExempt(draft, key.scope(), exemption, refusal)) {
        restore(draft, latest);
        return refusal instanceof AnswersFull ? AnswerLimits.tableFull(draft) : refusal;
      }
      if (latest == null) {
        return applyWithoutRoom(draft, key, exemption, refusal, execution);
      }
    }
    Result result = execution.get();
    if (result instanceof Failure.QuotaReached reached && reached.limit().isTransient()) {
      restore(draft, latest);
    } else {
      store(draft, key, result);
    }
    return result;
  }

  /** Keeps the last answer of a session, which refuses late copies of its earlier requests. */
  private static void restore(Draft draft, @Nullable StoredAnswer latest) {
    if (latest != null) {
      draft.requests = draft.requests.with(latest);
    }
  }

  /**
   * Executes an exempt command. Stores the answer if the command has freed something, because a
   * retry could free a successor with the same name. A delete without an effect gets {@code
   * refusal}.
   */
  private static Result applyWithoutRoom(
      Draft draft,
      RequestKey key,
      QuotaExemption exemption,
      Failure refusal,
      Supplier<Result> execution) {
    long revision = draft.revision();
    Result result = execution.get();
    boolean mustStore =
        switch (exemption) {
          case RENEWAL, CHANGE -> false;
          case RELEASE ->
              draft.revision() > revision
                  || result instanceof Result.LeaseRevoked
                  || result instanceof Result.LockForced;
          case DELETE -> QuotaExemption.hasDeleted(result);
          case NONE, SETTING, SERVICE -> true;
        };
    if (mustStore) {
      store(draft, key, result);
    }
    return exemption == QuotaExemption.DELETE && !mustStore ? refusal : result;
  }

  /**
   * The stored answer to the first attempt of a request; null if there is none. Also searches the
   * answers to anonymous clients, because the client may have sent the first attempt before it had
   * credentials.
   */
  static @Nullable StoredAnswer firstAnswer(Draft draft, RequestKey key) {
    StoredAnswer stored = draft.rules.remembered(draft.requests, key);
    String anonymous = Principal.ANONYMOUS.text();
    if (stored != null || draft.level < 2 || key.scope().equals(anonymous)) {
      return stored;
    }
    RequestKey earlier = new RequestKey(anonymous, key.text(), key.fingerprint());
    StoredAnswer ofAnonymous = draft.rules.remembered(draft.requests, earlier);
    return ofAnonymous != null && ofAnonymous.key().isSameRequest(earlier) ? ofAnonymous : null;
  }

  /**
   * Refuses a request because the client lacks the permission {@code missing}. If this is a retry,
   * the client only learns whether the first attempt took effect.
   */
  static AppliedResult forbidden(Draft draft, @Nullable RequestKey key, Need missing) {
    Result refusal = new Forbidden(missing);
    StoredAnswer stored = key == null ? null : firstAnswer(draft, key);
    if (key == null || stored == null || !stored.key().isSameRequest(key)) {
      return answer(draft, refusal);
    }
    FirstOutcome first =
        switch (stored.result()) {
          case LockQueued queued when !queued.wasGranted() -> FirstOutcome.UNKNOWN;
          case Result.Success _ -> FirstOutcome.APPLIED;
          case Result.OutcomeOnly(boolean applied) ->
              applied ? FirstOutcome.APPLIED : FirstOutcome.SHOWN_BY_RESULT;
          case Failure _ -> FirstOutcome.SHOWN_BY_RESULT;
        };
    return new AppliedResult(draft.index, draft.revision(), true, first, refusal);
  }

  private static void store(Draft draft, RequestKey key, Result result) {
    draft.requests =
        draft.requests.with(
            StoredAnswer.of(
                key,
                draft.index,
                draft.revision(),
                draft.now,
                result,
                draft.limits.storedAnswerBytesMax()));
  }

  /**
   * Marks {@code ticket} as granted in the stored answer to the request that created it. Without
   * this mark, a retry that arrives after the grant has ended would report that the wait failed.
   */
  static void markGranted(Draft draft, TicketId ticket) {
    StoredAnswer stored = draft.requests.at(ticket.index());
    if (stored != null && stored.result() instanceof LockQueued queued) {
      draft.requests = draft.requests.with(stored.with(queued.granted()));
    }
  }

  private static AppliedResult answer(Draft draft, Result result) {
    return new AppliedResult(draft.index, draft.revision(), false, result);
  }

  /**
   * Removes the oldest answers until the state is smaller by {@code bytes}, or until the oldest
   * remaining answer is too young to be removed.
   */
  static void removeAnswers(Draft draft, long bytes) {
    long target = draft.requests.weightBytes() - bytes;
    for (int i = 0; i < REMOVALS_MAX && draft.requests.weightBytes() > target; i++) {
      if (!AnswerLimits.removeIfOld(draft, draft.requests.oldest())) {
        return;
      }
    }
  }
}

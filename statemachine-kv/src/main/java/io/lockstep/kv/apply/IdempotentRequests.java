package io.lockstep.kv.apply;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.CommandTraits;
import io.lockstep.kv.command.CommandTraits.Growth;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.AnswersFull;
import io.lockstep.kv.command.Failure.Forbidden;
import io.lockstep.kv.command.Failure.RequestMismatch;
import io.lockstep.kv.command.Failure.RequestSuperseded;
import io.lockstep.kv.command.FirstOutcome;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Quota;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.command.QuotaSubject;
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
    AppliedResult replayed = key == null ? null : replay(draft, key, request.command());
    if (replayed != null) {
      return replayed;
    }
    Result result = execution.get();
    if (key != null) {
      store(draft, key, result);
    }
    return answer(draft, result);
  }

  /**
   * Returns the result for a request that must not be executed: a retry, a superseded request, or a
   * request whose answer there is no room to store. For any other request, makes room for its
   * answer and returns null; the caller must then execute it.
   */
  static @Nullable AppliedResult replay(Draft draft, RequestKey key, Command command) {
    StoredAnswer stored = firstAnswer(draft, key);
    if (stored == null) {
      Failure refusal = admit(draft, key, command);
      return refusal == null ? null : answer(draft, refusal);
    }
    if (!stored.key().isSameRequest(key)) {
      return answer(draft, new RequestMismatch());
    }
    return ReplayedAnswer.of(draft.state(), stored, draft.index);
  }

  /** Makes room for the answer to a new request. Returns the refusal, or null if there is room. */
  private static @Nullable Failure admit(Draft draft, RequestKey key, Command command) {
    StoredAnswer latest = draft.level >= Level.THIRD ? draft.requests.latestOfSession(key) : null;
    if (latest != null) {
      if (latest.supersedes(key)) {
        return new RequestSuperseded();
      }
      draft.requests = draft.requests.without(latest);
    }
    Failure overQuota = makeRoomOfUser(draft, key.scope(), command);
    if (overQuota == null && makeRoom(draft, command)) {
      return null;
    }
    if (latest != null) {
      // Without this answer, a late copy of an earlier request would be applied again.
      draft.requests = draft.requests.with(latest);
    }
    return overQuota != null
        ? overQuota
        : new AnswersFull(Math.min(draft.requests.size(), draft.limits.storedAnswersMax()));
  }

  /**
   * Removes the oldest answers of a user until one more fits into the user's quota, but at most
   * {@link Expiry#REMOVALS_MAX}. If they are too recent, refuses a command that can grow the state.
   */
  private static @Nullable Failure makeRoomOfUser(Draft draft, String user, Command command) {
    long max = draft.access.quotas().max(user, QuotaLimit.STORED_ANSWERS);
    long used = max == Quota.UNLIMITED ? 0 : draft.requests.countOf(user);
    for (int removed = 0; removed < Expiry.REMOVALS_MAX && used - removed >= max; removed++) {
      if (!removeIfOld(draft, draft.requests.oldestOf(user))) {
        return CommandTraits.of(command).growth() == Growth.GROWS
            ? new Failure.QuotaReached(
                QuotaSubject.user(user), QuotaLimit.STORED_ANSWERS, max, used - removed)
            : null;
      }
    }
    return null;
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

  static void store(Draft draft, RequestKey key, Result result) {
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
   * Removes the oldest answers until one more fits. Returns false if the limits allow no answers,
   * or if the oldest answer is too recent to remove. Stops after {@link Expiry#REMOVALS_MAX}
   * removals and returns true, even if the answers still exceed their limits.
   *
   * <p>Stored answers may use a quarter of the quota, or half of it if {@code command} does not
   * grow the state.
   */
  private static boolean makeRoom(Draft draft, Command command) {
    long max = draft.limits.storedAnswersMax();
    long share = draft.limits.storedAnswersBytesMax();
    long bytesMax =
        share == Long.MAX_VALUE || CommandTraits.of(command).growth() == Growth.GROWS
            ? share
            : 2 * share;
    for (int i = 0; i < Expiry.REMOVALS_MAX; i++) {
      if (draft.requests.size() < max && draft.requests.weightBytes() < bytesMax) {
        return true;
      }
      if (max == 0 || !removeIfOld(draft, draft.requests.oldest())) {
        return false;
      }
    }
    return true;
  }

  /**
   * Removes the oldest answers until the state is smaller by {@code bytes}, or until the oldest
   * remaining answer is too young to be removed.
   */
  static void removeAnswers(Draft draft, long bytes) {
    long target = draft.requests.weightBytes() - bytes;
    for (int i = 0; i < REMOVALS_MAX && draft.requests.weightBytes() > target; i++) {
      if (!removeIfOld(draft, draft.requests.oldest())) {
        return;
      }
    }
  }

  /** Removes an answer. Returns false if there is none or it is too young. */
  private static boolean removeIfOld(Draft draft, @Nullable StoredAnswer oldest) {
    if (oldest == null
        || draft.now - oldest.clusterTimeMillis() < draft.limits.storedAnswerMillisMin()) {
      return false;
    }
    draft.requests = draft.requests.without(oldest);
    return true;
  }
}

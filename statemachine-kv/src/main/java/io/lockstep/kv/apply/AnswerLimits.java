package io.lockstep.kv.apply;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.CommandTraits;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Quota;
import io.lockstep.kv.command.QuotaExemption;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.command.QuotaSubject;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.primitive.RequestTable;
import io.lockstep.kv.primitive.StoredAnswer;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the table of stored answers has room for a user, and removes old answers to make
 * room.
 *
 * <p>From {@link Level#FOURTH} on, a table that is full of recent answers has two reserves. Deletes
 * may fill it to {@link #DELETES_PERCENT}. Users that have less than an equal share may fill it to
 * {@link #RESERVE_PERCENT}, so that one user cannot lock out the others. From {@link Level#TENTH}
 * on, changes of settings may fill it to {@link #SETTINGS_PERCENT}, so that no flood of writes or
 * deletes locks out the operator who must stop it.
 */
final class AnswerLimits {
  private static final int FULL_PERCENT = 100;
  private static final int DELETES_PERCENT = 150;
  private static final int SETTINGS_PERCENT = 175;
  private static final int RESERVE_PERCENT = 200;

  /** By this many answers, releases and deletes may exceed a user's quota without a consequence. */
  private static final int EXCESS_MAX = 100;

  private AnswerLimits() {}

  /** Makes room for one answer to {@code user}. Returns the refusal, or null if there is room. */
  static @Nullable Failure makeRoom(Draft draft, String user, Command command) {
    boolean isExempt = draft.level < Level.FOURTH && !grows(command);
    Failure overQuota = makeRoomOfUser(draft, user, 0);
    if (overQuota != null && !isExempt) {
      return overQuota;
    }
    boolean fits =
        makeRoomInTable(draft, FULL_PERCENT, isExempt ? RESERVE_PERCENT : FULL_PERCENT)
            || draft.level >= Level.FOURTH && isBelowEqualShare(draft, user);
    return fits ? null : tableFull(draft);
  }

  static Failure tableFull(Draft draft) {
    return new Failure.AnswersFull(
        Math.min(draft.requests.size(), draft.limits.storedAnswersMax()));
  }

  /** Whether a command that {@link #makeRoom} has refused may be executed all the same. */
  static boolean isExempt(Draft draft, String user, QuotaExemption exemption, Failure refusal) {
    boolean isWithinQuota = refusal instanceof Failure.AnswersFull;
    return draft.level >= Level.FOURTH
        && switch (exemption) {
          case NONE -> false;
          case RENEWAL, RELEASE -> true;
          case CHANGE -> isWithinQuota;
          case SETTING -> isWithinQuota && fitsReserve(draft, user, SETTINGS_PERCENT);
          case DELETE -> fitsReserve(draft, user, DELETES_PERCENT);
          case SERVICE ->
              fitsReserve(
                  draft, user, draft.level >= Level.TENTH ? SETTINGS_PERCENT : DELETES_PERCENT);
        };
  }

  private static boolean fitsReserve(Draft draft, String user, int percent) {
    return makeRoomInTable(draft, percent, percent) || isBelowEqualShare(draft, user);
  }

  /**
   * Refuses a request without an idempotency key if it can grow the state while its user is far
   * above its quota of answers. Otherwise the user could fill the table by acquiring without a key
   * and releasing with one.
   */
  static @Nullable Failure excessRefusal(Draft draft, Request request) {
    return draft.level >= Level.FOURTH
            && !draft.access.quotas().isEmpty()
            && grows(request.command())
        ? makeRoomOfUser(draft, request.author(), EXCESS_MAX)
        : null;
  }

  private static boolean grows(Command command) {
    return CommandTraits.of(command).grows();
  }

  /**
   * Removes the oldest answers of a user until one more exceeds the user's quota by at most {@code
   * excess}, but no more than {@link Expiry#REMOVALS_MAX}. Returns a refusal if they are too
   * recent.
   */
  private static @Nullable Failure makeRoomOfUser(Draft draft, String user, int excess) {
    long max = draft.access.quotas().max(user, QuotaLimit.STORED_ANSWERS);
    long used = max == Quota.UNLIMITED ? 0 : draft.requests.countOf(user);
    for (int removed = 0;
        removed < Expiry.REMOVALS_MAX && used - removed - excess >= max;
        removed++) {
      if (!removeIfOld(draft, draft.requests.oldestOf(user))) {
        return new Failure.QuotaReached(
            QuotaSubject.user(user), QuotaLimit.STORED_ANSWERS, max, used - removed);
      }
    }
    return null;
  }

  /**
   * Removes the oldest answers until one more fits. Returns false if the limits allow no answers,
   * or if the oldest answer is too recent to remove. Stops after {@link Expiry#REMOVALS_MAX}
   * removals and returns true, even if the answers still exceed their limits.
   */
  private static boolean makeRoomInTable(Draft draft, int countPercent, int bytesPercent) {
    for (int i = 0; i < Expiry.REMOVALS_MAX && !isBelow(draft, countPercent, bytesPercent); i++) {
      if (draft.limits.storedAnswersMax() == 0 || !removeIfOld(draft, draft.requests.oldest())) {
        return false;
      }
    }
    return true;
  }

  private static boolean isBelow(Draft draft, int countPercent, int bytesPercent) {
    return 100L * draft.requests.size() / countPercent < draft.limits.storedAnswersMax()
        && 100 * draft.requests.weightBytes() / bytesPercent < draft.limits.storedAnswersBytesMax();
  }

  private static boolean isBelowEqualShare(Draft draft, String user) {
    RequestTable table = draft.requests;
    return isBelow(draft, RESERVE_PERCENT, RESERVE_PERCENT)
        && table.countOf(user) * table.users() < draft.limits.storedAnswersMax()
        && table.weightBytesOf(user) * table.users() < draft.limits.storedAnswersBytesMax();
  }

  /** Removes an answer. Returns false if there is none or it is too young. */
  static boolean removeIfOld(Draft draft, @Nullable StoredAnswer oldest) {
    if (oldest == null
        || draft.now - oldest.clusterTimeMillis() < draft.limits.storedAnswerMillisMin()) {
      return false;
    }
    draft.meter.change(1);
    draft.requests = draft.requests.without(oldest);
    return true;
  }
}

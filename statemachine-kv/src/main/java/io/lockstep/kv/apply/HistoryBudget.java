package io.lockstep.kv.apply;

import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.Quota;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.command.QuotaSubject;
import io.lockstep.kv.quota.HistoryCharge;
import io.lockstep.kv.quota.QuotaTable;
import io.lockstep.kv.shard.ShardGroup;
import io.lockstep.kv.shard.ShardTargets;
import io.lockstep.kv.watch.EventLog;
import org.jspecify.annotations.Nullable;

/**
 * Limits the rate at which a prefix or a user with a quota creates history, so that it cannot push
 * the recent history of others out. See docs/adr/0031-history-budget.md.
 *
 * <p>A put pays for its record, which enters the history when the key is replaced or deleted. A
 * grant pays for its end too, because that cannot be refused.
 *
 * <p>Only {@link Level#FOURTH} gives each prefix with a quota a default budget, and charges for a
 * separate revision for the end of each key and shard.
 */
final class HistoryBudget {
  private static final long PERIOD_MILLIS_MAX = 600_000;

  /** The size of a revision with one event, without the data of the event. */
  private static final long REVISION_BYTES = EventLog.weightOfAppend(0);

  private static final long EVENT_BYTES = 100;

  /** The size of a shard's number in an event. */
  private static final long SHARD_BYTES = 20;

  private HistoryBudget() {}

  /** The part of its budget that a subject has used at the cluster time {@code now}. */
  static long used(QuotaTable quotas, QuotaSubject subject, Limits limits, int level, long now) {
    Quota quota = quotas.get(subject);
    return quota == null || level >= Level.FIFTH && !hasBudget(quota)
        ? 0
        : quotas.historyOf(subject).bytesAt(now, budgetOf(quota, limits), periodMillis(limits));
  }

  private static long used(Draft draft, Quota quota) {
    return used(draft.access.quotas(), quota.subject(), draft.limits, draft.level, draft.now);
  }

  static long costOfPut(KeyRecord record, int level) {
    boolean paysForDelete = level < Level.FIFTH && record.meta().version() == 1;
    return EVENT_BYTES + record.weightBytes() + (paysForDelete ? REVISION_BYTES : 0);
  }

  /** The cost of a revision whose puts cost {@code putBytes}. */
  static long costOfRevision(long putBytes) {
    return REVISION_BYTES - EVENT_BYTES + putBytes;
  }

  /** The cost of a command that has put no key. May close its revision. */
  static long costWithoutPuts(Draft draft, State before, Charge charge) {
    return switch (charge) {
      case Charge.Free _, Charge.Puts _, Charge.UndoStep _, Charge.EachWrite _ -> 0;
      case Charge.Events _, Charge.OnObject _, Charge.ShardRelease _ -> addedBytes(draft, before);
      case Charge.Claim _ -> 2 * addedBytes(draft, before);
      case Charge.Ticket ticket -> {
        long added = addedBytes(draft, before);
        // A waiter pays for its grant and its release too.
        yield draft.locks.waiters() > before.locks().waiters()
            ? 3 * added + ticket.acquire().request().value().length()
            : 2 * added;
      }
      case Charge.ShardMoves moves -> {
        long added = addedBytes(draft, before);
        yield added > 0
            ? 2 * added + costOfLaterMoves(draft, shardsToMove(draft, before, moves))
            : added;
      }
    };
  }

  /** Closes the revision of a command, and returns the nominal weight that it has added. */
  private static long addedBytes(Draft draft, State before) {
    draft.closeRevision();
    return draft.log().nominalWeightAfter(before.revision());
  }

  /** The cost of the shards that do not fit into the first step of rebalancing. */
  private static long costOfLaterMoves(Draft draft, int shards) {
    if (draft.level < Level.FIFTH) {
      return (REVISION_BYTES + EVENT_BYTES) * shards;
    }
    int later = Math.max(0, shards - draft.rules.shardStep());
    return 2 * SHARD_BYTES * later + REVISION_BYTES * Math.ceilDiv(later, draft.rules.shardStep());
  }

  /** The shards that a join or a resize assigns. */
  private static int shardsToMove(Draft draft, State before, Charge.ShardMoves moves) {
    ShardGroup group = draft.shards.groups().require(moves.group());
    String worker = moves.worker();
    if (worker != null) {
      return ShardTargets.of(group, ShardGroup.NEVER)[group.workers().rank(worker)];
    }
    return Math.abs(group.count() - before.shards().groups().require(group.name()).count());
  }

  /**
   * Charges {@code cost} to a quota, or returns the refusal. An unused budget admits a write of any
   * size, so that no write is refused for good.
   */
  static @Nullable Failure charge(Draft draft, Quota quota, long cost) {
    draft.meter.change(quota.subject().name());
    if (cost == 0 || !hasBudget(quota) && !isDefaultCharged(draft, quota)) {
      return null;
    }
    long budget = budgetOf(quota, draft.limits);
    long used = used(draft, quota);
    if (used > 0 && used + cost > budget) {
      return new Failure.QuotaReached(quota.subject(), QuotaLimit.HISTORY_BYTES, budget, used);
    }
    setUsed(draft, quota, used + cost);
    return null;
  }

  /** Charges a release of shards to its user, even above the budget. Closes its revision. */
  static void chargeRelease(Draft draft, State before, String user) {
    Quota quota = draft.access.quotas().get(QuotaSubject.user(user));
    long added = addedBytes(draft, before);
    if (quota != null && hasBudget(quota) && added > 0) {
      draft.meter.change(quota.subject().name());
      setUsed(draft, quota, used(draft, quota) + added);
    }
  }

  /** Whether a command is a step of a large undo, which a budget must not stop halfway. */
  static boolean isExempt(State before, Charge charge) {
    return charge instanceof Charge.UndoStep(long revision)
        && before.log().contains(revision)
        && before.undoSteps(revision).areSeveral();
  }

  private static void setUsed(Draft draft, Quota quota, long bytes) {
    HistoryCharge charge = new HistoryCharge(bytes, draft.now);
    draft.access = draft.access.with(draft.access.quotas().with(quota.subject(), charge));
  }

  private static boolean hasBudget(Quota quota) {
    return quota.limits().containsKey(QuotaLimit.HISTORY_BYTES);
  }

  /** Users have no default, because it would limit their locks to a few each second. */
  private static boolean isDefaultCharged(Draft draft, Quota quota) {
    return draft.level < Level.FIFTH
        && quota.subject().kind() != QuotaSubject.Kind.USER
        && recentBytes(draft) >= defaultBudget(draft.limits);
  }

  /** The size of the history that all clients have created in the last period. */
  private static long recentBytes(Draft draft) {
    EventLog log = draft.log();
    long old = log.floorByAge(draft.now - periodMillis(draft.limits));
    return log.weightAfter(old);
  }

  private static long budgetOf(Quota quota, Limits limits) {
    return quota.limits().getOrDefault(QuotaLimit.HISTORY_BYTES, defaultBudget(limits));
  }

  private static long defaultBudget(Limits limits) {
    return Math.min(QuotaLimit.VALUE_MAX, limits.historyBytesMax() / 4);
  }

  private static long periodMillis(Limits limits) {
    return Math.min(PERIOD_MILLIS_MAX, limits.historyMillisMax());
  }
}

package io.lockstep.kv.apply;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.KeyRecord;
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
 * <p>A write pays in advance for the delete, release or expiry that ends it, because those cannot
 * be refused.
 */
final class HistoryBudget {
  private static final long PERIOD_MILLIS_MAX = 600_000;

  /** The size of a revision with one event, without the data of the event. */
  private static final long REVISION_BYTES = EventLog.weightOfAppend(0);

  private static final long EVENT_BYTES = 100;

  private HistoryBudget() {}

  /** The part of its budget that a subject has used at the cluster time {@code now}. */
  static long used(QuotaTable quotas, QuotaSubject subject, Limits limits, long now) {
    Quota quota = quotas.get(subject);
    return quota == null
        ? 0
        : quotas.historyOf(subject).bytesAt(now, budgetOf(quota, limits), periodMillis(limits));
  }

  /** The cost of one put. A new key also pays for the revision that will delete it. */
  static long costOfPut(KeyRecord record) {
    return EVENT_BYTES + record.weightBytes() + (record.meta().version() == 1 ? REVISION_BYTES : 0);
  }

  /** The cost of a revision whose puts cost {@code putBytes}. */
  static long costOfRevision(long putBytes) {
    return REVISION_BYTES - EVENT_BYTES + putBytes;
  }

  /** The cost of a command that has put no key. Closes its revision. */
  static long costWithoutPuts(Draft draft, State before, Command command) {
    if (command instanceof Command.Txn
        || command instanceof Command.Revert
        || command instanceof Command.Undo) {
      return 0;
    }
    draft.closeRevision();
    long added = draft.log().weightBytes() - before.log().weightBytes();
    if (command instanceof Command.OfShards shards && added > 0) {
      return 2 * added + (REVISION_BYTES + EVENT_BYTES) * shardsToMove(draft, before, shards);
    }
    if (command instanceof Command.LockAcquire acquire
        && draft.locks.waiters() > before.locks().waiters()) {
      // A waiter pays for its grant and its release too.
      return 3 * added + acquire.request().value().length();
    }
    return command instanceof Command.LockAcquire || command instanceof Command.ClaimOnce
        ? 2 * added
        : added;
  }

  /** The shards that a join or a resize assigns. The release of each can take a revision. */
  private static int shardsToMove(Draft draft, State before, Command.OfShards command) {
    ShardGroup group = draft.shards.groups().require(command.group());
    if (command instanceof Command.JoinGroup join) {
      return ShardTargets.of(group.count(), group.workerList())[
          group.workers().rank(join.worker())];
    }
    return Math.abs(group.count() - before.shards().groups().require(group.name()).count());
  }

  /**
   * Charges {@code cost} to a quota, or returns the refusal. An unused budget admits a write of any
   * size, so that no write is refused for good.
   */
  static @Nullable Failure charge(Draft draft, Quota quota, long cost) {
    draft.meter.change(quota.subject().name());
    boolean isDefault = quota.max(QuotaLimit.HISTORY_BYTES) == Quota.UNLIMITED;
    if (cost == 0 || isDefault && !isDefaultCharged(draft, quota)) {
      return null;
    }
    QuotaTable quotas = draft.access.quotas();
    long budget = budgetOf(quota, draft.limits);
    long used = used(quotas, quota.subject(), draft.limits, draft.now);
    if (used > 0 && used + cost > budget) {
      return new Failure.QuotaReached(quota.subject(), QuotaLimit.HISTORY_BYTES, budget, used);
    }
    draft.access =
        draft.access.with(quotas.with(quota.subject(), new HistoryCharge(used + cost, draft.now)));
    return null;
  }

  /** Users have no default, because it would limit their locks to a few each second. */
  private static boolean isDefaultCharged(Draft draft, Quota quota) {
    return quota.subject().kind() != QuotaSubject.Kind.USER
        && recentBytes(draft) >= defaultBudget(draft.limits);
  }

  /** The size of the history that all clients have created in the last period. */
  private static long recentBytes(Draft draft) {
    EventLog log = draft.log();
    long old = log.floorByAge(draft.now - periodMillis(draft.limits));
    return old == log.compacted()
        ? log.weightBytes()
        : log.latest().weightSum() - log.at(old).weightSum();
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

package io.lockstep.kv.apply;

import io.lockstep.kv.shard.FailureReport;
import io.lockstep.kv.shard.GivenBack;
import io.lockstep.kv.shard.ShardGrant;
import io.lockstep.kv.shard.ShardGroup;
import io.lockstep.kv.shard.ShardPlan;
import io.lockstep.kv.shard.ShardSet;
import io.lockstep.kv.shard.ShardWorker;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decides when a given-back shard becomes an ordinary one again. */
final class GivenBackEnds {
  private GivenBackEnds() {}

  /** Clears the shards that work at their home again, and those that no longer exist. */
  static void clearRecovered(StepChanges step) {
    ShardGroup group = step.group;
    List<Integer> ended = new ArrayList<>();
    for (int shard : group.givenBack().shards().list()) {
      long recovery = recoveryMillis(group.givenBack().require(shard), group.grants().get(shard));
      if (shard >= group.count() || recovery <= step.draft.now) {
        ended.add(shard);
      }
    }
    step.clear(ShardSet.of(ended));
  }

  /** The cluster time at which a shard is cleared, unless it is reported again. */
  static long recoveryMillis(GivenBack given, @Nullable ShardGrant grant) {
    return grant == null || grant.isMoving() || !grant.worker().equals(given.home())
        ? ShardGroup.NEVER
        : Math.max(grant.sinceMillis(), given.report().millis()) + FailureReport.VALID_MILLIS;
  }

  /**
   * Clears the shards that stand in the way of the plan. A worker with a surplus gives up its
   * given-back shards first. A worker whose borrowed shards leave no room for its share keeps them
   * as part of that share. Returns whether there were any.
   */
  static boolean clearForShares(StepChanges step, ShardPlan plan) {
    ShardGroup group = step.group;
    if (group.givenBack().size() == 0) {
      return false;
    }
    ShardSet cleared = ShardSet.EMPTY;
    for (int i = 0; i < plan.workers().size(); i++) {
      ShardWorker worker = plan.workers().get(i);
      ShardSet share = group.givenBack().ofHome(worker.name());
      ShardSet shed = share.first(plan.surplus(i));
      ShardSet moved = step.take(shed.common(worker.kept()));
      step.move(worker, moved);
      cleared = cleared.plus(shed.minus(worker.kept())).plus(moved);

      ShardSet kept = worker.kept().below(group.count());
      int needed = kept.size() + worker.reserved().below(group.count()).size() + plan.shortfall(i);
      if (plan.surplus(i) == 0 && needed > worker.options().capacity()) {
        ShardSet borrowed = kept.common(group.givenBack().shards()).minus(share);
        cleared = cleared.plus(borrowed.first(needed - worker.options().capacity()));
      }
    }
    step.clear(cleared);
    return !cleared.isEmpty();
  }
}

package io.lockstep.kv.apply;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.FailedShard;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.shard.GivenBack;
import io.lockstep.kv.shard.GivenBackShards;
import io.lockstep.kv.shard.ShardGrant;
import io.lockstep.kv.shard.ShardGroup;
import io.lockstep.kv.shard.ShardSet;
import io.lockstep.kv.shard.ShardWorker;
import io.lockstep.kv.watch.Event.ShardChange;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** The commands with which a worker gets rid of shards: giving back and draining. */
final class HandOverCommands {
  private HandOverCommands() {}

  static Result giveBack(
      Draft draft, ShardGroup group, ShardWorker worker, List<FailedShard> failed) {
    draft.meter.change(failed.size());
    SortedMap<Integer, String> reasons = new TreeMap<>();
    for (FailedShard shard : failed) {
      if (group.grant(shard.grant(), worker.requireLease()) != null) {
        reasons.putIfAbsent(shard.grant().shard(), shard.reason());
      }
    }
    GivenBackShards records = group.givenBack();
    // A repeated report adds nothing to the history, and needs no step.
    SortedMap<String, List<Integer>> firstReports = new TreeMap<>();
    for (var entry : reasons.entrySet()) {
      int shard = entry.getKey();
      String reason = entry.getValue();
      ShardGrant grant = group.grants().require(shard);
      GivenBack before = records.get(shard);
      if (before != null) {
        records = records.with(shard, before.reported(grant, reason, draft.now));
      } else if (!grant.isMoving()) {
        records = records.with(shard, GivenBack.of(worker.name(), reason, draft.now));
      }
      if (!grant.isMoving() && (before == null || !before.ownerFails(draft.now))) {
        firstReports.computeIfAbsent(reason, _ -> new ArrayList<>()).add(shard);
      }
    }
    int added = records.size() - group.givenBack().size();
    Failure refusal = added == 0 ? null : draft.growthRefusal(added * GivenBack.WEIGHT_BYTES);
    if (refusal != null) {
      return refusal;
    }
    firstReports.forEach((reason, shards) -> draft.shardsGivenBack(group, worker, shards, reason));
    if (firstReports.isEmpty()) {
      draft.shards = draft.shards.with(group.with(records));
    } else {
      Rebalance.step(draft, group.with(records));
    }
    ShardSet moving = stored(draft, group).workers().require(worker.name()).moving();
    return new Result.ShardsGivenBack(reasons.keySet().stream().filter(moving::contains).count());
  }

  static Result drain(Draft draft, ShardGroup group, Command.DrainWorkers drain) {
    draft.meter.change(drain.workers().size());
    SortedSet<String> names = new TreeSet<>(drain.workers());
    if (!names.stream().allMatch(group.workers()::contains)) {
      return new Failure.WorkerNotFound();
    }
    ShardChange change = drain.cancel() ? ShardChange.DRAIN_CANCELLED : ShardChange.DRAINING;
    ShardGroup changed = group;
    boolean hasChanged = false;
    long owned = 0;
    for (String name : names) {
      ShardWorker worker = group.workers().require(name);
      owned += worker.ownedCount();
      if (worker.draining() == drain.cancel()) {
        changed = changed.withWorker(worker.withDraining(!drain.cancel()));
        draft.shardsChanged(change, group, worker, ShardSet.EMPTY);
        hasChanged = true;
      }
    }
    if (hasChanged) {
      Rebalance.step(draft, changed);
    }
    return new Result.WorkersDrained(owned);
  }

  private static ShardGroup stored(Draft draft, ShardGroup group) {
    return draft.shards.groups().require(group.name());
  }
}

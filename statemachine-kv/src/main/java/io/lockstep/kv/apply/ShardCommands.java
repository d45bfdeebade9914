package io.lockstep.kv.apply;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.ShardLimits;
import io.lockstep.kv.command.ShardToken;
import io.lockstep.kv.lease.Lease;
import io.lockstep.kv.lease.LeaseKind;
import io.lockstep.kv.shard.ShardGrant;
import io.lockstep.kv.shard.ShardGroup;
import io.lockstep.kv.shard.ShardSet;
import io.lockstep.kv.shard.ShardTable;
import io.lockstep.kv.shard.ShardWorker;
import io.lockstep.kv.shard.WorkerTimes;
import io.lockstep.kv.watch.Event.LeaseEnd;
import io.lockstep.kv.watch.Event.ShardChange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Commands for groups of shards. They change the workers or the count; {@link Rebalance} assigns.
 */
final class ShardCommands {
  private ShardCommands() {}

  static Result execute(Draft draft, Command.OfShards command) {
    if (command.group().isEmpty() || command.group().length() > ShardLimits.GROUP_BYTES_MAX) {
      return new Failure.KeyLengthInvalid(ShardLimits.GROUP_BYTES_MAX);
    }
    ShardGroup group = draft.shards.groups().get(command.group());
    if (group == null) {
      return switch (command) {
        case Command.JoinGroup join when join.count() > 0 -> create(draft, join);
        case Command.JoinGroup _,
            Command.ReleaseShards _,
            Command.ResizeGroup _,
            Command.RemoveWorker _,
            Command.GiveBackShards _,
            Command.DrainWorkers _,
            Command.DeleteGroup _ ->
            new Failure.GroupNotFound();
      };
    }
    return switch (command) {
      case Command.JoinGroup join -> join(draft, group, join);
      case Command.ReleaseShards release ->
          asWorker(draft, group, release.lease(), worker -> release(draft, group, worker, release));
      case Command.GiveBackShards give ->
          asWorker(
              draft,
              group,
              give.lease(),
              worker -> HandOverCommands.giveBack(draft, group, worker, give.shards()));
      case Command.DrainWorkers drain -> HandOverCommands.drain(draft, group, drain);
      case Command.ResizeGroup resize -> resize(draft, group, resize);
      case Command.RemoveWorker remove -> remove(draft, group, remove.worker());
      case Command.DeleteGroup _ -> delete(draft, group);
    };
  }

  private static Result create(Draft draft, Command.JoinGroup join) {
    if (draft.level < Level.FIFTH && draft.shards.groups().size() >= ShardLimits.GROUPS_MAX) {
      return new Failure.TooManyGroups(ShardLimits.GROUPS_MAX);
    }
    String creator = draft.level < Level.FIFTH ? "" : draft.author;
    ShardGroup group = ShardGroup.empty(join.group(), creator, join.count());
    Failure refusal = leaseRefusal(draft, join, group.weightBytes() + ShardWorker.WEIGHT_BYTES);
    if (refusal != null) {
      return refusal;
    }
    draft.shardsChanged(ShardChange.RESIZED, group, null, ShardSet.EMPTY);
    return addWorker(draft, group, join, null);
  }

  private static Result join(Draft draft, ShardGroup group, Command.JoinGroup join) {
    if (join.count() > 0 && join.count() != group.count()) {
      return new Failure.CountDiffers(join.count(), group.count());
    }
    ShardWorker known = group.workers().get(join.worker());
    if (known != null && !known.isAway()) {
      Lease lease = draft.leases.require(known.requireLease());
      return new Failure.WorkerExists(lease.id(), lease.expiresInMillis(draft.now));
    }
    if (known == null && group.workers().size() >= ShardLimits.WORKERS_MAX) {
      return new Failure.TooManyWorkers(ShardLimits.WORKERS_MAX);
    }
    Failure refusal = leaseRefusal(draft, join, known == null ? ShardWorker.WEIGHT_BYTES : 0);
    return refusal == null ? addWorker(draft, group, join, known) : refusal;
  }

  private static @Nullable Failure leaseRefusal(
      Draft draft, Command.JoinGroup join, long otherBytes) {
    Failure refusal = LeaseCommands.ttlRefusal(draft, join.ttlMillis());
    return refusal == null ? draft.growthRefusal(Lease.WEIGHT_BYTES + otherBytes) : refusal;
  }

  private static Result addWorker(
      Draft draft, ShardGroup group, Command.JoinGroup join, @Nullable ShardWorker away) {
    LeaseId id = new LeaseId(draft.index, join.nonce());
    draft.leases =
        draft.leases.with(draft.newLease(id, join.ttlMillis(), LeaseKind.OF_WORKER, List.of()));
    draft.shards = draft.shards.withLease(id, group.name(), join.worker());
    WorkerTimes times = WorkerTimes.NONE;
    if (draft.level >= Level.FIFTH) {
      times = ShardWorker.timesOfJoin(away, join.options(), join.ttlMillis(), draft.now);
      group = group.beforeJoin(join.worker(), join.options().initialDelayMillis(), draft.now);
    }
    ShardSet reserved = away == null ? ShardSet.EMPTY : away.reserved();
    ShardWorker worker = ShardWorker.joined(join.worker(), join.options(), id, times, reserved);
    draft.shardsChanged(ShardChange.JOINED, group, worker, ShardSet.EMPTY);
    Rebalance.step(draft, group.withWorker(worker));
    return new Result.GroupJoined(group.count(), id, join.ttlMillis(), join.ttlMillis());
  }

  /** Runs a command of the worker that has this lease. */
  private static Result asWorker(
      Draft draft, ShardGroup group, LeaseId lease, Function<ShardWorker, Result> command) {
    if (draft.leases.get(lease) == null) {
      return LeaseCommands.missingLeaseFailure(draft, lease);
    }
    ShardTable.WorkerName name = draft.shards.leases().get(lease);
    return name == null || !name.group().equals(group.name())
        ? new Failure.WorkerNotFound()
        : command.apply(group.workers().require(name.worker()));
  }

  private static Result release(
      Draft draft, ShardGroup group, ShardWorker worker, Command.ReleaseShards release) {
    draft.meter.search(release.shards().size());
    List<Integer> held = new ArrayList<>();
    for (ShardToken shard : release.shards()) {
      ShardGrant grant = group.grant(shard, release.lease());
      if (grant != null) {
        if (!grant.isMoving()) {
          return new Failure.ShardNotMoving(shard.shard());
        }
        held.add(shard.shard());
      }
    }
    ShardSet shards = ShardSet.of(held);
    if (!shards.isEmpty()) {
      draft.shardsChanged(ShardChange.RELEASED, group, worker, shards);
      Rebalance.step(draft, group.withoutGrants(worker.name(), shards));
    }
    return new Result.ShardsReleased(shards.size());
  }

  private static Result resize(Draft draft, ShardGroup group, Command.ResizeGroup resize) {
    if (resize.ifCount() > 0 && resize.ifCount() != group.count()) {
      return new Failure.CountDiffers(resize.ifCount(), group.count());
    }
    int count = resize.count();
    // A return to the count of the present grants ends the wait of an earlier resize.
    int previous =
        resize.keepsTasks() || count == group.announcedCount() ? 0 : group.announcedCount();
    if (count == group.count() && previous == group.previousCount()) {
      return new Result.Done();
    }
    draft.meter.change(group.workers().size());
    ShardGroup resized = group.withCount(count).withPreviousCount(previous);
    Failure refusal =
        count <= group.count()
            ? null
            : draft.growthRefusal(resized.weightBytes() - group.weightBytes());
    if (refusal != null) {
      return refusal;
    }
    if (resized.announcedCount() != group.announcedCount()) {
      draft.shardsChanged(ShardChange.RESIZED, resized, null, ShardSet.EMPTY);
    }
    Rebalance.step(draft, resized);
    return new Result.Done();
  }

  private static Result remove(Draft draft, ShardGroup group, String name) {
    ShardWorker worker = group.workers().get(name);
    if (worker == null) {
      return new Failure.WorkerNotFound();
    }
    if (worker.isAway()) {
      Rebalance.step(draft, leave(draft, group, worker));
      return new Result.WorkerRemoved(null, 0);
    }
    Lease lease = draft.leases.require(worker.requireLease());
    if (!worker.removed()) {
      draft.leases = draft.leases.with(lease.ofRemovedWorker());
      draft.shardsChanged(ShardChange.REMOVED, group, worker, ShardSet.EMPTY);
      Rebalance.step(draft, group.withWorker(worker.asRemoved()));
    }
    return new Result.WorkerRemoved(lease.id(), lease.expiresInMillis(draft.now));
  }

  private static Result delete(Draft draft, ShardGroup group) {
    draft.meter.visit(group.workers().size());
    long present = group.workerList().stream().filter(worker -> !worker.isAway()).count();
    if (present > 0) {
      return new Failure.NameInUse(present, 0);
    }
    draft.shards = draft.shards.without(group);
    draft.shardsChanged(ShardChange.DELETED, group, null, ShardSet.EMPTY);
    return new Result.Done();
  }

  /** Ends the grants of the worker that has this lease. With a grace time, the worker stays. */
  static void endLease(Draft draft, Lease lease, LeaseEnd end) {
    ShardTable.WorkerName name = draft.shards.leases().get(lease.id());
    if (name == null) {
      return;
    }
    ShardGroup group = draft.shards.groups().require(name.group());
    ShardWorker worker = group.workers().require(name.worker());
    if (worker.ownedCount() > 0) {
      ShardChange change = end == LeaseEnd.EXPIRED ? ShardChange.EXPIRED : ShardChange.RELEASED;
      draft.shardsChanged(change, group, worker, worker.owned());
      group = group.withoutGrants(worker.name(), worker.owned());
    }
    ShardSet reserved = worker.kept().plus(worker.reserved()).minus(group.givenBack().shards());
    if (!worker.isActive() || worker.options().graceMillis() == 0) {
      group = leave(draft, group, worker);
    } else {
      draft.shardsChanged(ShardChange.AWAY, group, worker, reserved);
      long idleMillis = end == LeaseEnd.EXPIRED ? lease.ttlMillis() : 0;
      group = group.withWorker(worker.asAway(draft.now, idleMillis, reserved));
    }
    draft.shards = draft.shards.withoutLease(lease.id());
    if (end == LeaseEnd.EXPIRED) {
      // One later step serves all workers that expire together.
      draft.shards =
          draft.shards.with(group.withNextStep(Math.min(group.nextStepMillis(), draft.now)));
    } else {
      Rebalance.step(draft, group);
    }
  }

  /** Returns the group without a worker that owns no shards. */
  static ShardGroup leave(Draft draft, ShardGroup group, ShardWorker worker) {
    if (!worker.reserved().isEmpty()) {
      draft.shardsChanged(ShardChange.FREED, group, worker, worker.reserved());
    }
    draft.shardsChanged(ShardChange.LEFT, group, worker, ShardSet.EMPTY);
    draft.meter.change(group.givenBack().ofHome(worker.name()).size());
    return group.withoutWorker(worker.name());
  }
}

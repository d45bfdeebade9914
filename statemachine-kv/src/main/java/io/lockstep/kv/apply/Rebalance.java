package io.lockstep.kv.apply;

import io.lockstep.kv.lease.Lease;
import io.lockstep.kv.map.MapCursor;
import io.lockstep.kv.shard.ShardGrant;
import io.lockstep.kv.shard.ShardGroup;
import io.lockstep.kv.shard.ShardSet;
import io.lockstep.kv.shard.ShardTargets;
import io.lockstep.kv.shard.ShardWorker;
import io.lockstep.kv.watch.Event.ShardChange;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;

/**
 * One step that brings the workers of a group closer to their {@link ShardTargets}. A command for a
 * group ends with a step. The leader appends empty entries for further steps, and for those after
 * an expiry.
 */
final class Rebalance {
  private final Draft draft;
  private ShardGroup group;
  private int shardsLeft;
  private int freedCount;
  private long nextStepMillis = ShardGroup.NEVER;

  private Rebalance(Draft draft, ShardGroup group) {
    this.draft = draft;
    this.group = group;
    shardsLeft = draft.rules.shardStep();
  }

  /** Runs the steps that have waited longest, each with its own revision. */
  static void runDue(Draft draft) {
    MapCursor<?, Bytes> names = draft.shards.byNextStep();
    int left = draft.rules.shardStep();
    for (Bytes name = names.nextValue(); name != null && left > 0; name = names.nextValue()) {
      ShardGroup group = draft.shards.groups().require(name);
      if (group.nextStepMillis() > draft.now) {
        return;
      }
      left -= 1 + group.workers().size() + step(draft, group);
      draft.closeRevision();
    }
  }

  /** Runs a step, and stores the group. Returns the number of shards that the step has changed. */
  static int step(Draft draft, ShardGroup group) {
    Rebalance step = new Rebalance(draft, group);
    step.run();
    draft.shards = draft.shards.with(step.group.withNextStep(step.nextStepMillis));
    return draft.rules.shardStep() - step.shardsLeft + step.freedCount;
  }

  private void run() {
    draft.meter.search(group.workers().size());
    if (hasOverdueLease()) {
      // Expiry ends that lease soon. Until then the targets would count a dead worker.
      nextStepMillis = draft.now;
      return;
    }
    group.workerList().forEach(this::endGrace);
    List<ShardWorker> workers = group.workerList();
    int[] targets = ShardTargets.of(group.count(), workers);
    for (int i = 0; i < targets.length; i++) {
      freeSurplus(workers.get(i), targets[i]);
    }
    // Grants precede new moves, because an unowned shard does no work.
    for (int i = 0; i < targets.length; i++) {
      if (!workers.get(i).isAway()) {
        grant(workers.get(i), targets[i]);
      }
    }
    for (int i = 0; i < targets.length; i++) {
      moveSurplus(workers.get(i), targets[i]);
    }
  }

  private boolean hasOverdueLease() {
    return draft.rules.due(draft.now, draft.leases.firstDeadlineMillis())
        && group.workerList().stream()
            .anyMatch(
                worker ->
                    !worker.isAway()
                        && draft.rules.due(draft.now, leaseOf(worker).deadlineMillis()));
  }

  private void endGrace(ShardWorker worker) {
    if (worker.isAway() && draft.rules.due(draft.now, worker.graceEndMillis())) {
      freedCount += worker.reserved().size();
      group = ShardCommands.leave(draft, group, worker);
    } else if (worker.isAway()) {
      nextStepMillis = Math.min(nextStepMillis, worker.graceEndMillis() + 1);
    }
  }

  /** Frees the reserved shards above the target. No owner must release them. */
  private void freeSurplus(ShardWorker worker, int target) {
    ShardSet surplus = worker.reserved().minus(reservedWithin(worker, target));
    if (surplus.isEmpty()) {
      return;
    }
    freedCount += surplus.size();

    group = group.withoutReservations(worker.name(), surplus);
    draft.shardsChanged(ShardChange.FREED, group, worker, surplus);
    // The targets depend on the reservations.
    nextStepMillis = draft.now;
  }

  private ShardSet reservedWithin(ShardWorker worker, int target) {
    return worker.reserved().below(group.count()).first(shortfall(worker, target));
  }

  private int shortfall(ShardWorker worker, int target) {
    return target - worker.kept().below(group.count()).size();
  }

  private void grant(ShardWorker worker, int target) {
    ShardSet reserved = reservedWithin(worker, target);
    // Moving shards count against the maximum until they are released.
    int room = worker.options().capacity() - worker.ownedCount();
    ShardSet added = group.unowned().first(shortfall(worker, target) - reserved.size());
    ShardSet shards = take(reserved.plus(added).first(room));
    if (!shards.isEmpty()) {
      group =
          group.withGrants(
              shards,
              new ShardGrant(
                  worker.name(), worker.requireLease(), draft.nextRevision(), draft.now, 0));
      draft.shardsChanged(ShardChange.ACQUIRED, group, worker, shards);
    }
  }

  /** Asks a worker to release its highest shards. */
  private void moveSurplus(ShardWorker worker, int target) {
    ShardSet shards = take(worker.kept().minus(worker.kept().below(group.count()).first(target)));
    if (shards.isEmpty()) {
      return;
    }
    group = group.withMoves(worker.name(), shards, draft.now + leaseOf(worker).ttlMillis());
    draft.shardsChanged(ShardChange.MOVING, group, worker, shards);
    if (!draft.rules.awaitsRelease()) {
      group = group.withoutGrants(worker.name(), shards);
      nextStepMillis = draft.now;
    }
  }

  /** Returns the shards for which this step has room, and leaves the others to the next one. */
  private ShardSet take(ShardSet wanted) {
    ShardSet taken = wanted.first(shardsLeft);
    shardsLeft -= taken.size();
    if (taken.size() < wanted.size()) {
      nextStepMillis = draft.now;
    }
    return taken;
  }

  private Lease leaseOf(ShardWorker worker) {
    return draft.leases.require(worker.requireLease());
  }
}

package io.lockstep.kv.apply;

import io.lockstep.kv.command.Level;
import io.lockstep.kv.shard.ShardGroup;
import io.lockstep.kv.shard.ShardPlan;
import io.lockstep.kv.shard.ShardSet;
import io.lockstep.kv.shard.ShardWorker;
import io.lockstep.kv.watch.Event.ShardChange;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;

/**
 * One step that brings the workers of a group closer to their {@link ShardPlan}. A command for a
 * group ends with a step. The leader appends empty entries for further steps, and for those after
 * an expiry or a delay.
 */
final class Rebalance {
  private final Draft draft;
  private final StepChanges step;
  private int freedCount;

  private Rebalance(Draft draft, ShardGroup group) {
    this.draft = draft;
    step = new StepChanges(draft, group);
  }

  /** Runs the steps that have waited longest, each with its own revision. */
  static void runDue(Draft draft) {

    int left = draft.rules.shardStep();
    for (Bytes name : draft.shards.byNextStep().values()) {
      if (left <= 0) {
        return;
      }
      ShardGroup group = draft.shards.groups().require(name);
      if (group.nextStepMillis() > draft.now) {
        return;
      }
      left -= 1 + group.workers().size() + group.givenBack().size() + step(draft, group);
      draft.closeRevision();
    }
  }

  /** Runs a step, and stores the group. Returns the number of shards that the step has changed. */
  static int step(Draft draft, ShardGroup group) {
    Rebalance rebalance = new Rebalance(draft, group);
    rebalance.run();
    ShardGroup result = rebalance.step.result();
    draft.shards = draft.shards.with(result);
    ObjectBudget.refundGroup(draft, result);
    return rebalance.step.takenCount() + rebalance.freedCount;
  }

  private void run() {
    draft.meter.search(step.group.workers().size());
    if (draft.level >= Level.FIFTH) {
      // The ranks, the further divisions, and the candidates for given-back shards.
      draft.meter.change((long) step.group.workers().size() + step.group.givenBack().size());
    }
    if (hasOverdueLease()) {
      // Expiry ends that lease soon. Until then the targets would count a dead worker.
      step.stepAgainAt(draft.now);
      return;
    }
    step.group.workerList().stream().filter(ShardWorker::isAway).forEach(this::checkGrace);
    if (step.group.isResizing()) {
      recallShards();
      if (!step.group.grants().isEmpty()) {
        return;
      }
      step.group = step.group.withPreviousCount(0);
      draft.shardsChanged(ShardChange.RESIZED, step.group, null, ShardSet.EMPTY);
    }
    GivenBackEnds.clearRecovered(step);
    ShardPlan plan = new ShardPlan(step.group, draft.now);
    if (GivenBackEnds.clearForShares(step, plan)) {
      // The shards now count for other workers, so the plan is out of date.
      step.stepAgainAt(draft.now);
      return;
    }
    step.stepAgainAt(plan.nextChangeMillis());
    follow(plan);
  }

  /**
   * Asks for all shards. Their failures no longer count, because the new count changes their work.
   */
  private void recallShards() {
    step.clear(step.group.givenBack().shards());
    for (ShardWorker worker : step.group.workerList()) {
      step.move(worker, step.take(worker.kept()));
    }
  }

  private void follow(ShardPlan plan) {
    List<ShardWorker> workers = plan.workers();
    for (int i = 0; i < workers.size(); i++) {
      freeSurplus(workers.get(i), plan.limit(i));
    }
    // Grants precede new moves, because an unowned shard does no work.
    for (boolean delayed : List.of(false, true)) {
      for (int i = 0; i < workers.size(); i++) {
        ShardWorker worker = workers.get(i);
        if (!worker.isAway() && worker.isDelayed(draft.now) == delayed) {
          grant(worker, plan.limit(i), plan.shortfall(i));
        }
      }
    }
    GivenBackRounds.advance(step, plan);
    for (int i = 0; i < workers.size(); i++) {
      moveSurplus(workers.get(i), plan.limit(i));
    }
  }

  private boolean hasOverdueLease() {
    return draft.rules.due(draft.now, draft.leases.firstDeadlineMillis())
        && step.group.workerList().stream()
            .filter(worker -> !worker.isAway())
            .map(worker -> draft.leases.require(worker.requireLease()))
            .anyMatch(lease -> draft.rules.due(draft.now, lease.deadlineMillis()));
  }

  private void checkGrace(ShardWorker worker) {
    if (draft.rules.due(draft.now, worker.graceEndMillis())) {
      freedCount += worker.reserved().size();
      step.group = ShardCommands.leave(draft, step.group, worker);
    } else if (draft.rules.due(draft.now, worker.reservationEndMillis())) {
      // The worker stays in the list, so that its return is recognized.
      step.group = step.group.withWorker(worker.withGraceUsedUp());
      step.stepAgainAt(worker.graceEndMillis() + 1);
    } else {
      step.stepAgainAt(worker.reservationEndMillis() + 1);
    }
  }

  /** Frees the reserved shards above the limit. No owner must release them. */
  private void freeSurplus(ShardWorker worker, int limit) {
    ShardSet surplus = worker.reserved().minus(reservedWithin(worker, limit));
    if (surplus.isEmpty()) {
      return;
    }
    freedCount += surplus.size();
    step.group = step.group.withoutReservations(worker.name(), surplus);
    draft.shardsChanged(ShardChange.FREED, step.group, worker, surplus);
    // The targets depend on the reservations.
    step.stepAgainAt(draft.now);
  }

  private ShardSet reservedWithin(ShardWorker worker, int limit) {
    ShardSet reserved = worker.reserved().below(step.group.count());
    return reserved.isEmpty()
        ? reserved
        : reserved.first(limit - step.group.assignedCount(worker) + reserved.size());
  }

  private void grant(ShardWorker worker, int limit, int shortfall) {
    ShardGroup group = step.group;
    // Moving shards count against the maximum until they are released.
    int room = worker.options().capacity() - worker.ownedCount();
    ShardSet added =
        shortfall == 0
            ? ShardSet.EMPTY
            : group.unowned().minus(group.givenBack().shards()).first(shortfall);
    ShardSet shards = step.take(reservedWithin(worker, limit).plus(added).first(room));
    step.grant(worker, shards);
    if (!shards.isEmpty() && group.isBroken(worker)) {
      // It is no longer broken, and the targets depend on that.
      step.stepAgainAt(draft.now);
    }
  }

  /** Asks a worker to release its highest shards. */
  private void moveSurplus(ShardWorker worker, int limit) {
    ShardGroup group = step.group;
    ShardSet own = worker.kept().minus(group.givenBack().shards());
    int kept = limit - group.givenBack().ofHome(worker.name()).size();
    step.move(worker, step.take(own.minus(own.below(group.count()).first(kept))));
  }
}

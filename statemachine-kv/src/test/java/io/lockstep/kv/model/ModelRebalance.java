package io.lockstep.kv.model;

import io.lockstep.kv.model.ModelGroup.Assignment;
import io.lockstep.kv.model.ModelGroup.Status;
import io.lockstep.kv.model.ModelGroup.Worker;
import io.lockstep.kv.watch.Event.ShardChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/** Contract (Shards): one step of a rebalance, shard by shard. */
final class ModelRebalance {
  private final KvModel model;
  private final ModelGroup group;
  private int grantsAndMoves;
  private int freed;

  ModelRebalance(KvModel model, ModelGroup group) {
    this.model = model;
    this.group = group;
  }

  /** Returns the number of shards that have changed. */
  int run() {
    long now = model.now;
    group.nextStep = Long.MAX_VALUE;
    group.workers(worker -> worker.lease == null).forEach(this::checkGrace);
    if (group.announced != group.count) {
      group.clear(List.copyOf(group.givenBack.keySet()));
      group.workers.values().forEach(worker -> move(worker, group.shardsOf(worker, Status.KEPT)));
      if (group.shards.values().stream().anyMatch(shard -> shard.status() != Status.RESERVED)) {
        return grantsAndMoves + freed;
      }
      group.announced = group.count;
      group.report(ShardChange.RESIZED);
    }
    group.clear(group.givenBack.keySet().stream().filter(this::isRecovered).toList());
    ModelTargets shares = new ModelTargets(group);
    Map<Worker, Integer> targets = now < group.delayEnd ? shares.unchanged() : shares.at(now);
    Map<Worker, Integer> limits = shares.limits(targets, now);
    if (clearForShares(targets, limits)) {
      group.stepAt(now);
      return grantsAndMoves + freed;
    }
    if (!group.givenBack.isEmpty() || !limits.equals(shares.at(Long.MAX_VALUE))) {
      group.delayEnds().stream().filter(end -> end > now).forEach(group::stepAt);
    }
    group.workers.values().forEach(worker -> free(worker, limits.get(worker)));
    List<Worker> present = group.workers(worker -> worker.lease != null);
    present.stream()
        .filter(one -> now >= one.delayEnd)
        .forEach(one -> grant(one, targets.get(one)));
    present.stream().filter(one -> now < one.delayEnd).forEach(one -> grant(one, targets.get(one)));
    new ModelRounds(this, group, targets, now).run();
    present.forEach(worker -> move(worker, surplus(worker, Status.KEPT, limits.get(worker))));
    return grantsAndMoves + freed;
  }

  private void checkGrace(Worker worker) {
    if (model.now > worker.graceEnd) {
      freed += group.shardsOf(worker, Status.RESERVED).size();
      group.removeWorker(worker);
      return;
    }
    worker.graceUsedUp |= worker.absence(model.now) > worker.options.graceMillis();
    group.stepAt(worker.graceEnd - (worker.graceUsedUp ? 0 : worker.usedGrace) + 1);
  }

  private boolean isRecovered(int shard) {
    ModelGivenBack given = group.givenBack.get(shard);
    return shard >= group.count
        || group.shardsOf(given.home, Status.KEPT).contains(shard)
            && model.now - Math.max(given.failedAt, group.shards.get(shard).since())
                >= ModelGivenBack.REPORT_MILLIS;
  }

  /** A surplus costs given-back shards first, and borrowed shards fill a share that needs room. */
  private boolean clearForShares(Map<Worker, Integer> targets, Map<Worker, Integer> limits) {
    TreeSet<Integer> cleared = new TreeSet<>();
    for (Worker worker : group.workers.values()) {
      int assigned = group.assignedTo(worker);
      List<Integer> kept = group.shardsOf(worker, Status.KEPT);
      List<Integer> share = group.givenBackBy(worker);
      if (assigned > limits.get(worker)) {
        List<Integer> shed = share.stream().limit(assigned - limits.get(worker)).toList();
        shed.stream().filter(shard -> !kept.contains(shard)).forEach(cleared::add);
        cleared.addAll(move(worker, shed.stream().filter(kept::contains).toList()));
        continue;
      }
      List<Integer> borrowed =
          kept.stream()
              .filter(one -> group.givenBack.containsKey(one) && !share.contains(one))
              .toList();
      long lent = share.stream().filter(shard -> !kept.contains(shard)).count();
      long needed = Math.max(assigned, targets.get(worker)) - lent + borrowed.size();
      borrowed.stream().limit(Math.max(0, needed - worker.max())).forEach(cleared::add);
    }
    group.clear(List.copyOf(cleared));
    return !cleared.isEmpty();
  }

  /** The highest shards with this status that exceed the count or the worker's limit. */
  private List<Integer> surplus(Worker worker, Status status, int limit) {
    List<Integer> surplus = new ArrayList<>();
    int assigned = group.assignedTo(worker);
    for (int shard : group.shardsOf(worker, status).reversed()) {
      if (!group.givenBack.containsKey(shard) && (shard >= group.count || assigned-- > limit)) {
        surplus.addFirst(shard);
      }
    }
    return surplus;
  }

  private void free(Worker worker, int limit) {
    List<Integer> surplus = surplus(worker, Status.RESERVED, limit);
    if (surplus.isEmpty()) {
      return;
    }
    freed += surplus.size();
    group.unassign(ShardChange.FREED, worker, surplus);
    group.stepAt(model.now);
  }

  private void grant(Worker worker, int target) {
    boolean wasBroken = group.isBroken(worker);
    List<Integer> granted = new ArrayList<>();
    for (int shard = 0; shard < group.count; shard++) {
      Assignment before = group.shards.get(shard);
      boolean wanted =
          before == null
              ? group.assignedTo(worker) < target && !group.givenBack.containsKey(shard)
              : before.worker() == worker && before.status() == Status.RESERVED;
      if (wanted && group.ownedBy(worker).size() < worker.max() && fitsIntoStep()) {
        assign(shard, worker);
        granted.add(shard);
      }
    }
    group.report(ShardChange.ACQUIRED, worker, granted);
    if (wasBroken && !group.isBroken(worker)) {
      group.stepAt(model.now);
    }
  }

  void assign(int shard, Worker worker) {
    group.shards.put(
        shard, new Assignment(worker, Status.KEPT, model.history.next(), model.now, 0));
  }

  /** Returns the shards that fitted into the step. */
  private List<Integer> move(Worker worker, List<Integer> shards) {
    List<Integer> moving = shards.stream().filter(_ -> fitsIntoStep()).toList();
    moving.forEach(this::askToRelease);
    group.report(ShardChange.MOVING, worker, moving);
    return moving;
  }

  void askToRelease(int shard) {
    Assignment kept = group.shards.get(shard);
    long releaseBy = model.now + model.leases.running.get(kept.worker().lease).ttl;
    group.shards.put(
        shard, new Assignment(kept.worker(), Status.MOVING, kept.token(), kept.since(), releaseBy));
  }

  /** Counts one more shard, or asks for another step. */
  boolean fitsIntoStep() {
    if (grantsAndMoves == model.shards.stepSize) {
      group.stepAt(model.now);
      return false;
    }
    grantsAndMoves++;
    return true;
  }
}

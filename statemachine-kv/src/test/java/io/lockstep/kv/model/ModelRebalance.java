package io.lockstep.kv.model;

import io.lockstep.kv.model.ModelGroup.Assignment;
import io.lockstep.kv.model.ModelGroup.Status;
import io.lockstep.kv.model.ModelGroup.Worker;
import io.lockstep.kv.watch.Event.ShardChange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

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
    group.nextStep = Long.MAX_VALUE;
    for (Worker worker : workers(one -> one.lease == null)) {
      if (model.now > worker.graceEnd) {
        freed += group.shardsOf(worker, Status.RESERVED).size();
        group.removeWorker(worker);
      } else {
        group.nextStep = Math.min(group.nextStep, worker.graceEnd + 1);
      }
    }
    Map<Worker, Integer> targets = targets();
    workers(_ -> true).forEach(worker -> free(worker, targets.get(worker)));
    List<Worker> present = workers(worker -> worker.lease != null);
    present.forEach(worker -> grant(worker, targets.get(worker)));
    present.forEach(worker -> move(worker, targets.get(worker)));
    return grantsAndMoves + freed;
  }

  private List<Worker> workers(Predicate<Worker> filter) {
    return group.workers.values().stream().filter(filter).toList();
  }

  /** An absent worker gets no more than its reservation. */
  private Map<Worker, Integer> targets() {
    Map<Worker, Integer> limits = new HashMap<>();
    group.workers.values().forEach(worker -> limits.put(worker, worker.removed ? 0 : worker.max()));
    Map<Worker, Integer> targets = divide(limits);
    List<Worker> away = workers(worker -> worker.lease == null);
    if (away.stream().allMatch(worker -> targets.get(worker) <= group.assignedTo(worker))) {
      return targets;
    }
    away.forEach(worker -> limits.merge(worker, group.assignedTo(worker), Math::min));
    return divide(limits);
  }

  private Map<Worker, Integer> divide(Map<Worker, Integer> limits) {
    return divide(group.count, workers(_ -> true), limits);
  }

  /** Gives any worker that reaches its limit that limit, and starts again with the others. */
  private Map<Worker, Integer> divide(
      int shards, List<Worker> workers, Map<Worker, Integer> limits) {
    int weights = workers.stream().mapToInt(worker -> worker.options.weight()).sum();
    Map<Worker, Integer> targets = new HashMap<>();
    Map<Worker, Integer> fractions = new HashMap<>();
    for (Worker worker : workers) {
      int limit = limits.get(worker);
      targets.put(worker, shards * worker.options.weight() / weights);
      fractions.put(worker, shards * worker.options.weight() % weights);
      if (targets.get(worker) >= limit) {
        List<Worker> others = workers.stream().filter(other -> other != worker).toList();
        Map<Worker, Integer> withLimit = divide(shards - limit, others, limits);
        withLimit.put(worker, limit);
        return withLimit;
      }
    }
    // The sorts are stable, so the last one has precedence.
    List<Worker> order = new ArrayList<>(workers);
    order.removeIf(worker -> fractions.get(worker) == 0);
    order.sort(Comparator.comparing(worker -> -fractions.get(worker)));
    order.sort(Comparator.comparing(worker -> worker.lease == null));
    order.sort(Comparator.comparing(worker -> group.assignedTo(worker) <= targets.get(worker)));
    for (Worker worker : order) {
      if (targets.values().stream().mapToInt(Integer::intValue).sum() < shards) {
        targets.merge(worker, 1, Integer::sum);
      }
    }
    return targets;
  }

  /** The highest shards with this status that exceed the count or the worker's target. */
  private List<Integer> surplus(Worker worker, Status status, int target) {
    List<Integer> surplus = new ArrayList<>();
    int assigned = group.assignedTo(worker);
    for (int shard : group.shardsOf(worker, status).reversed()) {
      if (shard >= group.count || assigned-- > target) {
        surplus.addFirst(shard);
      }
    }
    return surplus;
  }

  private void free(Worker worker, int target) {
    List<Integer> surplus = surplus(worker, Status.RESERVED, target);
    if (surplus.isEmpty()) {
      return;
    }
    freed += surplus.size();
    group.unassign(ShardChange.FREED, worker, surplus);
    group.nextStep = model.now;
  }

  private void grant(Worker worker, int target) {
    List<Integer> granted = new ArrayList<>();
    for (int shard = 0; shard < group.count; shard++) {
      Assignment before = group.shards.get(shard);
      boolean wanted =
          before == null
              ? group.assignedTo(worker) < target
              : before.worker() == worker && before.status() == Status.RESERVED;
      if (wanted && group.ownedBy(worker).size() < worker.max() && fitsIntoStep()) {
        group.shards.put(
            shard, new Assignment(worker, Status.KEPT, model.history.next(), model.now, 0));
        granted.add(shard);
      }
    }
    group.report(ShardChange.ACQUIRED, worker, granted);
  }

  private void move(Worker worker, int target) {
    List<Integer> moving = new ArrayList<>();
    long releaseBy = model.now + model.leases.running.get(worker.lease).ttl;
    for (int shard : surplus(worker, Status.KEPT, target)) {
      if (fitsIntoStep()) {
        Assignment kept = group.shards.get(shard);
        group.shards.put(
            shard, new Assignment(worker, Status.MOVING, kept.token(), kept.since(), releaseBy));
        moving.add(shard);
      }
    }
    group.report(ShardChange.MOVING, worker, moving);
  }

  /** Counts one more shard, or asks for another step. */
  private boolean fitsIntoStep() {
    if (grantsAndMoves == model.shards.stepSize) {
      group.nextStep = model.now;
      return false;
    }
    grantsAndMoves++;
    return true;
  }
}

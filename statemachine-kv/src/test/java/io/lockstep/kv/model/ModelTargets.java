package io.lockstep.kv.model;

import io.lockstep.kv.map.Digest;
import io.lockstep.kv.model.ModelGroup.Worker;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;

/** Contract (Shards): the share of each worker. */
record ModelTargets(ModelGroup group) {
  /** The targets while the group waits for its initial delay. */
  Map<Worker, Integer> unchanged() {
    return map(group.workers(_ -> true), this::retained);
  }

  /** Workers of last resort get the shards that no regular worker can take. */
  Map<Worker, Integer> at(long now) {
    List<Worker> regular = group.workers(worker -> !worker.isLastResort(now));
    List<Worker> lastResort = group.workers(worker -> worker.isLastResort(now));
    Map<Worker, Integer> targets = ofRegular(regular, Worker::limit);
    Map<Worker, Integer> withoutBroken =
        ofRegular(regular, worker -> group.isBroken(worker) ? retained(worker) : worker.limit());
    if (!lastResort.isEmpty() && sum(withoutBroken) < sum(targets)) {
      targets = withoutBroken;
    }
    for (Worker worker : lastResort) {
      targets.put(worker, 0);
    }
    addRest(targets, lastResort, this::retained);
    addRest(targets, lastResort, Worker::limit);
    addRest(targets, group.workers(worker -> worker.lease != null), Worker::limit);
    return targets;
  }

  /** Active workers give up only the shards that workers without a running delay still need. */
  Map<Worker, Integer> limits(Map<Worker, Integer> targets, long now) {
    Map<Worker, Integer> limits = new HashMap<>(targets);
    List<Worker> waiting =
        group.workers(one -> now < one.delayEnd && group.assignedTo(one) < targets.get(one));
    if (waiting.isEmpty()) {
      return limits;
    }
    group.workers(Worker::isActive).forEach(one -> limits.merge(one, retained(one), Math::max));
    int unclaimed =
        waiting.stream().mapToInt(one -> targets.get(one) - group.assignedTo(one)).sum();
    while (sum(limits) - unclaimed > group.count && !limits.equals(targets)) {
      List<Worker> order = new ArrayList<>(group.workers.values());
      order.sort(Comparator.comparingInt(worker -> targets.get(worker) - limits.get(worker)));
      limits.merge(order.getFirst(), -1, Integer::sum);
    }
    return limits;
  }

  private int retained(Worker worker) {
    return Math.min(worker.limit(), group.assignedTo(worker));
  }

  /** An absent worker gets no more than its reservation. */
  private Map<Worker, Integer> ofRegular(List<Worker> workers, ToIntFunction<Worker> limit) {
    Map<Worker, Integer> limits = map(workers, limit);
    Map<Worker, Integer> assigned = map(workers, group::assignedTo);
    Map<Worker, Integer> targets = divide(group.count, workers, limits, assigned, group.ranked);
    List<Worker> away = group.workers(worker -> worker.lease == null);
    if (away.stream().allMatch(worker -> targets.get(worker) <= assigned.get(worker))) {
      return targets;
    }
    away.forEach(worker -> limits.merge(worker, assigned.get(worker), Math::min));
    return divide(group.count, workers, limits, assigned, group.ranked);
  }

  private void addRest(
      Map<Worker, Integer> targets, List<Worker> workers, ToIntFunction<Worker> limit) {
    divide(
            group.count - sum(targets),
            workers,
            map(workers, worker -> limit.applyAsInt(worker) - targets.get(worker)),
            map(workers, worker -> group.assignedTo(worker) - targets.get(worker)),
            false)
        .forEach((worker, more) -> targets.merge(worker, more, Integer::sum));
  }

  /** Gives any worker that reaches its limit that limit, and starts again with the others. */
  private Map<Worker, Integer> divide(
      int shards,
      List<Worker> workers,
      Map<Worker, Integer> limits,
      Map<Worker, Integer> assigned,
      boolean ranked) {
    int weights = workers.stream().mapToInt(worker -> worker.options.weight()).sum();
    Map<Worker, Integer> targets = new HashMap<>();
    Map<Worker, Integer> fractions = new HashMap<>();
    for (Worker worker : workers) {
      int limit = limits.get(worker);
      targets.put(worker, shards * worker.options.weight() / weights);
      fractions.put(worker, shards * worker.options.weight() % weights);
      if (targets.get(worker) >= limit) {
        List<Worker> others = workers.stream().filter(other -> other != worker).toList();
        Map<Worker, Integer> withLimit = divide(shards - limit, others, limits, assigned, ranked);
        withLimit.put(worker, limit);
        return withLimit;
      }
    }
    // The sorts are stable, so the last one has precedence.
    List<Worker> order = new ArrayList<>(workers);
    order.removeIf(worker -> fractions.get(worker) == 0);
    if (group.ranked) {
      order.sort(
          Comparator.comparingLong(one -> new Digest(0).add(group.name).add(one.name).value()));
    }
    order.sort(Comparator.comparingInt(worker -> -fractions.get(worker)));
    if (ranked) {
      List<Worker> winners = order.stream().limit(shards - sum(targets)).toList();
      order.removeIf(worker -> targets.get(worker) == 0);
      winners.forEach(worker -> targets.merge(worker, 1, Math::max));
    }
    order.sort(Comparator.comparing(worker -> worker.lease == null));
    order.sort(Comparator.comparing(worker -> assigned.get(worker) <= targets.get(worker)));
    for (Worker worker : order) {
      if (sum(targets) < shards) {
        targets.merge(worker, 1, Integer::sum);
      }
    }
    return targets;
  }

  private static Map<Worker, Integer> map(List<Worker> workers, ToIntFunction<Worker> value) {
    Map<Worker, Integer> map = new HashMap<>();
    workers.forEach(worker -> map.put(worker, value.applyAsInt(worker)));
    return map;
  }

  private static int sum(Map<Worker, Integer> numbers) {
    return numbers.values().stream().mapToInt(Integer::intValue).sum();
  }
}

package io.lockstep.kv.model;

import io.lockstep.kv.model.ModelGroup.Assignment;
import io.lockstep.kv.model.ModelGroup.Status;
import io.lockstep.kv.model.ModelGroup.Worker;
import io.lockstep.kv.watch.Event.ShardChange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Contract (Shards): how one step passes given-back shards on. */
final class ModelRounds {
  private final ModelRebalance step;
  private final ModelGroup group;
  private final long now;
  private final Map<Worker, Integer> owned = new HashMap<>();
  private final Map<Worker, Integer> awaited = new HashMap<>();

  /** The workers that own or will get a shard that they have given back. */
  private final Set<Worker> retrying = new HashSet<>();

  ModelRounds(ModelRebalance step, ModelGroup group, Map<Worker, Integer> targets, long now) {
    this.step = step;
    this.group = group;
    this.now = now;
    for (Worker worker : group.workers.values()) {
      int lacking = Math.max(0, targets.get(worker) - group.assignedTo(worker));
      owned.put(worker, group.ownedBy(worker).size());
      if (group.givenBackBy(worker).stream().anyMatch(group.ownedBy(worker)::contains)) {
        retrying.add(worker);
      }
      awaited.put(worker, lacking + group.shardsOf(worker, Status.RESERVED).size());
    }
  }

  void run() {
    Map<Integer, Assignment> before = new TreeMap<>(group.shards);
    before.keySet().retainAll(group.givenBack.keySet());
    List<Integer> granted = new ArrayList<>();
    List<Integer> moved = new ArrayList<>();
    for (int shard : group.givenBack.keySet()) {
      if (!before.containsKey(shard) && now >= group.delayEnd && place(shard)) {
        granted.add(shard);
      }
    }
    before.forEach((shard, grant) -> {
      ModelGivenBack given = group.givenBack.get(shard);
      if (grant.status() == Status.MOVING) {
        returnsTo(given).or(() -> next(given)).ifPresent(one -> book(one, given));
      }
    });
    before.forEach((shard, grant) -> {
      if (grant.status() == Status.KEPT && mustMove(group.givenBack.get(shard), grant)) {
        step.askToRelease(shard);
        moved.add(shard);
      }
    });
    report(ShardChange.ACQUIRED, granted);
    report(ShardChange.MOVING, moved);
  }

  private boolean place(int shard) {
    ModelGivenBack given = group.givenBack.get(shard);
    Optional<Worker> turn = returnsTo(given).isPresent() ? Optional.empty() : next(given);
    Optional<Worker> worker =
        returnsTo(given)
            .or(() -> turn)
            .or(() -> home(given).filter(home -> !home.isLastResort(now)))
            .or(() -> leastLoaded(this::hasRoom))
            .or(() -> leastLoaded(one -> one.lease != null && owned.get(one) < one.limit()));
    if (worker.isEmpty() || !step.fitsIntoStep()) {
      return false;
    }
    turn.ifPresent(one -> given.addTurn(one, now));
    book(worker.get(), given);
    step.assign(shard, worker.get());
    given.granted(now);
    setTimer(worker.get() == given.home ? now + ModelGivenBack.REPORT_MILLIS : given.pauseEnd);
    return true;
  }

  private boolean mustMove(ModelGivenBack given, Assignment grant) {
    Worker owner = grant.worker();
    if (owner.removed || now < group.delayEnd) {
      return owner.removed && beginMove(given, Optional.empty());
    }
    if (owner == given.home) {
      setTimer(Math.max(grant.since(), given.failedAt) + ModelGivenBack.REPORT_MILLIS);
    }
    boolean fails = given.ownerFails(now);
    Predicate<Worker> isBetter = other -> fails || !other.isLastResort(now);
    Optional<Worker> next = next(given).filter(isBetter);
    if (next.isPresent() && (fails || owner != given.home && owner.isLastResort(now))) {
      boolean moves = beginMove(given, next);
      if (moves && !fails) {
        given.undoTurn(owner);
      }
      return moves;
    }
    Optional<Worker> home = home(given).filter(isBetter).filter(one -> one != owner);
    if (now < given.pauseEnd) {
      setTimer(given.pauseEnd);
    } else if (home.isPresent()) {
      if (beginMove(given, home)) {
        given.nextRound();
        given.returning = true;
        return true;
      }
    } else if (fails
        && given.hasTurns()
        && (owner == given.home || !retrying.contains(given.home))) {
      given.nextRound();
      group.stepAt(now);
    }
    return false;
  }

  private boolean beginMove(ModelGivenBack given, Optional<Worker> next) {
    if (!step.fitsIntoStep()) {
      return false;
    }
    next.ifPresent(one -> book(one, given));
    given.ownerReported = false;
    return true;
  }

  private Optional<Worker> returnsTo(ModelGivenBack given) {
    return home(given).filter(_ -> given.returning);
  }

  private Optional<Worker> home(ModelGivenBack given) {
    return Optional.of(given.home).filter(this::hasRoom);
  }

  private Optional<Worker> next(ModelGivenBack given) {
    Predicate<Worker> candidate = one -> hasRoom(one) && given.isUntried(one, now);
    return leastLoaded(candidate.and(one -> !given.hasRegularTurns() && !one.isLastResort(now)))
        .or(() ->
            group.workers(candidate).stream()
                .min(
                    Comparator.<Worker, Boolean>comparing(one -> one.isLastResort(now))
                        .thenComparing(one -> one.lease)));
  }

  private Optional<Worker> leastLoaded(Predicate<Worker> filter) {
    return group.workers(filter).stream()
        .min(
            Comparator.<Worker, Boolean>comparing(one -> one.isLastResort(now))
                .thenComparing(one -> !group.givenBackBy(one).isEmpty())
                .thenComparingDouble(one -> (double) load(one) / one.options.weight())
                .thenComparing(one -> one.lease));
  }

  private boolean hasRoom(Worker worker) {
    return worker.lease != null && load(worker) < worker.limit();
  }

  private int load(Worker worker) {
    return owned.get(worker) + awaited.get(worker);
  }

  private void book(Worker worker, ModelGivenBack given) {
    if (worker == given.home) {
      retrying.add(worker);
    }
    owned.merge(worker, 1, Integer::sum);
  }

  private void setTimer(long millis) {
    group.stepAt((millis + 999) / 1_000 * 1_000);
  }

  private void report(ShardChange change, List<Integer> shards) {
    for (Worker worker : group.workers.values()) {
      group.report(
          change, worker, group.ownedBy(worker).stream().filter(shards::contains).toList());
    }
  }
}

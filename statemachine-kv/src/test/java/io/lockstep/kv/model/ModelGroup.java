package io.lockstep.kv.model;

import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.WorkerOptions;
import io.lockstep.kv.watch.Event.ShardChange;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A group in the model: one table of shards, which is scanned for every question. */
final class ModelGroup {
  enum Status {
    KEPT,
    MOVING,
    RESERVED
  }

  /** A shard that is granted to a worker, or reserved for it. */
  record Assignment(Worker worker, Status status, long token, long since, long releaseBy) {}

  static final class Worker {
    final String name;
    WorkerOptions options = WorkerOptions.DEFAULT;

    /** Null while the worker is away. */
    @Nullable LeaseId lease;

    boolean removed;
    boolean draining;
    long graceEnd;

    /** The sum of the earlier absences that count against the grace. */
    long usedGrace;

    boolean graceUsedUp;

    /** The time from which the lease has lived long enough to renew the grace. */
    long stableAt;

    long delayEnd;

    Worker(String name) {
      this.name = name;
    }

    int max() {
      return options.max() == 0 ? Integer.MAX_VALUE : options.max();
    }

    /** The most shards in its share. */
    int limit() {
      return removed || lease == null && (draining || graceUsedUp) ? 0 : max();
    }

    boolean isActive() {
      return lease != null && !removed && !draining;
    }

    boolean isInCrashLoop(long now) {
      return graceUsedUp && (lease == null || now < stableAt);
    }

    boolean isLastResort(long now) {
      return lease != null && !removed && (draining || isInCrashLoop(now));
    }

    /** The sum of the absences of a worker that is away. */
    long absence(long now) {
      return usedGrace + now - (graceEnd - options.graceMillis());
    }
  }

  final Bytes name;
  final TreeMap<String, Worker> workers = new TreeMap<>();
  final TreeMap<Integer, Assignment> shards = new TreeMap<>();
  final TreeMap<Integer, ModelGivenBack> givenBack = new TreeMap<>();
  int count;

  /** The count that the workers know. It follows {@code count} when no grant is in the way. */
  int announced;

  boolean ranked;

  /** The time of the join that began the initial delay. */
  long delayStart;

  long delayEnd;
  String creator = "";

  /** The time from which an empty entry runs a step. */
  long nextStep = Long.MAX_VALUE;

  private final ModelHistory history;

  ModelGroup(Bytes name, int count, ModelHistory history) {
    this.name = name;
    this.count = count;
    this.announced = count;
    this.history = history;
  }

  void stepAt(long time) {
    nextStep = Math.min(nextStep, time);
  }

  List<Worker> workers(Predicate<Worker> filter) {
    return workers.values().stream().filter(filter).toList();
  }

  /** The ends of the initial delay, the rebalance delays and the crash loops. */
  List<Long> delayEnds() {
    List<Long> ends = new ArrayList<>(List.of(delayEnd));
    for (Worker worker : workers.values()) {
      ends.add(worker.delayEnd);
      ends.add(worker.graceUsedUp ? worker.stableAt : 0);
    }
    return ends;
  }

  List<Integer> givenBackBy(Worker home) {
    return givenBack.keySet().stream().filter(shard -> givenBack.get(shard).home == home).toList();
  }

  boolean isBroken(Worker worker) {
    int given = givenBackBy(worker).size();
    return worker.lease != null && given > 0 && given == assignedTo(worker);
  }

  /** Ends the records of given-back shards. */
  void clear(List<Integer> numbers) {
    numbers.forEach(givenBack::remove);
    if (!numbers.isEmpty()) {
      history.shards(ShardChange.CLEARED, this, "", null, numbers, "");
    }
  }

  List<Integer> shardsOf(Worker worker, Status... statuses) {
    return shards.keySet().stream()
        .filter(shard -> shards.get(shard).worker() == worker)
        .filter(shard -> List.of(statuses).contains(shards.get(shard).status()))
        .toList();
  }

  List<Integer> ownedBy(Worker worker) {
    return shardsOf(worker, Status.KEPT, Status.MOVING);
  }

  /** The number of shards that the worker can keep or get back, or has given back. */
  int assignedTo(Worker worker) {
    return givenBackBy(worker).size()
        + (int)
            shardsOf(worker, Status.KEPT, Status.RESERVED).stream()
                .filter(shard -> shard < count && !givenBack.containsKey(shard))
                .count();
  }

  List<Integer> unowned() {
    return IntStream.range(0, count).filter(shard -> !shards.containsKey(shard)).boxed().toList();
  }

  @Nullable Worker workerOf(LeaseId lease) {
    return workers.values().stream()
        .filter(worker -> lease.equals(worker.lease))
        .findAny()
        .orElse(null);
  }

  /** Ends grants or reservations. */
  void unassign(ShardChange change, Worker worker, List<Integer> numbers) {
    numbers.forEach(shards::remove);
    report(change, worker, numbers);
  }

  void removeWorker(Worker worker) {
    unassign(ShardChange.FREED, worker, shardsOf(worker, Status.RESERVED));
    workers.remove(worker.name);
    givenBackBy(worker).forEach(givenBack::remove);
    report(ShardChange.LEFT, worker);
  }

  void report(ShardChange change) {
    history.shards(change, this, "", null, List.of(), "");
  }

  void report(ShardChange change, Worker worker) {
    history.shards(change, this, worker.name, worker.lease, List.of(), "");
  }

  /** Adds an event, unless it would list no shards. */
  void report(ShardChange change, Worker worker, List<Integer> numbers) {
    if (!numbers.isEmpty()) {
      history.shards(change, this, worker.name, worker.lease, numbers, "");
    }
  }

  /** The bytes that the group would take with this count. */
  long weight(int withCount) {
    long surplus =
        shards.tailMap(withCount).values().stream()
            .filter(shard -> shard.status() != Status.RESERVED)
            .count();
    return 800 + 128 * (withCount + surplus) + 4_096L * workers.size() + 1_024L * givenBack.size();
  }
}

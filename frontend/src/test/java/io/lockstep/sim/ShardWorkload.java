package io.lockstep.sim;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.shard.ShardGroup;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.sim.Chance;
import io.lockstep.raft.sim.check.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * One group of shards with its workers, and an operator who resizes it, and drains and removes
 * workers. After the faults have ended, the workers run until the group is balanced. In every
 * second run some tasks fail for good; there each shard must be worked on if a worker can run it.
 */
final class ShardWorkload {
  static final Bytes GROUP = Bytes.utf8("orders");

  private static final int OPERATOR = 3_000;
  private static final int WORKERS = 4;
  private static final int COUNT_MAX = 20;
  private static final long OPERATOR_PAUSE_NANOS = 2_000_000_000;
  private static final long CHECK_NANOS = 50_000_000;

  /**
   * The slowest clusters commit only about twenty entries in a second. A given-back shard may also
   * wait for the pauses before its second and third round.
   */
  static final long BALANCE_NANOS = 120_000_000_000L;

  static final String WORKED_ON = "each shard is worked on if a worker can run it";

  private final SystemWorkload workload;
  private final Chance chance;
  private final ClientCalls calls;
  private final List<ShardWorkerClient> workers = new ArrayList<>();
  private final ShardTasks tasks = new ShardTasks();
  private boolean finished;

  ShardWorkload(SystemWorkload workload) {
    this.workload = workload;
    chance = Chance.of(workload.cluster().settings().seed(), "shard operator");
    calls = new ClientCalls(workload, OPERATOR, chance);
  }

  void start() {
    for (int i = 1; i <= WORKERS; i++) {
      workers.add(new ShardWorkerClient(workload, this, OPERATOR + i));
    }
    workers.forEach(ShardWorkerClient::turn);
    operate();
  }

  private void operate() {
    if (!workload.cluster().isHealed()) {
      String worker = workers.get(chance.below(WORKERS)).name;
      Command command =
          switch (chance.below(6)) {
            case 0 -> new Command.RemoveWorker(GROUP, worker);
            case 1, 2 -> new Command.DrainWorkers(GROUP, List.of(worker), false);
            case 3 ->
                new Command.DrainWorkers(
                    GROUP, workers.stream().map(one -> one.name).toList(), true);
            default ->
                new Command.ResizeGroup(GROUP, 1 + chance.below(COUNT_MAX), chance.below(2) == 0);
          };
      calls.otherNode();
      calls.submit(null, command, _ -> {});
      workload.simulation().after(chance.below(OPERATOR_PAUSE_NANOS), this::operate);
    }
  }

  boolean hasFailingTasks() {
    return workload.cluster().settings().seed() % 16 == 14;
  }

  /** Chooses the shards that a worker cannot run: none, some or all. */
  Set<Integer> failingShards(Chance ofWorker) {
    int inFour = hasFailingTasks() ? List.of(0, 1, 2, 4).get(ofWorker.below(4)) : 0;
    return IntStream.range(0, COUNT_MAX)
        .filter(_ -> ofWorker.below(4) < inFour)
        .boxed()
        .collect(Collectors.toSet());
  }

  /** Workers state a count only until the group exists. */
  int countToJoin() {
    return workload.witness().group(GROUP) == null ? COUNT_MAX : 0;
  }

  void started(ShardTasks.Task task) {
    try {
      tasks.start(task, workload.simulation().now());
      workload.tally().shardTasks.increment();
    } catch (Violation violation) {
      workload.cluster().invariants().report(violation);
    }
  }

  /** Stops the workers as soon as the group has settled. Fails the run if that takes too long. */
  void finish() {
    finishBy(workload.simulation().now() + BALANCE_NANOS);
  }

  boolean isFinished() {
    return finished;
  }

  private void finishBy(long deadline) {
    if (hasFailingTasks() ? isWorkedOn() : isBalanced()) {
      finished = true;
      workload.tally().shardChanges.addAll(workload.witness().shards().changes());
    } else if (workload.simulation().now() < deadline) {
      workload.simulation().after(CHECK_NANOS, () -> finishBy(deadline));
    } else {
      workload
          .cluster()
          .fail(
              hasFailingTasks() ? WORKED_ON : "a healed group becomes balanced",
              workers.stream()
                  .map(one -> one.options + " has " + one.shards() + " of " + one.count())
                  .toList()
                  .toString());
    }
  }

  /** Whether each shard has a running task, unless no worker with room can run it. */
  private boolean isWorkedOn() {
    ShardGroup group = workload.witness().group(GROUP);
    return group != null
        && workers.stream().allMatch(worker -> worker.count() == group.count())
        && IntStream.range(0, group.count())
            .allMatch(shard ->
                workers.stream().anyMatch(worker -> worker.shards().contains(shard))
                    || workers.stream().noneMatch(worker -> worker.couldRun(shard)));
  }

  /** Whether the cluster reports a balanced group, and the workers' tasks confirm it. */
  private boolean isBalanced() {
    ShardGroup group = workload.witness().group(GROUP);
    if (group == null || !group.isBalanced()) {
      return false;
    }
    int capacity = workers.stream().mapToInt(worker -> worker.options.capacity()).sum();
    List<Integer> running = workers.stream().flatMap(worker -> worker.shards().stream()).toList();
    return running.size() == Math.min(group.count(), capacity)
        && running.stream().allMatch(shard -> shard < group.count())
        && workers.stream().allMatch(worker -> worker.count() == group.count() && hasShare(worker));
  }

  /** Below its maximum, a worker may have less for its weight than another only by rounding. */
  private boolean hasShare(ShardWorkerClient worker) {
    int shards = worker.shards().size();
    if (shards >= worker.options.capacity()) {
      return shards == worker.options.capacity();
    }
    return workers.stream()
        .allMatch(other ->
            (other.shards().size() - 1) * worker.options.weight()
                < (shards + 1) * other.options.weight());
  }
}

package io.lockstep.sim;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.shard.ShardGroup;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.sim.Chance;
import io.lockstep.raft.sim.check.Violation;
import java.util.ArrayList;
import java.util.List;

/**
 * One group of shards with its workers, and an operator who resizes it and removes workers. After
 * the faults have ended, the workers run until the group is balanced.
 */
final class ShardWorkload {
  static final Bytes GROUP = Bytes.utf8("orders");

  private static final int OPERATOR = 3_000;
  private static final int WORKERS = 4;
  private static final int COUNT_MAX = 20;
  private static final long OPERATOR_PAUSE_NANOS = 2_000_000_000;
  private static final long CHECK_NANOS = 50_000_000;

  /** The slowest clusters commit only about twenty entries in a second. */
  static final long BALANCE_NANOS = 30_000_000_000L;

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
      Command command =
          chance.oneIn(3)
              ? new Command.RemoveWorker(GROUP, workers.get(chance.below(WORKERS)).name)
              : new Command.ResizeGroup(GROUP, 1 + chance.below(COUNT_MAX));
      calls.otherNode();
      calls.submit(null, command, _ -> {});
      workload.simulation().after(chance.below(OPERATOR_PAUSE_NANOS), this::operate);
    }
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

  /** Stops the workers as soon as the group is balanced. Fails the run if that takes too long. */
  void finish() {
    finishBy(workload.simulation().now() + BALANCE_NANOS);
  }

  boolean isFinished() {
    return finished;
  }

  private void finishBy(long deadline) {
    if (isBalanced()) {
      finished = true;
      workload.tally().shardChanges.addAll(workload.witness().shards().changes());
    } else if (workload.simulation().now() < deadline) {
      workload.simulation().after(CHECK_NANOS, () -> finishBy(deadline));
    } else {
      workload
          .cluster()
          .fail(
              "a healed group becomes balanced",
              workers.stream()
                  .map(one -> one.options + " has " + one.shards() + " of " + one.count())
                  .toList()
                  .toString());
    }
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
        .allMatch(
            other ->
                (other.shards().size() - 1) * worker.options.weight()
                    < (shards + 1) * other.options.weight());
  }
}

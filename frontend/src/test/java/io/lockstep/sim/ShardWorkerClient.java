package io.lockstep.sim;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.FailedShard;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.GuardKind;
import io.lockstep.kv.command.KeyCondition;
import io.lockstep.kv.command.LeaseBinding;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.RenewalResult;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.ShardName;
import io.lockstep.kv.command.ShardToken;
import io.lockstep.kv.command.WorkerOptions;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.sim.Chance;
import io.lockstep.service.SubmissionResult;
import io.lockstep.sim.ShardTasks.Task;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A worker of the group. It works on its shards while its lease is safe, and releases a moving
 * shard after the task has ended. It gives back the shards that it cannot run. While faults occur,
 * it also crashes, pauses, leaves, and delays its releases. It does not wait for responses, but
 * repeats its requests on a timer.
 */
final class ShardWorkerClient {
  private static final long MILLI = 1_000_000;
  private static final long TURN_NANOS = 20 * MILLI;
  private static final long RETRY_NANOS = 200 * MILLI;
  private static final long TIMEOUT_NANOS = 1_000 * MILLI;

  /** Even the slowest cluster renews a lease in this time. */
  private static final long HEALED_TTL_MILLIS = 5_000;

  final SystemWorkload workload;
  final Chance chance;
  final String name;
  final WorkerOptions options;

  private final ShardWorkload group;
  private final ClientCalls calls;
  private final Set<Integer> failing;
  private long ttlMillis;
  private final Map<Integer, Task> tasks = new TreeMap<>();

  /** Null while the worker has no lease. */
  private @Nullable ShardWatch watch;

  private int joins;
  private int checkpoints;
  private long safeUntil;
  private long pausedUntil;
  private long stuckUntil;
  private long nextLeaseRequest;
  private long nextRelease;
  private long nextReport;

  ShardWorkerClient(SystemWorkload workload, ShardWorkload group, int index) {
    this.workload = workload;
    this.group = group;
    chance = Chance.of(workload.cluster().settings().seed(), "shard worker " + index);
    calls = new ClientCalls(workload, index, chance);
    name = "w" + index;
    ttlMillis = chance.between(1_000, 1_800);
    options =
        new WorkerOptions(
            1 + chance.below(3),
            chance.oneIn(4) ? 1 + chance.below(4) : 0,
            chance.oneIn(2) ? chance.between(1, 2_500) : 0,
            chance.oneIn(3) ? chance.between(1, 500) : 0,
            chance.oneIn(3) ? chance.between(1, 1_500) : 0);
    failing = group.failingShards(chance);
  }

  long now() {
    return workload.simulation().now();
  }

  long pausedUntil() {
    return pausedUntil;
  }

  /** The shards on which the worker works now. */
  List<Integer> shards() {
    return tasks.keySet().stream().filter(shard -> tasks.get(shard).until > now()).toList();
  }

  /** Whether the task of a shard would work here, and the worker has room for it. */
  boolean couldRun(int shard) {
    return !failing.contains(shard)
        && watch != null
        && (watch.grants.containsKey(shard) || watch.grants.size() < options.capacity());
  }

  /** The count of the group as the worker knows it; 0 without a safe lease. */
  int count() {
    return watch == null || now() >= safeUntil ? 0 : watch.count;
  }

  void turn() {
    if (group.isFinished()) {
      return;
    }
    if (watch == null) {
      join();
    } else if (watch.ended || watch.removed && watch.grants.isEmpty() || stopsAfterDrain(watch)) {
      leave(watch.lease);
    } else {
      work(watch);
    }
    long delay = chance.between(1, 2 * TURN_NANOS);
    workload.simulation().at(Math.max(pausedUntil, now() + delay), this::turn);
  }

  /** Where tasks fail, a draining worker stays, because it may be the last that can run one. */
  private boolean stopsAfterDrain(ShardWatch known) {
    return known.draining && !group.hasFailingTasks() && workload.cluster().isHealed();
  }

  private void work(ShardWatch known) {
    // After a pause, this write may have an outdated token.
    if (!workload.cluster().isHealed() && !tasks.isEmpty() && chance.oneIn(16)) {
      writeCheckpoint(List.copyOf(tasks.values()).get(chance.below(tasks.size())));
    }
    known.maintain();
    stopTasks(known);
    startTasks(known);
    release(known);
    giveBack(known);
    renew(known);
    if (!workload.cluster().isHealed() && chance.oneIn(80)) {
      injectFault(known.lease);
    }
  }

  private void injectFault(LeaseId lease) {
    long end = now() + chance.below(ttlMillis * 3 / 2) * MILLI;
    switch (chance.below(4)) {
      case 0 -> restart();
      case 1 -> leave(lease);
      case 2 -> pausedUntil = end;
      default -> stuckUntil = end;
    }
  }

  /** The task of a moving shard needs a few turns to end. */
  private void stopTasks(ShardWatch known) {
    for (Task task : tasks.values()) {
      if (known.moving.contains(task.grant) && now() >= stuckUntil && chance.oneIn(3)) {
        task.until = Math.min(task.until, now());
      }
    }
    tasks.values().removeIf(task -> task.until <= now());
  }

  private void startTasks(ShardWatch known) {
    for (ShardToken grant : known.grants.values()) {
      if (now() < safeUntil && !known.moving.contains(grant) && !tasks.containsKey(grant.shard())) {
        // A failing task ends at once, but it too must never overlap with another.
        boolean fails = failing.contains(grant.shard());
        Task task = new Task(grant, known.lease, fails ? now() : safeUntil);
        tasks.put(grant.shard(), task);
        group.started(task);
      }
    }
  }

  private void release(ShardWatch known) {
    List<ShardToken> idle =
        known.grants.values().stream()
            .filter(grant -> known.moving.contains(grant) && !tasks.containsKey(grant.shard()))
            .toList();
    if (!idle.isEmpty() && now() >= nextRelease) {
      nextRelease = now() + TIMEOUT_NANOS;
      send(
          null,
          new Command.ReleaseShards(ShardWorkload.GROUP, known.lease, idle),
          result -> {
            nextRelease = now() + RETRY_NANOS;
            if (result instanceof Failure.OfShards) {
              workload.cluster().fail("a worker can release its moving shards", result.toString());
            }
          });
    }
  }

  private void giveBack(ShardWatch known) {
    List<FailedShard> failed =
        known.grants.values().stream()
            .filter(grant -> failing.contains(grant.shard()) && !known.moving.contains(grant))
            .map(grant -> new FailedShard(grant, "fails on " + name))
            .toList();
    if (!failed.isEmpty() && now() >= nextReport) {
      nextReport = now() + TIMEOUT_NANOS / 2;
      send(null, new Command.GiveBackShards(ShardWorkload.GROUP, known.lease, failed), _ -> {});
    }
  }

  /** Repeats one idempotency key until an attempt has a result. */
  private void join() {
    long sentAt = now();
    if (sentAt < nextLeaseRequest) {
      return;
    }
    nextLeaseRequest = sentAt + TIMEOUT_NANOS;
    long ttl = workload.cluster().isHealed() ? HEALED_TTL_MILLIS : ttlMillis;
    int number = joins;
    Bytes key = Bytes.utf8("join-" + number);
    send(
        new RequestKey(name, key, key),
        new Command.JoinGroup(
            ShardWorkload.GROUP, group.countToJoin(), name, options, ttl, chance.nextLong()),
        result -> {
          if (number == joins) {
            joins++;
            nextLeaseRequest = sentAt + RETRY_NANOS;
            if (result instanceof Result.GroupJoined joined) {
              watch = new ShardWatch(this, joined.lease());
              ttlMillis = joined.ttlMillis();
              prolong(sentAt, joined.expiresInMillis());
            }
          }
        });
  }

  private void renew(ShardWatch known) {
    long sentAt = now();
    if (sentAt < nextLeaseRequest) {
      return;
    }
    nextLeaseRequest = sentAt + ttlMillis * MILLI / 5;
    send(
        null,
        new Command.Renew(List.of(new Renewal.OfLease(known.lease))),
        result -> {
          if (known == watch
              && result instanceof Result.Renewed renewed
              && renewed.results().getFirst() instanceof RenewalResult.Alive alive) {
            prolong(sentAt, alive.expiresInMillis());
          }
        });
  }

  /** A task that has ended in doubt must start again. */
  private void prolong(long sentAt, long expiresInMillis) {
    safeUntil = Math.max(safeUntil, workload.safeUntil(sentAt, expiresInMillis));
    shards().forEach(shard -> tasks.get(shard).until = safeUntil);
  }

  private void writeCheckpoint(Task task) {
    Bytes shard = new ShardName(ShardWorkload.GROUP, task.grant.shard()).text();
    LockGuard guard = new LockGuard(GuardKind.SHARD, shard, task.grant.token(), null);
    send(
        null,
        KeyCalls.put(
            shard.utf8(),
            name + "-" + ++checkpoints,
            new LeaseBinding.Detach(),
            new KeyCondition.Always(),
            List.of(guard)),
        _ -> {});
  }

  private void leave(LeaseId lease) {
    restart();
    send(null, new Command.LeaseRevoke(lease), _ -> {});
  }

  /** Ends all work and forgets the lease, as a crash does. */
  private void restart() {
    shards().forEach(shard -> tasks.get(shard).until = now());
    tasks.clear();
    Objects.requireNonNull(watch).close();
    watch = null;
    safeUntil = 0;
    pausedUntil = now() + chance.below(workload.cluster().isHealed() ? 100 : 1_000) * MILLI;
  }

  private void send(@Nullable RequestKey key, Command command, Consumer<Result> then) {
    calls.otherNode();
    calls.submit(
        key,
        command,
        answer -> {
          if (answer instanceof SubmissionResult.Done done) {
            then.accept(done.applied().result());
          }
        });
  }
}

package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.b;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.GuardKind;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.ShardLimits;
import io.lockstep.kv.command.ShardToken;
import io.lockstep.kv.command.WorkerOptions;
import io.lockstep.kv.shard.ShardGrant;
import io.lockstep.kv.shard.ShardGroup;
import io.lockstep.kv.shard.ShardWorker;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;

/** The group "orders" in a {@link TestMachine}, with workers that act only when a test says so. */
final class TestGroup {
  static final Bytes NAME = b("orders");
  static final long TTL = 10_000;

  final TestMachine cluster;

  TestGroup(TestMachine cluster) {
    this.cluster = cluster;
  }

  static Command joinCommand(int count, String worker, WorkerOptions options) {
    return new Command.JoinGroup(NAME, count, worker, options, TTL, 5);
  }

  ShardGroup state() {
    return cluster.view().shards().groups().require(NAME);
  }

  ShardWorker worker(String name) {
    return state().workers().require(name);
  }

  LeaseId join(int count, String worker) {
    return join(count, worker, WorkerOptions.DEFAULT);
  }

  LeaseId join(int count, String worker, WorkerOptions options) {
    return cluster.apply(Result.GroupJoined.class, joinCommand(count, worker, options)).lease();
  }

  void leave(String worker) {
    cluster.apply(Result.LeaseRevoked.class, new Command.LeaseRevoke(worker(worker).lease()));
  }

  void resize(int count) {
    cluster.apply(Result.Done.class, new Command.ResizeGroup(NAME, count));
  }

  Command releaseCommand(String worker, List<Integer> shards) {
    return new Command.ReleaseShards(
        NAME,
        worker(worker).lease(),
        shards.stream().map(shard -> new ShardToken(shard, token(shard))).toList());
  }

  /** Applies empty entries as a leader would, and returns their number. */
  int runSteps() {
    int steps = 0;
    for (; cluster.machine.nextDueMillis() < cluster.now; steps++) {
      assertTrue(steps < 10_000, "the steps end");
      cluster.tick();
    }
    return steps;
  }

  /** Lets all workers release their moving shards. Returns the number of releases. */
  int settle() {
    int released = 0;
    for (runSteps(); !state().moves().isEmpty(); runSteps()) {
      for (ShardWorker worker : state().workerList()) {
        List<Integer> moving = worker.moving().first(ShardLimits.RELEASES_MAX).list();
        if (!moving.isEmpty()) {
          assertEquals(
              new Result.ShardsReleased(moving.size()),
              cluster.apply(releaseCommand(worker.name(), moving)));
          released += moving.size();
        }
      }
    }
    return released;
  }

  /** Lets time pass while only these workers renew. */
  void pass(long millis, String... renewing) {
    for (long left = millis; left > 0; left -= TTL / 2) {
      cluster.after(Math.min(left, TTL / 2));
      for (String name : renewing) {
        cluster.renewLease(worker(name).lease());
      }
      runSteps();
    }
  }

  long token(int shard) {
    return state().grants().require(shard).token();
  }

  String owner(int shard) {
    ShardGrant grant = state().grants().get(shard);
    return grant == null ? null : grant.worker();
  }

  /** The number of shards of each worker, in the order of their names. */
  List<Integer> counts() {
    return state().workerList().stream().map(ShardWorker::ownedCount).toList();
  }

  static Command guardedPut(String shard, long token) {
    return TestMachine.guarded(
        "offset", "1", new LockGuard(GuardKind.SHARD, b(shard), token, null));
  }

  boolean accepts(int shard, long token) {
    return cluster.apply(guardedPut("orders/" + shard, token)) instanceof Result.KeyPut;
  }
}

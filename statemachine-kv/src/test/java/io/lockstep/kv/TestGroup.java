package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.b;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.FailedShard;
import io.lockstep.kv.command.GuardKind;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.ShardLimits;
import io.lockstep.kv.command.ShardToken;
import io.lockstep.kv.command.WorkerOptions;
import io.lockstep.kv.shard.ShardGrant;
import io.lockstep.kv.shard.ShardGroup;
import io.lockstep.kv.shard.ShardWorker;
import io.lockstep.kv.snapshot.KvSnapshot;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.EventLog;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.stream.LongStream;

/** The group "orders" in a {@link TestMachine}, with workers that act only when a test says so. */
final class TestGroup {
  static final Bytes NAME = b("orders");
  static final long TTL = 10_000;

  final TestMachine cluster;
  private final Bytes name;

  TestGroup(TestMachine cluster) {
    this(cluster, NAME);
  }

  TestGroup(TestMachine cluster, Bytes name) {
    this.cluster = cluster;
    this.name = name;
  }

  static TestGroup atFourthLevel() {
    TestMachine cluster = new TestMachine();
    cluster.apply(new Command.RaiseLevel(Level.FOURTH));
    return new TestGroup(cluster);
  }

  static Command joinCommand(int count, String worker, WorkerOptions options) {
    return new Command.JoinGroup(NAME, count, worker, options, TTL, 5);
  }

  ShardGroup state() {
    return cluster.view().shards().groups().require(name);
  }

  ShardWorker worker(String worker) {
    return state().workers().require(worker);
  }

  LeaseId join(int count, String worker) {
    return join(count, worker, WorkerOptions.DEFAULT);
  }

  LeaseId join(int count, String worker, WorkerOptions options) {
    return cluster
        .apply(
            Result.GroupJoined.class, new Command.JoinGroup(name, count, worker, options, TTL, 5))
        .lease();
  }

  void leave(String worker) {
    cluster.apply(Result.LeaseRevoked.class, new Command.LeaseRevoke(worker(worker).lease()));
  }

  void resize(int count) {
    cluster.apply(Result.Done.class, new Command.ResizeGroup(name, count, false));
  }

  void resizeKeepingTasks(int count) {
    cluster.apply(Result.Done.class, new Command.ResizeGroup(name, count, true));
  }

  Command releaseCommand(String worker, List<Integer> shards) {
    return new Command.ReleaseShards(
        name,
        worker(worker).lease(),
        shards.stream().map(shard -> new ShardToken(shard, token(shard))).toList());
  }

  Command giveBackCommand(String worker, List<Integer> shards) {
    return new Command.GiveBackShards(
        name,
        worker(worker).lease(),
        shards.stream()
            .map(shard -> new FailedShard(new ShardToken(shard, token(shard)), "failed"))
            .toList());
  }

  /** Returns the number of shards that must move. */
  long giveBack(String worker, List<Integer> shards) {
    return cluster.apply(Result.ShardsGivenBack.class, giveBackCommand(worker, shards)).moving();
  }

  void drain(String... workers) {
    cluster.apply(
        Result.WorkersDrained.class, new Command.DrainWorkers(name, List.of(workers), false));
  }

  /** The number of grants in the history. */
  long grantCount() {
    EventLog log = ((KvSnapshot) cluster.machine.snapshot()).state().log();
    return LongStream.rangeClosed(1, cluster.revision())
        .filter(log::contains)
        .mapToObj(log::at)
        .flatMap(revision -> revision.events().stream())
        .mapToInt(event ->
            event instanceof Event.OfShard change && change.change() == Event.ShardChange.ACQUIRED
                ? change.shards().size()
                : 0)
        .sum();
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
      for (String worker : renewing) {
        cluster.renewLease(worker(worker).lease());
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

package io.lockstep.kv.random;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.FailedShard;
import io.lockstep.kv.command.GuardKind;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.ShardToken;
import io.lockstep.kv.command.WorkerOptions;
import io.lockstep.kv.shard.ShardGrant;
import io.lockstep.kv.shard.ShardGroup;
import io.lockstep.kv.shard.ShardTable;
import io.lockstep.kv.shard.ShardWorker;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Generates the commands and guards of shard groups. Results contain no grants, so it reads them
 * from the state, and sometimes from an earlier one.
 */
final class ShardGenerator {
  /** The second name is also the name of a shard in the first group. */
  private static final List<Bytes> GROUPS = List.of(Bytes.utf8("a"), Bytes.utf8("a/1"));

  private static final int WORKERS = 6;

  private final SplittableRandom random;
  private final LockGenerator.Names names;
  private final Remembered<ShardTable> tables;
  private boolean fifthLevel;
  private boolean tenthLevel;

  ShardGenerator(SplittableRandom random, LockGenerator.Names names) {
    this.random = random;
    this.names = names;
    tables = new Remembered<>(random);
    tables.add(ShardTable.EMPTY);
  }

  void observe(ShardTable table) {
    tables.add(table);
  }

  void addFifthLevel() {
    fifthLevel = true;
  }

  void addTenthLevel() {
    tenthLevel = true;
  }

  Command next() {
    ShardGroup group = group();
    Bytes name = names.invalid() ? unusualName() : group.name();
    if (fifthLevel && oneIn(4)) {
      return oneIn(4) ? drain(name, group) : giveBack(name, group);
    }
    return switch (random.nextInt(16)) {
      case 0, 1, 2, 3, 4 -> join(name, group.count());
      case 5 -> resize(name, group);
      case 6 -> oneIn(2) ? new Command.DeleteGroup(name) : new Command.RemoveWorker(name, worker());
      case 7, 8 -> new Command.LeaseRevoke(lease(group));
      case 9, 10 -> new Command.Renew(List.of(new Renewal.OfLease(lease(group))));
      default -> release(name, group);
    };
  }

  private Command join(Bytes name, int presentCount) {
    WorkerOptions options =
        new WorkerOptions(
            oneIn(2) ? 1 : random.nextInt(1, oneIn(10) ? 1_001 : 5),
            oneIn(4) ? random.nextInt(1, 6) : 0,
            oneIn(2) ? random.nextInt(1, 5_000) : 0,
            delay(),
            delay());
    int count = oneIn(4) ? 0 : oneIn(10) ? count() : presentCount;
    return new Command.JoinGroup(name, count, worker(), options, names.ttl(), random.nextLong());
  }

  /** Often repeats or takes back a resize that still waits. */
  private Command resize(Bytes name, ShardGroup group) {
    int count =
        group.isResizing() && oneIn(2)
            ? any(List.of(group.count(), group.previousCount()))
            : count();
    int ifCount = tenthLevel && oneIn(4) ? any(List.of(group.count(), count)) : 0;
    return new Command.ResizeGroup(name, count, !tenthLevel || oneIn(2), ifCount);
  }

  private long delay() {
    return fifthLevel && oneIn(3) ? random.nextInt(1, 3_000) : 0;
  }

  private Command drain(Bytes name, ShardGroup group) {
    List<String> workers = new ArrayList<>();
    for (int left = random.nextInt(3); left >= 0; left--) {
      workers.add(
          group.workers().isEmpty() || oneIn(8) ? worker() : any(group.workerList()).name());
    }
    boolean cancel = group.drainingCount() > 0 ? !oneIn(3) : oneIn(8);
    if (cancel) {
      group.workerList().stream()
          .filter(ShardWorker::draining)
          .forEach(worker -> workers.add(worker.name()));
    }
    return new Command.DrainWorkers(name, workers, cancel);
  }

  /** Names shards of one worker, often those that it has borrowed, and often all of them. */
  private Command giveBack(Bytes name, ShardGroup group) {
    List<ShardWorker> owners =
        group.workerList().stream().filter(worker -> worker.ownedCount() > 0).toList();
    if (owners.isEmpty() || oneIn(10)) {
      return new Command.GiveBackShards(name, lease(group), List.of(failed(anyShard(group))));
    }
    ShardWorker worker = any(owners);
    boolean all = oneIn(3);
    List<FailedShard> shards = new ArrayList<>();
    for (int shard : worker.owned().list()) {
      if (all || group.givenBack().shards().contains(shard)) {
        shards.add(failed(withToken(group, shard)));
      }
    }
    shards.add(failed(withToken(group, any(worker.owned().list()))));
    return new Command.GiveBackShards(name, worker.requireLease(), shards);
  }

  private FailedShard failed(ShardToken grant) {
    return new FailedShard(grant, any(List.of("", "exit status 1", "\u00e9".repeat(100))));
  }

  /** Mostly names moving shards of one worker, in any order and with repetitions. */
  private Command release(Bytes name, ShardGroup group) {
    List<ShardWorker> asked =
        group.workerList().stream().filter(worker -> !worker.moving().isEmpty()).toList();
    if (asked.isEmpty() || oneIn(10)) {
      return new Command.ReleaseShards(
          name, oneIn(4) ? names.lease() : lease(group), List.of(anyShard(group)));
    }
    ShardWorker worker = any(asked);
    List<ShardToken> shards = new ArrayList<>();
    for (int left = random.nextInt(3 * worker.moving().size()); left >= 0; left--) {
      shards.add(withToken(group, any(worker.moving().list())));
    }
    if (oneIn(8)) {
      shards.add(anyShard(group));
    }
    return new Command.ReleaseShards(name, worker.requireLease(), shards);
  }

  LockGuard guard() {
    ShardGroup group = group();
    ShardToken shard = anyShard(group);
    ShardGrant grant = group.grants().get(shard.shard());
    String separator = oneIn(10) ? any(List.of("", "/0", "/+", "//", "/10000")) : "/";
    LeaseId lease = grant == null || oneIn(5) ? lease(group) : grant.lease();
    return new LockGuard(
        GuardKind.SHARD,
        Bytes.utf8(group.name().utf8() + separator + shard.shard()),
        shard.token(),
        oneIn(2) ? null : lease);
  }

  /** The first group is busy, and the other one is often without workers. */
  private ShardGroup group() {
    Bytes name = GROUPS.get(oneIn(5) ? 1 : 0);
    ShardGroup group = (oneIn(8) ? tables.any() : tables.all().getLast()).groups().get(name);
    return group == null ? ShardGroup.empty(name, "", count()) : group;
  }

  private Bytes unusualName() {
    return Bytes.wrap(new byte[any(List.of(0, 255, 256))]);
  }

  private ShardToken anyShard(ShardGroup group) {
    return withToken(group, random.nextInt(group.count() + 1));
  }

  private ShardToken withToken(ShardGroup group, int shard) {
    ShardGrant grant = group.grants().get(shard);
    return new ShardToken(shard, grant == null ? 1 : grant.token() - (oneIn(12) ? 1 : 0));
  }

  private LeaseId lease(ShardGroup group) {
    LeaseId lease = group.workers().isEmpty() ? null : any(group.workerList()).lease();
    return lease == null ? names.lease() : lease;
  }

  /** Sometimes there are fewer shards than workers, or more than fit into one word of a set. */
  private int count() {
    return random.nextInt(1, oneIn(10) ? 80 : 16);
  }

  private String worker() {
    return "w" + random.nextInt(WORKERS);
  }

  private boolean oneIn(int times) {
    return random.nextInt(times) == 0;
  }

  private <T> T any(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }
}

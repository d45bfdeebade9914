package io.lockstep.kv.random;

import io.lockstep.kv.command.Command;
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

  ShardGenerator(SplittableRandom random, LockGenerator.Names names) {
    this.random = random;
    this.names = names;
    tables = new Remembered<>(random);
    tables.add(ShardTable.EMPTY);
  }

  void observe(ShardTable table) {
    tables.add(table);
  }

  Command next() {
    ShardGroup group = group();
    Bytes name = names.invalid() ? unusualName() : group.name();
    return switch (random.nextInt(16)) {
      case 0, 1, 2, 3, 4 -> join(name, group.count());
      case 5 -> new Command.ResizeGroup(name, count());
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
            oneIn(2) ? random.nextInt(1, 5_000) : 0);
    int count = oneIn(4) ? 0 : oneIn(10) ? count() : presentCount;
    return new Command.JoinGroup(name, count, worker(), options, names.ttl(), random.nextLong());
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

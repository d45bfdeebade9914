package io.lockstep.kv.shard;

import io.lockstep.kv.command.FieldCodec;
import io.lockstep.kv.command.Fields;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.ShardCodec;
import io.lockstep.kv.command.ShardLimits;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.spi.ItemReader;
import io.lockstep.raft.spi.ItemWriter;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;

/**
 * Encodes the groups in a snapshot: one item for each group, followed by one for each worker. From
 * {@link Level#FIFTH} on, the given-back shards follow.
 */
public final class ShardTableCodec {
  private ShardTableCodec() {}

  public static void write(ItemWriter out, ShardTable table, int level) throws IOException {
    Fields.writeCount(out, table.groups().size());
    for (ShardGroup group : table.groups().values()) {
      ByteWriter item = out.begin().bytes(group.name());
      if (level >= Level.FIFTH) {
        item.text(group.creator()).bool(group.ranked());
        item.varint(group.initialDelay().startMillis()).varint(group.initialDelay().endMillis());
      }
      item.varint(group.count());
      if (level >= Level.TENTH) {
        item.varint(group.previousCount());
      }
      item.i64(group.nextStepMillis()).varint(group.workers().size());
      out.end();
      for (ShardWorker worker : group.workerList()) {
        writeWorker(out.begin(), group, worker, level);
        out.end();
      }
      if (level >= Level.FIFTH) {
        GivenBackCodec.write(out, group.givenBack());
      }
    }
  }

  private static void writeWorker(ByteWriter out, ShardGroup group, ShardWorker worker, int level) {
    ShardCodec.write(out.text(worker.name()), worker.options(), level >= Level.FIFTH);
    Fields.write(out, worker.lease());
    out.bool(worker.removed());
    if (level >= Level.FIFTH) {
      out.bool(worker.draining());
    }
    out.varint(worker.graceEndMillis());
    if (level >= Level.FIFTH) {
      WorkerTimes times = worker.times();
      out.varint(times.usedGraceMillis()).varint(times.stableMillis());
      out.varint(times.delayEndMillis());
    }
    ShardCodec.writeShards(out, worker.reserved().list());
    List<Integer> owned = worker.owned().list();
    ShardCodec.writeShards(out, owned);
    for (Integer shard : owned) {
      ShardGrant grant = group.grants().require(shard);
      out.varint(grant.token()).varint(grant.sinceMillis()).varint(grant.releaseByMillis());
    }
  }

  public static ShardTable read(ItemReader in, int level) throws IOException {
    ShardTable table = ShardTable.EMPTY;
    for (long left = Fields.readCount(in); left > 0; left--) {
      ShardGroup group = readGroup(in, level);
      Fields.ascending(table.groups().lastKey(), group.name());
      table = table.with(group);
      for (ShardWorker worker : group.workerList()) {
        LeaseId lease = worker.lease();
        if (lease != null && table.leases().contains(lease)) {
          throw new Malformed("two workers have the same lease");
        }
        table = lease == null ? table : table.withLease(lease, group.name(), worker.name());
      }
    }
    return table;
  }

  private static ShardGroup readGroup(ItemReader in, int level) throws IOException {
    ByteReader item = in.next();
    Bytes name = Fields.name(item);
    String creator = level >= Level.FIFTH ? FieldCodec.text(item).intern() : "";
    boolean ranked = level >= Level.FIFTH && item.bool();
    InitialDelay delay =
        level >= Level.FIFTH
            ? new InitialDelay(Fields.number(item), Fields.number(item))
            : InitialDelay.NONE;
    ShardGroup group =
        ShardGroup.empty(name, creator, ShardCodec.count(item))
            .withPreviousCount(level >= Level.TENTH ? ShardCodec.countOrZero(item) : 0)
            .with(ranked, delay)
            .withNextStep(item.i64());
    long workers = FieldCodec.number(item, ShardLimits.WORKERS_MAX);
    item.end();
    BitSet seen = new BitSet();
    for (; workers > 0; workers--) {
      item = in.next();
      group = readWorker(item, group, seen, level);
      item.end();
    }
    return level >= Level.FIFTH ? group.with(GivenBackCodec.read(in, group)) : group;
  }

  private static ShardGroup readWorker(ByteReader in, ShardGroup before, BitSet seen, int level) {
    String name = Fields.ascending(before.workers().lastKey(), ShardCodec.worker(in));
    ShardWorker worker =
        new ShardWorker(
            name,
            ShardCodec.options(in, level >= Level.FIFTH),
            Fields.lease(in),
            in.bool(),
            level >= Level.FIFTH && in.bool(),
            Fields.number(in),
            level >= Level.FIFTH
                ? new WorkerTimes(Fields.number(in), Fields.number(in), Fields.number(in))
                : WorkerTimes.NONE,
            ShardSet.EMPTY,
            ShardSet.EMPTY,
            ShardSet.of(readShards(in, seen)));
    ShardGroup group = before.withWorker(worker);
    for (Integer shard : readShards(in, seen)) {
      if (worker.isAway()) {
        throw new Malformed("a worker without a lease owns a shard");
      }
      ShardSet one = ShardSet.of(List.of(shard));
      group =
          group.withGrants(
              one,
              new ShardGrant(name, worker.requireLease(), Fields.number(in), Fields.number(in), 0));
      long releaseByMillis = Fields.number(in);
      group = releaseByMillis == 0 ? group : group.withMoves(name, one, releaseByMillis);
    }
    return group;
  }

  private static List<Integer> readShards(ByteReader in, BitSet seen) {
    List<Integer> shards = ShardCodec.shards(in);
    for (int shard : shards) {
      if (seen.get(shard)) {
        throw new Malformed("shard " + shard + " is assigned twice");
      }
      seen.set(shard);
    }
    return shards;
  }
}

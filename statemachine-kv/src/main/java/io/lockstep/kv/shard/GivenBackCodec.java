package io.lockstep.kv.shard;

import io.lockstep.kv.command.FieldCodec;
import io.lockstep.kv.command.Fields;
import io.lockstep.kv.command.ShardCodec;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.spi.ItemReader;
import io.lockstep.raft.spi.ItemWriter;
import java.io.IOException;
import java.util.List;

/** Encodes a group's given-back shards: one item with their numbers, then one for each record. */
final class GivenBackCodec {
  private static final List<GivenBack.Phase> PHASES = List.of(GivenBack.Phase.values());

  private GivenBackCodec() {}

  static void write(ItemWriter out, GivenBackShards records) throws IOException {
    List<Integer> shards = records.shards().list();
    ShardCodec.writeShards(out.begin(), shards);
    out.end();
    for (int shard : shards) {
      GivenBack given = records.require(shard);
      FailureReport report = given.report();
      Round round = given.round();
      out.begin()
          .text(given.home())
          .text(report.worker())
          .text(report.reason())
          .varint(report.millis())
          .bool(report.severalWorkers())
          .u8(Fields.code(PHASES, given.phase()))
          .varint(round.number())
          .varint(round.first())
          .varint(round.regular())
          .varint(round.lastResort())
          .varint(given.pauseEndMillis());
      out.end();
    }
  }

  /** Reads the records of a group whose workers were read. */
  static GivenBackShards read(ItemReader in, ShardGroup group) throws IOException {
    ByteReader item = in.next();
    List<Integer> shards = ShardCodec.shards(item);
    item.end();
    GivenBackShards records = GivenBackShards.EMPTY;
    for (int shard : shards) {
      item = in.next();
      GivenBack given = readRecord(item);
      item.end();
      if (!group.workers().contains(given.home())) {
        throw new Malformed("the home of shard " + shard + " is not a worker of its group");
      }
      records = records.with(shard, given);
    }
    return records;
  }

  private static GivenBack readRecord(ByteReader in) {
    return new GivenBack(
        ShardCodec.worker(in),
        new FailureReport(
            ShardCodec.worker(in), ShardCodec.reason(in), Fields.number(in), in.bool()),
        Fields.constant(PHASES, in),
        new Round(
            (int) FieldCodec.number(in, Round.NUMBER_MAX),
            Fields.number(in),
            Fields.number(in),
            Fields.number(in)),
        Fields.number(in));
  }
}

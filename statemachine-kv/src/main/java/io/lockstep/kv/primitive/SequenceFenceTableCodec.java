package io.lockstep.kv.primitive;

import io.lockstep.kv.command.FieldCodec;
import io.lockstep.kv.command.Fields;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Sequence;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.spi.ItemReader;
import io.lockstep.raft.spi.ItemWriter;
import java.io.IOException;

/**
 * The encoding of a {@link SequenceFenceTable} in snapshots: the sequences by name, the fences by
 * name, and the {@link FirstValues} for sequences and fences that do not exist yet. From level 10
 * on, a sequence ends with its bounds, and from level 11 on with its floor.
 */
public final class SequenceFenceTableCodec {
  private SequenceFenceTableCodec() {}

  public static void write(ItemWriter out, SequenceFenceTable table, int level) throws IOException {
    Fields.writeCount(out, table.sequenceCount());
    for (var next : table.sequences()) {
      Sequence sequence = next.value();
      ByteWriter item = out.begin().bytes(next.key()).varint(sequence.next());
      item.i64(sequence.owner()).varint(sequence.since()).varint(sequence.stampEnd());
      if (level >= Level.TENTH) {
        item.varint(sequence.min()).varint(Sequence.NO_MAX - sequence.max());
      }
      if (level >= Level.ELEVENTH) {
        item.varint(sequence.floor());
      }
      out.end();
    }
    Fields.writeCount(out, table.fenceCount());
    for (var next : table.fences()) {
      out.begin().bytes(next.key()).varint(next.value());
      out.end();
    }
    FirstValues first = table.firstValues();
    out.begin().varint(first.id()).varint(first.stamp()).varint(first.fence());
    out.end();
  }

  public static SequenceFenceTable read(ItemReader in, int level) throws IOException {
    SequenceFenceTable table = SequenceFenceTable.EMPTY;
    long sequences = Fields.readCount(in);
    Bytes last = null;
    for (long i = 0; i < sequences; i++) {
      ByteReader item = in.next();
      last = Fields.ascending(last, Fields.name(item));
      table = table.with(last, readSequence(item, level));
      item.end();
    }
    long fences = Fields.readCount(in);
    last = null;
    for (long i = 0; i < fences; i++) {
      ByteReader item = in.next();
      last = Fields.ascending(last, Fields.name(item));
      table = table.withFence(last, Fields.number(item));
      item.end();
    }
    ByteReader item = in.next();
    table = table.withFirstValues(readFirstValues(item));
    item.end();
    return table;
  }

  private static Sequence readSequence(ByteReader in, int level) {
    long next = Fields.number(in);
    long owner = in.i64();
    long since = Fields.number(in);
    long stampEnd = Fields.number(in);
    if (level < Level.TENTH) {
      return new Sequence(next, owner, since, stampEnd);
    }
    long min = FieldCodec.number(in, Sequence.NO_MAX);
    long max = Sequence.NO_MAX - FieldCodec.number(in, Sequence.NO_MAX - 1);
    long floor = level >= Level.ELEVENTH ? FieldCodec.number(in, Sequence.END) : 0;
    return new Sequence(next, owner, since, stampEnd, min, max, floor);
  }

  private static FirstValues readFirstValues(ByteReader in) {
    long id = FieldCodec.number(in, Sequence.END);
    long stamp = FieldCodec.number(in, Sequence.END);
    if (id == 0 || stamp == 0) {
      throw new Malformed("ids and stamps begin at 1");
    }
    return new FirstValues(id, stamp, Fields.number(in));
  }
}

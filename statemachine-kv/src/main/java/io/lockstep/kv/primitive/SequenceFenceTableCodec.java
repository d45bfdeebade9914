package io.lockstep.kv.primitive;

import io.lockstep.kv.command.FieldCodec;
import io.lockstep.kv.command.Fields;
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
 * name, and the {@link FirstValues} for sequences and fences that do not exist yet.
 */
public final class SequenceFenceTableCodec {
  private SequenceFenceTableCodec() {}

  public static void write(ItemWriter out, SequenceFenceTable table) throws IOException {
    Fields.writeCount(out, table.sequenceCount());
    var sequences = table.sequences();
    for (var next = sequences.next(); next != null; next = sequences.next()) {
      Sequence sequence = next.value();
      ByteWriter item = out.begin().bytes(next.key()).varint(sequence.next());
      item.i64(sequence.owner()).varint(sequence.since()).varint(sequence.stampEnd());
      out.end();
    }
    Fields.writeCount(out, table.fenceCount());
    var fences = table.fences();
    for (var next = fences.next(); next != null; next = fences.next()) {
      out.begin().bytes(next.key()).varint(next.value());
      out.end();
    }
    FirstValues first = table.firstValues();
    out.begin().varint(first.id()).varint(first.stamp()).varint(first.fence());
    out.end();
  }

  public static SequenceFenceTable read(ItemReader in) throws IOException {
    SequenceFenceTable table = SequenceFenceTable.EMPTY;
    long sequences = Fields.readCount(in);
    Bytes last = null;
    for (long i = 0; i < sequences; i++) {
      ByteReader item = in.next();
      last = Fields.ascending(last, Fields.name(item));
      table =
          table.with(
              last,
              new Sequence(
                  Fields.number(item), item.i64(), Fields.number(item), Fields.number(item)));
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

  private static FirstValues readFirstValues(ByteReader in) {
    long id = FieldCodec.number(in, Sequence.END);
    long stamp = FieldCodec.number(in, Sequence.END);
    if (id == 0 || stamp == 0) {
      throw new Malformed("ids and stamps begin at 1");
    }
    return new FirstValues(id, stamp, Fields.number(in));
  }
}

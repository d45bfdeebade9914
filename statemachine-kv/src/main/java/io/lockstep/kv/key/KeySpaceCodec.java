package io.lockstep.kv.key;

import io.lockstep.kv.command.FieldCodec;
import io.lockstep.kv.command.Fields;
import io.lockstep.kv.command.KeyMeta;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.Stamp;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.spi.ItemReader;
import io.lockstep.raft.spi.ItemWriter;
import java.io.IOException;

/**
 * The encoding of a {@link KeySpace} in snapshots: its records in key order, each after its stamp.
 */
public final class KeySpaceCodec {
  private KeySpaceCodec() {}

  public static void write(ItemWriter out, KeySpace keys, StampCodec stamps) throws IOException {
    Fields.writeCount(out, keys.size());
    for (KeyRecord record : keys.values()) {
      ByteWriter item = out.begin();
      stamps.write(item, record.stamp());
      write(item, record);
      out.end();
    }
  }

  public static KeySpace read(ItemReader in, StampCodec stamps) throws IOException {
    KeySpace.Builder keys = new KeySpace.Builder();
    long count = Fields.readCount(in);
    for (long i = 0; i < count; i++) {
      ByteReader item = in.next();
      keys.add(record(item, stamps.read(item)));
      item.end();
    }
    return keys.build();
  }

  /** Writes a record without its stamp. */
  public static void write(ByteWriter out, KeyRecord record) {
    KeyMeta meta = record.meta();
    out.bytes(record.key())
        .bytes(record.value())
        .text(record.contentType())
        .varint(meta.createRevision())
        .varint(meta.modRevision())
        .varint(meta.version());
    Fields.write(out, meta.lease());
  }

  public static KeyRecord record(ByteReader in, Stamp stamp) {
    Bytes key = Fields.key(in);
    Bytes value = in.bytes();
    String contentType = FieldCodec.text(in);
    KeyMeta meta =
        new KeyMeta(Fields.number(in), Fields.number(in), Fields.number(in), Fields.lease(in));
    return new KeyRecord(key, value, contentType, meta, stamp);
  }
}

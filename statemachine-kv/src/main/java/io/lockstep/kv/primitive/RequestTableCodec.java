package io.lockstep.kv.primitive;

import io.lockstep.kv.command.FieldCodec;
import io.lockstep.kv.command.Fields;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.ResultCodec;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.spi.ItemReader;
import io.lockstep.raft.spi.ItemWriter;
import java.io.IOException;

/** The encoding of a {@link RequestTable} in snapshots: its answers, the oldest first. */
public final class RequestTableCodec {
  private RequestTableCodec() {}

  public static void write(ItemWriter out, RequestTable table) throws IOException {
    Fields.writeCount(out, table.size());
    for (StoredAnswer answer : table.values()) {
      ByteWriter item = out.begin();
      RequestKey key = answer.key();
      item.text(key.scope()).bytes(key.text()).bytes(key.fingerprint());
      item.varint(answer.index()).varint(answer.revision()).varint(answer.clusterTimeMillis());
      ResultCodec.write(item, answer.result());
      out.end();
    }
  }

  public static RequestTable read(ItemReader in) throws IOException {
    RequestTable table = RequestTable.EMPTY;
    long count = Fields.readCount(in);
    long last = 0;
    for (long i = 0; i < count; i++) {
      ByteReader item = in.next();
      RequestKey key = new RequestKey(FieldCodec.text(item), item.bytes(), item.bytes());
      last = Fields.ascending(last, Fields.number(item));
      long revision = Fields.number(item);
      long clusterTimeMillis = Fields.number(item);
      table =
          table.with(
              StoredAnswer.restored(
                  key, last, revision, clusterTimeMillis, ResultCodec.read(item)));
      item.end();
    }
    if (table.size() != count) {
      throw new Malformed("two answers have the same idempotency key");
    }
    return table;
  }
}

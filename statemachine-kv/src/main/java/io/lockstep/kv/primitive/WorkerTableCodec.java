package io.lockstep.kv.primitive;

import io.lockstep.kv.command.Fields;
import io.lockstep.kv.command.IdLayout;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.primitive.WorkerPool.Slot;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.spi.ItemReader;
import io.lockstep.raft.spi.ItemWriter;
import java.io.IOException;

/**
 * The encoding of a {@link WorkerTable} in snapshots: its pools by name, each followed by its slots
 * in the order of their worker ids. The item of a pool ends with its layout, if it has one.
 */
public final class WorkerTableCodec {
  private WorkerTableCodec() {}

  public static void write(ItemWriter out, WorkerTable table) throws IOException {
    Fields.writeCount(out, table.size());
    for (var next : table.pools()) {
      WorkerPool pool = next.value();
      ByteWriter head = out.begin().bytes(next.key()).u8(pool.bits()).varint(pool.slots().size());
      IdLayout layout = pool.layout();
      if (layout != null) {
        layout.writeTo(head);
      }
      out.end();
      for (Slot slot : pool.slots().values()) {
        ByteWriter item = out.begin();
        Fields.write(item, slot.lease());
        item.varint(slot.wallMillisMax()).varint(slot.sinceMillis());
        item.varint(slot.reservedUntilMillis()).varint(slot.limitMillis()).varint(slot.term());
        out.end();
      }
    }
  }

  public static WorkerTable read(ItemReader in) throws IOException {
    WorkerTable table = WorkerTable.EMPTY;
    long pools = Fields.readCount(in);
    Bytes name = null;
    for (long i = 0; i < pools; i++) {
      ByteReader head = in.next();
      name = Fields.ascending(name, Fields.name(head));
      int bits = head.u8();
      long count = Fields.number(head);
      IdLayout layout = head.remaining() > 0 ? IdLayout.read(head) : null;
      head.end();
      if (bits < 1 || bits > Limits.WORKER_ID_BITS_MAX || count < 1 || count > 1L << bits) {
        throw new Malformed("a pool of " + bits + " bits has " + count + " worker ids");
      }
      for (int number = 0; number < count; number++) {
        ByteReader item = in.next();
        Slot slot = readSlot(item);
        item.end();
        LeaseId lease = slot.lease();
        if (lease != null && table.heldBy(lease) != null) {
          throw new Malformed("a lease has two worker ids");
        }
        table = table.put(name, table.pool(name, bits).with(layout), number, slot);
      }
    }
    return table;
  }

  private static Slot readSlot(ByteReader in) {
    Slot slot =
        new Slot(
            Fields.lease(in),
            Fields.number(in),
            Fields.number(in),
            Fields.number(in),
            Fields.number(in),
            Fields.number(in));
    if (slot.lease() != null && slot.reservedUntilMillis() > 0) {
      throw new Malformed("a worker id is both leased and in quarantine");
    }
    return slot;
  }
}

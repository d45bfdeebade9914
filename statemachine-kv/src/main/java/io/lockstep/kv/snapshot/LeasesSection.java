package io.lockstep.kv.snapshot;

import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.FieldCodec;
import io.lockstep.kv.command.Fields;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.lease.Lease;
import io.lockstep.kv.lease.LeaseKind;
import io.lockstep.kv.lease.LeaseTable.Ended;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.spi.ItemReader;
import io.lockstep.raft.spi.ItemWriter;
import java.io.IOException;

/**
 * Encodes the leases in a snapshot. The live leases come first, with their deadlines, sorted by id.
 * The remembered ended leases follow, in the order in which they ended. This section does not
 * contain the keys, grants and waiters of a lease, because each of them contains the id of its
 * lease.
 */
final class LeasesSection {
  static void write(State state, ItemWriter out) throws IOException {
    Fields.writeCount(out, state.leases().size());
    for (Lease lease : state.leases().live().values()) {
      ByteWriter item = out.begin();
      FieldCodec.write(item, lease.id());
      item.varint(lease.ttlMillis()).varint(lease.deadlineMillis()).u8(lease.kind().code());
      FieldCodec.write(item, lease.labels());
      out.end();
    }
    Fields.writeCount(out, state.leases().ended().size());
    for (Ended end : state.leases().ended()) {
      ByteWriter item = out.begin();
      FieldCodec.write(item, end.id());
      item.varint(end.order()).varint(end.revision());
      out.end();
    }
  }

  static void read(ItemReader in, StateBuilder state) throws IOException {
    long live = Fields.readCount(in);
    for (long i = 0; i < live; i++) {
      ByteReader item = in.next();
      LeaseId id = FieldCodec.leaseId(item);
      long ttlMillis = Fields.number(item);
      long deadlineMillis = Fields.number(item);
      LeaseKind kind = kind(item.u8());
      state.leases.add(id, ttlMillis, deadlineMillis, kind, FieldCodec.labels(item));
      item.end();
    }
    long ended = Fields.readCount(in);
    for (long i = 0; i < ended; i++) {
      ByteReader item = in.next();
      state.leases.addEnd(
          new Ended(FieldCodec.leaseId(item), Fields.number(item), Fields.number(item)));
      item.end();
    }
  }

  private static LeaseKind kind(int code) {
    for (LeaseKind kind : LeaseKind.values()) {
      if (kind.code() == code) {
        return kind;
      }
    }
    throw new Malformed("unknown kind of lease " + code);
  }
}

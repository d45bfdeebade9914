package io.lockstep.kv.primitive;

import io.lockstep.kv.command.FieldCodec;
import io.lockstep.kv.command.Fields;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.primitive.OncePeriods.Claimed;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.spi.ItemReader;
import io.lockstep.raft.spi.ItemWriter;
import java.io.IOException;

/**
 * The encoding of a {@link LatchOnceTable} in snapshots. The latches come first, sorted by name,
 * each followed by the ids of the parties that have arrived. The once-per-period work comes next,
 * sorted by name. Each name is followed by its claims, sorted by period, and then by its finished
 * periods, sorted by token.
 */
public final class LatchOnceTableCodec {
  private LatchOnceTableCodec() {}

  public static void write(ItemWriter out, LatchOnceTable table) throws IOException {
    Fields.writeCount(out, table.latchCount());
    for (var next : table.latches()) {
      Latch latch = next.value();
      out.begin().bytes(next.key()).varint(latch.parties()).varint(latch.arrived().size());
      out.end();
      for (Bytes id : latch.arrived().keys()) {
        out.begin().bytes(id);
        out.end();
      }
    }
    Fields.writeCount(out, table.onceCount());
    for (var next : table.onces()) {
      write(out, next.key(), next.value());
    }
  }

  private static void write(ItemWriter out, Bytes name, OncePeriods once) throws IOException {
    out.begin().bytes(name).varint(once.running().size()).varint(once.done().size());
    out.end();
    for (var next : once.running()) {
      ByteWriter item = out.begin().bytes(next.key()).varint(next.value().token());
      FieldCodec.write(item, next.value().lease());
      item.bool(!next.value().isExclusive());
      out.end();
    }
    for (var next : once.doneTokens()) {
      out.begin().varint(next.key()).bytes(next.value());
      out.end();
    }
  }

  public static LatchOnceTable read(ItemReader in) throws IOException {
    LatchOnceTable table = LatchOnceTable.EMPTY;
    long latches = Fields.readCount(in);
    Bytes name = null;
    for (long i = 0; i < latches; i++) {
      ByteReader head = in.next();
      name = Fields.ascending(name, Fields.name(head));
      table = readLatch(in, head, name, table);
    }
    long onces = Fields.readCount(in);
    name = null;
    for (long i = 0; i < onces; i++) {
      ByteReader head = in.next();
      name = Fields.ascending(name, Fields.name(head));
      table = readOnce(in, head, name, table);
    }
    return table;
  }

  private static LatchOnceTable readLatch(
      ItemReader in, ByteReader head, Bytes name, LatchOnceTable before) throws IOException {
    long parties = FieldCodec.number(head, Limits.LATCH_PARTIES_MAX);
    long arrived = Fields.number(head);
    head.end();
    if (parties == 0 || arrived == 0 || arrived > parties) {
      throw new Malformed(arrived + " of " + parties + " parties have arrived at a latch");
    }
    LatchOnceTable table = before;
    Latch latch = Latch.closed((int) parties);
    Bytes id = null;
    for (long i = 0; i < arrived; i++) {
      ByteReader item = in.next();
      id = Fields.ascending(id, FieldCodec.bytes(item, Limits.LATCH_ID_BYTES_MAX));
      item.end();
      table = table.arrived(name, latch, id);
      latch = latch.with(id);
    }
    return table;
  }

  private static LatchOnceTable readOnce(
      ItemReader in, ByteReader head, Bytes name, LatchOnceTable before) throws IOException {
    long running = Fields.number(head);
    long done = Fields.number(head);
    head.end();
    if (running == 0 && done == 0 || done > OncePeriods.DONE_MAX) {
      throw new Malformed(
          "once-per-period work has " + running + " claimed and " + done + " finished periods");
    }
    LatchOnceTable table = before;
    Bytes period = null;
    for (long i = 0; i < running; i++) {
      ByteReader item = in.next();
      period = Fields.ascending(period, FieldCodec.bytes(item, Limits.PERIOD_BYTES_MAX));
      table = table.claimed(name, period, readClaim(item, table.once(name), table));
      item.end();
    }
    long token = -1;
    for (long i = 0; i < done; i++) {
      ByteReader item = in.next();
      token = Fields.ascending(token, Fields.number(item));
      Bytes finished = FieldCodec.bytes(item, Limits.PERIOD_BYTES_MAX);
      item.end();
      OncePeriods once = table.once(name);
      if (once.done().contains(finished) || once.running().contains(finished)) {
        throw new Malformed("a period is listed twice");
      }
      table = table.finished(name, finished, token);
    }
    return table;
  }

  private static Claimed readClaim(ByteReader in, OncePeriods once, LatchOnceTable table) {
    Claimed claim = new Claimed(Fields.number(in), FieldCodec.leaseId(in), !in.bool());
    LeaseId lease = claim.lease();
    if (claim.isExclusive() && once.exclusive() != null) {
      throw new Malformed("two claims of one name are exclusive");
    }
    if (once.periodOfClaim(claim.token()) != null || table.workOf(lease) != null) {
      throw new Malformed("two claims have the same token or lease");
    }
    return claim;
  }
}

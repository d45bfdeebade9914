package io.lockstep.kv.snapshot;

import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.Cycle;
import io.lockstep.kv.command.FieldCodec;
import io.lockstep.kv.command.Fields;
import io.lockstep.kv.command.GuardKind;
import io.lockstep.kv.command.Intent;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.lock.HoldLimit;
import io.lockstep.kv.lock.IntentTable;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.spi.ItemReader;
import io.lockstep.raft.spi.ItemWriter;
import java.io.IOException;
import java.util.List;
import java.util.function.BiConsumer;

/** Encodes the {@link IntentTable} in a snapshot. */
final class IntentsSection {
  /** In the order of their codes. */
  private static final List<GuardKind> KINDS =
      List.of(GuardKind.LOCK, GuardKind.ELECTION, GuardKind.SEMAPHORE, GuardKind.ONCE);

  private IntentsSection() {}

  static void write(State state, ItemWriter out) throws IOException {
    writeMap(out, state.intents().waiting(), Intent::write);
    writeMap(out, state.intents().limits(), IntentsSection::writeLimit);
    writeMap(
        out,
        state.intents().broken(),
        (wait, item) -> wait.cycle().write(item.varint(wait.index())));
  }

  static void read(ItemReader in, StateBuilder state) throws IOException {
    readMap(in, (ticket, item) -> state.intents = state.intents.with(ticket, Intent.read(item)));
    readMap(in, (ticket, item) -> state.intents = state.intents.with(ticket, readLimit(item)));
    readMap(in, (ticket, item) -> state.intents = state.intents.with(readBroken(ticket, item)));
  }

  private static void writeLimit(HoldLimit limit, ByteWriter out) {
    out.u8(Fields.code(KINDS, limit.kind())).bytes(limit.name()).text(limit.owner());
    out.varint(limit.token()).varint(limit.sinceMillis()).varint(limit.maxHoldMillis());
  }

  private static HoldLimit readLimit(ByteReader in) {
    return new HoldLimit(
        Fields.constant(KINDS, in),
        Fields.name(in),
        FieldCodec.text(in),
        Fields.number(in),
        Fields.number(in),
        Fields.number(in));
  }

  private static IntentTable.Broken readBroken(TicketId ticket, ByteReader in) {
    IntentTable.Broken wait = new IntentTable.Broken(Fields.number(in), Cycle.read(in));
    if (!wait.cycle().first().ticket().equals(ticket)) {
      throw new Malformed("a broken cycle begins with another ticket");
    }
    return wait;
  }

  static <V> void writeMap(
      ItemWriter out, OrderedMap<TicketId, V> map, BiConsumer<V, ByteWriter> value)
      throws IOException {
    Fields.writeCount(out, map.size());
    for (var entry : map) {
      ByteWriter item = out.begin();
      FieldCodec.write(item, entry.key());
      value.accept(entry.value(), item);
      out.end();
    }
  }

  static void readMap(ItemReader in, BiConsumer<TicketId, ByteReader> value) throws IOException {
    TicketId ticket = null;
    for (long left = Fields.readCount(in); left > 0; left--) {
      ByteReader item = in.next();
      ticket = Fields.ascending(ticket, FieldCodec.ticketId(item));
      value.accept(ticket, item);
      item.end();
    }
  }
}

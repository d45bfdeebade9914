package io.lockstep.kv.snapshot;

import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.FieldCodec;
import io.lockstep.kv.command.Fields;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.lock.Contention;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.spi.ItemReader;
import io.lockstep.raft.spi.ItemWriter;
import java.io.IOException;

/** Encodes the {@link Contention} in a snapshot. */
final class ContentionSection {
  private ContentionSection() {}

  static void write(State state, ItemWriter out) throws IOException {
    Fields.writeCount(out, state.contention().refusals().size());
    for (var entry : state.contention().refusals()) {
      FieldCodec.write(out.begin().varint(entry.value()), entry.key());
      out.end();
    }
    IntentsSection.writeMap(
        out, state.contention().deadlocked(), (first, item) -> FieldCodec.write(item, first));
  }

  static void read(ItemReader in, StateBuilder state) throws IOException {
    LockName name = null;
    for (long left = Fields.readCount(in); left > 0; left--) {
      ByteReader item = in.next();
      long count = Fields.number(item);
      name = Fields.ascending(name, FieldCodec.lockName(item));
      state.contention = state.contention.withRefusals(name, count);
      item.end();
    }
    IntentsSection.readMap(
        in,
        (ticket, item) ->
            state.contention =
                new Contention(
                    state.contention.refusals(),
                    state.contention.deadlocked().put(ticket, FieldCodec.ticketId(item))));
  }
}

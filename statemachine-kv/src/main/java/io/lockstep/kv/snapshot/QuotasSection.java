package io.lockstep.kv.snapshot;

import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.FieldCodec;
import io.lockstep.kv.command.Fields;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Quota;
import io.lockstep.kv.command.QuotaCodec;
import io.lockstep.kv.command.QuotaSubject;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.kv.quota.QuotaTable;
import io.lockstep.kv.quota.TicketOwners;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.spi.ItemReader;
import io.lockstep.raft.spi.ItemWriter;
import java.io.IOException;

/** Encodes two lists in a snapshot: the quotas by subject, and the owners of tickets by ticket. */
final class QuotasSection {
  private QuotasSection() {}

  static void write(State state, ItemWriter out) throws IOException {
    Fields.writeCount(out, state.access().quotas().size());
    for (Quota quota : state.access().quotas().all()) {
      QuotaCodec.write(out.begin(), quota);
      out.end();
    }
    OrderedMap<TicketId, TicketOwners.Owner> owners = state.access().tickets().owners();
    Fields.writeCount(out, owners.size());
    for (var entry : owners) {
      ByteWriter item = out.begin();
      FieldCodec.write(item, entry.key());
      item.text(entry.value().user()).varint(entry.value().locks());
      out.end();
    }
  }

  static void read(ItemReader in, StateBuilder state) throws IOException {
    state.access = state.access.with(readQuotas(in)).with(readOwners(in));
  }

  private static QuotaTable readQuotas(ItemReader in) throws IOException {
    QuotaTable quotas = QuotaTable.EMPTY;
    QuotaSubject last = null;
    for (long left = Fields.readCount(in); left > 0; left--) {
      ByteReader item = in.next();
      Quota quota = QuotaCodec.read(item);
      item.end();
      last = Fields.ascending(last, quota.subject());
      quotas = quotas.with(quota);
    }
    return quotas;
  }

  private static TicketOwners readOwners(ItemReader in) throws IOException {
    TicketOwners owners = TicketOwners.EMPTY;
    TicketId last = null;
    for (long left = Fields.readCount(in); left > 0; left--) {
      ByteReader item = in.next();
      last = Fields.ascending(last, FieldCodec.ticketId(item));
      String user = FieldCodec.text(item);
      int locks = (int) FieldCodec.number(item, LockName.TOGETHER_MAX);
      item.end();
      owners = owners.with(last, new TicketOwners.Owner(user, locks));
    }
    return owners;
  }
}

package io.lockstep.kv.snapshot;

import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.FieldCodec;
import io.lockstep.kv.command.Fields;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Quota;
import io.lockstep.kv.quota.HistoryCharge;
import io.lockstep.kv.quota.ObjectCharges;
import io.lockstep.kv.quota.QuotaTable;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.spi.ItemReader;
import io.lockstep.raft.spi.ItemWriter;
import java.io.IOException;

/** Encodes the history charge of each quota in the order of the quotas, then the object charges. */
final class ChargesSection {
  private ChargesSection() {}

  static void write(State state, ItemWriter out) throws IOException {
    QuotaTable quotas = state.access().quotas();
    for (Quota quota : quotas.all()) {
      HistoryCharge charge = quotas.historyOf(quota.subject());
      out.begin().varint(charge.bytes()).varint(charge.atMillis());
      out.end();
    }
    Fields.writeCount(out, quotas.objects().entries().size());
    for (var entry : quotas.objects().entries()) {
      ObjectCharges.Key key = entry.key();
      out.begin().text(key.kind().text()).bytes(key.name()).text(key.user()).varint(entry.value());
      out.end();
    }
  }

  static void read(ItemReader in, StateBuilder state) throws IOException {
    QuotaTable quotas = state.access.quotas();
    for (Quota quota : quotas.all()) {
      ByteReader item = in.next();
      HistoryCharge charge = new HistoryCharge(Fields.number(item), Fields.number(item));
      item.end();
      quotas = charge.equals(HistoryCharge.NONE) ? quotas : quotas.with(quota.subject(), charge);
    }
    state.access = state.access.with(quotas.with(readObjects(in)));
  }

  private static ObjectCharges readObjects(ItemReader in) throws IOException {
    ObjectCharges charges = ObjectCharges.EMPTY;
    ObjectCharges.Key last = null;
    for (long left = Fields.readCount(in); left > 0; left--) {
      ByteReader item = in.next();
      ObjectKind kind = ObjectKind.ofText(FieldCodec.text(item));
      if (kind == null) {
        throw new Malformed("a charge names an unknown kind of object");
      }
      Bytes name = kind == ObjectKind.TREE ? item.bytes() : Fields.name(item);
      last = Fields.ascending(last, new ObjectCharges.Key(kind, name, FieldCodec.text(item)));
      charges = charges.plus(last, Fields.number(item));
      item.end();
    }
    return charges;
  }
}

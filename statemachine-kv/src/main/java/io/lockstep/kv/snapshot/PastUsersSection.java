package io.lockstep.kv.snapshot;

import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.FieldCodec;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.lock.PastGrant;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.spi.ItemReader;
import io.lockstep.raft.spi.ItemWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Encodes the users of past grants: one item for each lock, in the order of the names. */
final class PastUsersSection {
  private PastUsersSection() {}

  static void write(State state, ItemWriter out) throws IOException {
    for (Lock lock : state.locks().values()) {
      ByteWriter item = out.begin();
      lock.past().forEach(grant -> item.text(grant.user()));
      out.end();
    }
  }

  static void read(ItemReader in, StateBuilder state) throws IOException {
    for (Lock lock : state.locks.table().values()) {
      ByteReader item = in.next();
      List<PastGrant> past = new ArrayList<>();
      for (PastGrant grant : lock.past()) {
        past.add(grant.withUser(FieldCodec.text(item).intern()));
      }
      item.end();
      if (!past.equals(lock.past())) {
        state.locks.replace(lock.withPast(past));
      }
    }
  }
}

package io.lockstep.kv.snapshot;

import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LostGrants;
import io.lockstep.kv.lease.Lease;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.spi.ItemReader;
import io.lockstep.raft.spi.ItemWriter;
import java.io.IOException;

/** Encodes the lost grants in a snapshot: one item for each live lease, in the order of the ids. */
final class LostGrantsSection {
  private LostGrantsSection() {}

  static void write(State state, ItemWriter out) throws IOException {
    for (Lease lease : state.leases().live().values()) {
      lease.lost().writeTo(out.begin());
      out.end();
    }
  }

  static void read(ItemReader in, StateBuilder state) throws IOException {
    for (LeaseId lease : state.leases.ids()) {
      ByteReader item = in.next();
      state.leases.setLost(lease, LostGrants.read(item));
      item.end();
    }
  }
}

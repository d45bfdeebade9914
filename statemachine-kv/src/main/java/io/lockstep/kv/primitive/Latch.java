package io.lockstep.kv.primitive;

import io.lockstep.kv.map.Digest;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.raft.bytes.Bytes;

/**
 * A latch. It opens when the expected number of parties has arrived, and stays open. Immutable.
 *
 * @param parties the number of expected parties
 * @param arrived the ids of the parties that have arrived; at most {@code parties}
 */
public record Latch(int parties, OrderedMap<Bytes, Boolean> arrived) {
  /** How many bytes a latch counts against the quota, excluding its name. */
  public static final long WEIGHT_BYTES = 200;

  /** How many bytes an arrival counts against the quota, excluding the id of the party. */
  public static final long ARRIVAL_WEIGHT_BYTES = 80;

  /** A latch at which no party has arrived. */
  public static Latch closed(int parties) {
    return new Latch(parties, OrderedMap.natural((id, present) -> new Digest(3).add(id).value()));
  }

  public boolean open() {
    return arrived.size() >= parties;
  }

  /** Adds a party that has arrived. */
  public Latch with(Bytes id) {
    return new Latch(parties, arrived.put(id, true));
  }

  long digest() {
    return new Digest(parties).add(arrived.digest()).value();
  }
}

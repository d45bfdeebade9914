package io.lockstep.client.internal;

import io.lockstep.client.ShardGroup;
import java.util.BitSet;
import java.util.List;

/** Tells a worker's listener how its shards change. The state belongs to the event loop. */
final class OwnedShards {
  private final ShardGroup.Listener listener;
  private final BitSet owned = new BitSet();
  private BitSet reported = new BitSet();

  OwnedShards(ShardGroup.Listener listener) {
    this.listener = listener;
  }

  void add(List<Integer> shards) {
    shards.forEach(owned::set);
  }

  void remove(List<Integer> shards) {
    shards.forEach(owned::clear);
  }

  void clear() {
    owned.clear();
  }

  /** Reports the difference since the last call. */
  void report() {
    List<Integer> lost = reported.stream().filter(shard -> !owned.get(shard)).boxed().toList();
    List<Integer> gained = owned.stream().filter(shard -> !reported.get(shard)).boxed().toList();
    reported = (BitSet) owned.clone();
    if (!lost.isEmpty()) {
      listener.lost(lost);
    }
    if (!gained.isEmpty()) {
      listener.gained(gained);
    }
  }
}

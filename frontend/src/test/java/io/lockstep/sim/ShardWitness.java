package io.lockstep.sim;

import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.Event.ShardChange;
import io.lockstep.raft.bytes.Bytes;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Follows the events of groups, to know the token that a guarded write must have. */
final class ShardWitness {
  private final Map<String, Long> tokens = new TreeMap<>();
  private final Set<ShardChange> changes = EnumSet.noneOf(ShardChange.class);

  void observe(Event.OfShard event) {
    changes.add(event.change());
    for (int shard : event.shards()) {
      String name = event.group().utf8() + "/" + shard;
      if (event.change() == ShardChange.ACQUIRED) {
        tokens.put(name, event.token());
      } else if (event.change() == ShardChange.RELEASED || event.change() == ShardChange.EXPIRED) {
        tokens.remove(name);
      }
    }
  }

  boolean isHeldUnder(Bytes name, long token) {
    return tokens.getOrDefault(name.utf8(), 0L) == token;
  }

  /** The kinds of change that have occurred. */
  Set<ShardChange> changes() {
    return changes;
  }
}

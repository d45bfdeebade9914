package io.lockstep.system.server.locks;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Records the owner of each shard at each revision, as the nodes report it. */
final class ShardBook {
  private final SortedMap<Long, SortedMap<Integer, String>> owners = new TreeMap<>();
  private final SortedMap<Long, Integer> orphans = new TreeMap<>();
  private final TreeSet<Integer> given = new TreeSet<>();
  private final List<String> violations = new ArrayList<>();

  /**
   * Records the report of a node. Call in the order of the revisions.
   *
   * @param assigned the owner of each shard, by shard number
   * @param there the workers that run at that revision
   */
  void told(
      String node, long revision, SortedMap<Integer, String> assigned, Collection<String> there) {
    SortedMap<Integer, String> known = owners.computeIfAbsent(revision, none -> new TreeMap<>());
    for (Map.Entry<Integer, String> one : assigned.entrySet()) {
      String other = known.putIfAbsent(one.getKey(), one.getValue());
      if (other != null && !other.equals(one.getValue())) {
        violations.add(
            "at %d shard %d is %s's and, as %s says, %s's"
                .formatted(revision, one.getKey(), other, node, one.getValue()));
      }
    }
    for (int shard : given) {
      if (!assigned.containsKey(shard)) {
        violations.add("at %d shard %d is nobody's at %s".formatted(revision, shard, node));
      }
    }
    given.addAll(assigned.keySet());
    int alone = (int) assigned.values().stream().filter(owner -> !there.contains(owner)).count();
    orphans.merge(revision, alone, Math::max);
  }

  /** The violations: shards with two owners at one revision, and shards that lost their owner. */
  List<String> violations() {
    return violations;
  }

  /** The number of shards whose owner was not running, by revision. */
  SortedMap<Long, Integer> orphans() {
    return orphans;
  }
}

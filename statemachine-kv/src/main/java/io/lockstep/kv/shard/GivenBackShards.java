package io.lockstep.kv.shard;

import io.lockstep.kv.map.OrderedMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The records of a group's given-back shards, indexed by home and by failure. Immutable. */
public final class GivenBackShards {
  static final GivenBackShards EMPTY =
      new GivenBackShards(
          OrderedMap.natural((shard, given) -> given.digest(shard)),
          ShardSet.EMPTY,
          OrderedMap.natural((home, shards) -> 0),
          OrderedMap.natural((key, present) -> 0));

  private final OrderedMap<Integer, GivenBack> records;
  private final ShardSet shards;
  private final OrderedMap<String, ShardSet> byHome;

  /** The shards that are failing until their report is old, by the time of that report. */
  private final OrderedMap<Long, Boolean> failures;

  private GivenBackShards(
      OrderedMap<Integer, GivenBack> records,
      ShardSet shards,
      OrderedMap<String, ShardSet> byHome,
      OrderedMap<Long, Boolean> failures) {
    this.records = records;
    this.shards = shards;
    this.byHome = byHome;
    this.failures = failures;
  }

  public int size() {
    return records.size();
  }

  public ShardSet shards() {
    return shards;
  }

  /** The given-back shards in the share of a worker. */
  public ShardSet ofHome(String worker) {
    ShardSet found = byHome.get(worker);
    return found == null ? ShardSet.EMPTY : found;
  }

  public @Nullable GivenBack get(int shard) {
    return records.get(shard);
  }

  public GivenBack require(int shard) {
    return records.require(shard);
  }

  int failingCount(long now) {
    long oldest = Math.max(0, now - FailureReport.VALID_MILLIS + 1);
    return failures.size() - failures.rank(ShardGroup.timeKey(oldest, 0));
  }

  /** Adds a record, or replaces one with the same home. */
  public GivenBackShards with(int shard, GivenBack given) {
    GivenBack before = records.get(shard);
    OrderedMap<Long, Boolean> index =
        before == null ? failures : failures.remove(key(shard, before));
    index = given.isFailingWhileRecent() ? index.put(key(shard, given), true) : index;
    if (before != null) {
      return new GivenBackShards(records.put(shard, given), shards, byHome, index);
    }
    ShardSet one = ShardSet.of(List.of(shard));
    return new GivenBackShards(
        records.put(shard, given),
        shards.plus(one),
        byHome.put(given.home(), ofHome(given.home()).plus(one)),
        index);
  }

  /** Removes the records of these shards, which must exist. */
  public GivenBackShards without(ShardSet removed) {
    OrderedMap<Integer, GivenBack> rest = records;
    OrderedMap<String, ShardSet> homes = byHome;
    OrderedMap<Long, Boolean> index = failures;
    for (int shard : removed.list()) {
      GivenBack given = records.require(shard);
      rest = rest.remove(shard);
      index = index.remove(key(shard, given));
      ShardSet ofHome = homes.get(given.home());
      if (ofHome != null && ofHome.contains(shard)) {
        ofHome = ofHome.minus(removed);
        homes = ofHome.isEmpty() ? homes.remove(given.home()) : homes.put(given.home(), ofHome);
      }
    }
    return new GivenBackShards(rest, shards.minus(removed), homes, index);
  }

  long digest() {
    return records.digest();
  }

  private static long key(int shard, GivenBack given) {
    return ShardGroup.timeKey(given.report().millis(), shard);
  }
}

package io.lockstep.kv.apply;

import io.lockstep.kv.shard.ShardGroup;
import io.lockstep.kv.shard.ShardWorker;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.Event.ShardChange;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Creates the events of groups, for changes and for the initial state of a watch. */
final class ShardEvents {
  private ShardEvents() {}

  static Event of(
      long revision,
      int ordinal,
      ShardChange change,
      ShardGroup group,
      @Nullable ShardWorker worker,
      List<Integer> shards,
      long token) {
    return new Event.OfShard(
        revision,
        ordinal,
        change,
        group.name(),
        group.announcedCount(),
        worker == null ? "" : worker.name(),
        worker == null ? null : worker.lease(),
        shards,
        token,
        "");
  }

  static Event givenBack(
      long revision,
      int ordinal,
      ShardGroup group,
      ShardWorker worker,
      List<Integer> shards,
      String reason) {
    return new Event.OfShard(
        revision,
        ordinal,
        ShardChange.GIVEN_BACK,
        group.name(),
        group.announcedCount(),
        worker.name(),
        worker.lease(),
        shards,
        0,
        reason);
  }

  /** The event that would create a group without workers. */
  static Event ofGroup(long revision, ShardGroup group) {
    return initial(revision, ShardChange.RESIZED, group, null, List.of());
  }

  /** The events that would create a worker with its shards. */
  static List<Event> ofWorker(long revision, ShardGroup group, ShardWorker worker) {
    List<Event> events = new ArrayList<>();
    events.add(
        worker.isAway()
            ? initial(revision, ShardChange.AWAY, group, worker, worker.reserved().list())
            : initial(revision, ShardChange.JOINED, group, worker, List.of()));
    if (worker.draining()) {
      events.add(initial(revision, ShardChange.DRAINING, group, worker, List.of()));
    }
    if (worker.removed()) {
      events.add(initial(revision, ShardChange.REMOVED, group, worker, List.of()));
    }
    SortedMap<Long, List<Integer>> byToken = new TreeMap<>();
    for (Integer shard : worker.owned().list()) {
      byToken
          .computeIfAbsent(group.grants().require(shard).token(), _ -> new ArrayList<>())
          .add(shard);
    }
    byToken.forEach((token, shards) ->
        events.add(of(revision, 0, ShardChange.ACQUIRED, group, worker, shards, token)));
    if (!worker.moving().isEmpty()) {
      events.add(initial(revision, ShardChange.MOVING, group, worker, worker.moving().list()));
    }
    return events;
  }

  private static Event initial(
      long revision,
      ShardChange change,
      ShardGroup group,
      @Nullable ShardWorker worker,
      List<Integer> shards) {
    return of(revision, /* ordinal= */ 0, change, group, worker, shards, /* token= */ 0);
  }
}

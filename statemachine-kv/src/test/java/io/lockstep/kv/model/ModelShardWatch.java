package io.lockstep.kv.model;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.ShardName;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.Event.ShardChange;
import io.lockstep.kv.watch.InitialStateItem;
import io.lockstep.kv.watch.Selection;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The groups as a client knows them from their events. It keeps the events that still hold, which
 * are the initial state of a new watch. It also checks owners and tokens, without any rule for the
 * assignment.
 */
final class ModelShardWatch {
  private static final Set<ShardChange> OF_GRANTS =
      Set.of(ShardChange.ACQUIRED, ShardChange.MOVING);

  /** An event, and those of its shards for which it still holds. */
  private record Fact(Event.OfShard event, Set<Integer> shards) {}

  private final List<Fact> facts = new ArrayList<>();
  private final Map<Bytes, Integer> counts = new TreeMap<>();
  private final Map<ShardName, Long> lastTokens = new HashMap<>();

  void apply(Event.OfShard event) {
    List<Fact> ofGroup =
        facts.stream().filter(fact -> fact.event().group().equals(event.group())).toList();
    List<Fact> ofWorker =
        ofGroup.stream().filter(fact -> fact.event().worker().equals(event.worker())).toList();
    Fact added = new Fact(event, new TreeSet<>(event.shards()));
    counts.put(event.group(), event.count());
    switch (event.change()) {
      case DELETED -> facts.removeAll(ofGroup);
      case LEFT -> facts.removeAll(ofWorker);
      case RESIZED, JOINED, AWAY -> {
        facts.removeAll(ofWorker);
        facts.add(added);
      }
      case REMOVED, DRAINING -> facts.add(added);
      case DRAIN_CANCELLED ->
          ofWorker.stream()
              .filter(fact -> fact.event().change() == ShardChange.DRAINING)
              .forEach(facts::remove);
      case GIVEN_BACK, CLEARED -> {}
      case ACQUIRED -> {
        event.shards().forEach(shard -> checkGrant(event, shard, ofGroup));
        merge(added, ofWorker);
      }
      case MOVING -> merge(added, ofWorker);
      case RELEASED, EXPIRED, FREED -> {
        ofWorker.forEach(fact -> fact.shards().removeAll(event.shards()));
        facts.removeIf(
            fact -> fact.shards().isEmpty() && OF_GRANTS.contains(fact.event().change()));
      }
    }
  }

  /** The initial state has one event for each token of a worker, and one for its moves. */
  private void merge(Fact added, List<Fact> ofWorker) {
    ofWorker.stream()
        .filter(fact -> fact.event().change() == added.event().change())
        .filter(fact -> fact.event().token() == added.event().token())
        .findAny()
        .ifPresentOrElse(fact -> fact.shards().addAll(added.shards()), () -> facts.add(added));
  }

  private void checkGrant(Event.OfShard event, int shard, List<Fact> ofGroup) {
    assertTrue(
        ofGroup.stream().noneMatch(fact -> fact.shards().contains(shard)),
        () -> "only an unowned shard is granted: " + event);
    Long before = lastTokens.put(new ShardName(event.group(), shard), event.token());
    assertTrue(before == null || before < event.token(), () -> "tokens rise: " + event);
  }

  List<InitialStateItem> initialState(long revision, Selection selection) {
    List<InitialStateItem> items = new ArrayList<>();
    for (Fact fact : facts) {
      Event.OfShard first = fact.event();
      Event present =
          new Event.OfShard(
              revision,
              0,
              first.change(),
              first.group(),
              counts.get(first.group()),
              first.worker(),
              first.change() == ShardChange.AWAY ? null : first.lease(),
              List.copyOf(fact.shards()),
              first.token(),
              "");
      if (selection.selects(present)) {
        items.add(new InitialStateItem.AsEvent(present));
      }
    }
    return items;
  }
}

package io.lockstep.http.watch;

import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.Selection;
import io.lockstep.kv.watch.Topic;
import io.lockstep.raft.bytes.Bytes;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the watches whose selection matches an event. It looks up the name of the changed object.
 * Then, for each length that a watched prefix has, it looks up the name's prefix of that length. So
 * the cost of an event depends on the number of matching watches, and not on the total number of
 * watches. Use it only on one event loop.
 */
final class WatchIndex {
  /** The watches of keys, or of the objects of one topic, by name or prefix. */
  private static final class Names {
    final Map<Bytes, Set<Watcher>> exact = new HashMap<>();
    final Map<Bytes, Set<Watcher>> prefixes = new HashMap<>();

    /** The number of watched prefixes of each length. */
    final TreeMap<Integer, Integer> lengths = new TreeMap<>();

    void visit(Bytes name, Consumer<Watcher> visitor) {
      visitAll(exact.get(name), visitor);
      for (int length : lengths.keySet()) {
        if (length > name.length()) {
          return;
        }
        visitAll(prefixes.get(name.slice(0, length)), visitor);
      }
    }

    void addPrefix(Bytes prefix, Watcher watcher) {
      if (!prefixes.containsKey(prefix)) {
        lengths.merge(prefix.length(), 1, Integer::sum);
      }
      add(prefixes, prefix, watcher);
    }

    void removePrefix(Bytes prefix, Watcher watcher) {
      remove(prefixes, prefix, watcher);
      if (!prefixes.containsKey(prefix)) {
        lengths.computeIfPresent(prefix.length(), (length, count) -> count == 1 ? null : count - 1);
      }
    }
  }

  private final Names keys = new Names();

  /** The watches of ranges that are not a prefix. They are few, and checked one by one. */
  private final Set<Watcher> ranges = new LinkedHashSet<>();

  private final Map<Topic, Names> topics = new EnumMap<>(Topic.class);

  void add(Watcher watcher) {
    switch (watcher.selection()) {
      case Selection.OneKey(Bytes key) -> add(keys.exact, key, watcher);
      case Selection.KeyPrefix(Bytes prefix) -> keys.addPrefix(prefix, watcher);
      case Selection.KeysIn keysIn -> ranges.add(watcher);
      case Selection.One(Topic topic, Bytes name) -> add(of(topic).exact, name, watcher);
      case Selection.Prefix(Topic topic, Bytes prefix) -> of(topic).addPrefix(prefix, watcher);
    }
  }

  void remove(Watcher watcher) {
    switch (watcher.selection()) {
      case Selection.OneKey(Bytes key) -> remove(keys.exact, key, watcher);
      case Selection.KeyPrefix(Bytes prefix) -> keys.removePrefix(prefix, watcher);
      case Selection.KeysIn keysIn -> ranges.remove(watcher);
      case Selection.One(Topic topic, Bytes name) -> remove(of(topic).exact, name, watcher);
      case Selection.Prefix(Topic topic, Bytes prefix) -> of(topic).removePrefix(prefix, watcher);
    }
  }

  /** Calls {@code visitor} with each watch that selects {@code event}, perhaps more than once. */
  void visit(Event event, Consumer<Watcher> visitor) {
    if (event instanceof Event.OfKey change) {
      keys.visit(change.key(), visitor);
      for (Watcher watcher : ranges) {
        if (watcher.selection().selects(change)) {
          visitor.accept(watcher);
        }
      }
      return;
    }
    Names names = topics.get(Topic.of(event));
    if (names != null) {
      names.visit(Topic.name(event), visitor);
    }
  }

  private Names of(Topic topic) {
    return topics.computeIfAbsent(topic, none -> new Names());
  }

  private static void visitAll(@Nullable Set<Watcher> watchers, Consumer<Watcher> visitor) {
    if (watchers != null) {
      watchers.forEach(visitor);
    }
  }

  private static void add(Map<Bytes, Set<Watcher>> byName, Bytes name, Watcher watcher) {
    byName.computeIfAbsent(name, key -> new LinkedHashSet<>()).add(watcher);
  }

  private static void remove(Map<Bytes, Set<Watcher>> byName, Bytes name, Watcher watcher) {
    Set<Watcher> watchers = byName.get(name);
    if (watchers != null && watchers.remove(watcher) && watchers.isEmpty()) {
      byName.remove(name);
    }
  }
}

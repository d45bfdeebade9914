package io.lockstep.frontend.watch;

import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.Selection;
import io.lockstep.kv.watch.Topic;
import io.lockstep.raft.bytes.Bytes;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds the idle watches that select an event, each in O(log n). A watch leaves the index when it
 * is found, so further events cost nothing for it. Use it only on one event loop.
 */
final class WatchIndex {
  private final IntervalTree<Watcher> keys = new IntervalTree<>();
  private final Map<Topic, IntervalTree<Watcher>> topics = new EnumMap<>(Topic.class);
  private final SequencedSet<Watcher> all = new LinkedHashSet<>();

  /** The watches of single workers by lease, so that an event does not wake the whole group. */
  private final IntervalTree<Watcher> workersByLease = new IntervalTree<>();

  /** The same watches by group, for a change of its count. */
  private final IntervalTree<Watcher> workersByGroup = new IntervalTree<>();

  void add(Watcher watcher) {
    all.add(watcher);
    treeOf(watcher.selection()).add(watcher.selection().names(), watcher);
    if (watcher.selection() instanceof Selection.OfWorker worker) {
      workersByLease.add(KeyRange.of(nameOf(worker.lease())), watcher);
    }
  }

  void remove(Watcher watcher) {
    if (all.remove(watcher)) {
      treeOf(watcher.selection()).remove(watcher.selection().names(), watcher);
      if (watcher.selection() instanceof Selection.OfWorker worker) {
        workersByLease.remove(KeyRange.of(nameOf(worker.lease())), watcher);
      }
    }
  }

  /** Removes and returns a watch that selects {@code event}; null if there is none. */
  @Nullable Watcher take(Event event) {
    IntervalTree<Watcher> tree = event instanceof Event.OfKey ? keys : topics.get(Topic.of(event));
    Watcher watcher = tree == null ? null : tree.find(Topic.name(event));
    if (watcher == null && event instanceof Event.OfShard change) {
      watcher = findWorker(change);
    }
    if (watcher != null) {
      remove(watcher);
    }
    return watcher;
  }

  private @Nullable Watcher findWorker(Event.OfShard event) {
    if (event.change() == Event.ShardChange.RESIZED) {
      return workersByGroup.find(event.group());
    }
    LeaseId lease = event.lease();
    return lease == null ? null : workersByLease.find(nameOf(lease));
  }

  private static Bytes nameOf(LeaseId lease) {
    return Bytes.utf8(lease.toString());
  }

  /** Removes and returns a watch. The index must not be empty. */
  Watcher takeAny() {
    Watcher watcher = all.getFirst();
    remove(watcher);
    return watcher;
  }

  boolean isEmpty() {
    return all.isEmpty();
  }

  private IntervalTree<Watcher> treeOf(Selection selection) {
    if (selection instanceof Selection.OfWorker) {
      return workersByGroup;
    }
    Topic topic = selection.topic();
    return topic == null ? keys : topics.computeIfAbsent(topic, _ -> new IntervalTree<>());
  }
}

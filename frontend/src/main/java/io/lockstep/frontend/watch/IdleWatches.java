package io.lockstep.frontend.watch;

import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.EventLog;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.ListIterator;
import java.util.Map;
import java.util.SequencedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The watches that have sent all their changes. This class reads the new events once for all of
 * them, in steps, and wakes each watch at its first match. Use it only on one event loop.
 */
final class IdleWatches {
  /** The work of one step, as a number of searches in the index. */
  static final int STEP_SEARCHES = 4_096;

  /** Moving a watch into or out of the index counts as this many searches. */
  static final int MOVE_SEARCHES = 8;

  private final WatchIndex index = new WatchIndex();

  /**
   * The watches that have read further than {@link #position}, by their own position. In the index
   * they would be woken again by each event that they have already sent.
   */
  private final TreeMap<Long, SequencedSet<Watcher>> ahead = new TreeMap<>();

  private final Map<Watcher, Long> aheadAt = new HashMap<>();
  private long position;

  /** The events of the revision after {@link #position}; null if it is not begun. */
  private @Nullable ListIterator<Event> events;

  /** The revision up to which the idle watches have no unsent changes. */
  long position() {
    return position;
  }

  /** Adds a watch that has sent its changes up to {@code revision}, the latest or a future one. */
  void add(Watcher watcher, long revision) {
    if (revision > position) {
      ahead.computeIfAbsent(revision, _ -> new LinkedHashSet<>()).add(watcher);
      aheadAt.put(watcher, revision);
    } else {
      index.add(watcher);
    }
  }

  void remove(Watcher watcher) {
    index.remove(watcher);
    Long revision = aheadAt.remove(watcher);
    if (revision != null) {
      ahead.computeIfPresent(
          revision, (_, same) -> same.remove(watcher) && same.isEmpty() ? null : same);
    }
  }

  /** Runs one step. Returns whether all events of {@code log} are dispatched. */
  boolean dispatch(EventLog log) {
    long head = log.latest().number();
    int work = 0;
    while (work < STEP_SEARCHES && position < head) {
      work += step(log, head) ? MOVE_SEARCHES : 1;
    }
    return position >= head;
  }

  /** Returns whether the step has moved a watch. */
  private boolean step(EventLog log, long head) {
    long firstAhead = ahead.isEmpty() ? Long.MAX_VALUE : ahead.firstKey();
    if (firstAhead <= position) {
      Watcher reached = ahead.firstEntry().getValue().getFirst();
      remove(reached);
      index.add(reached);
      return true;
    }
    if (index.isEmpty()) {
      events = null;
      position = Math.min(head, firstAhead);
      return false;
    }
    if (events == null && position < log.grantsCompacted()) {
      index.takeAny().wake(position); // It reads on by itself, or reports the gap.
      return true;
    }
    if (events == null) {
      events = log.at(position + 1).events().listIterator();
    }
    return wakeNext(events);
  }

  private boolean wakeNext(ListIterator<Event> unread) {
    Watcher watcher = unread.hasNext() ? index.take(unread.next()) : null;
    if (watcher != null) {
      unread.previous(); // More watches may select this event.
      watcher.wake(position);
    } else if (!unread.hasNext()) {
      events = null;
      position++;
    }
    return watcher != null;
  }
}

package io.lockstep.zookeeper.session;

import io.lockstep.kv.KvView;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Follows the published states, and passes their events to the watches of one loop. A state is
 * <em>settled</em> while all its events are delivered and no later one is. A read of that state can
 * set a watch that misses no event and gets no old one. Owned by the loop.
 */
final class EventFeed {
  private static final int STEP_ITEMS = 2_048;
  private static final int STEP_WAITERS = 32;

  private record Waiter(long index, long number, Runnable task) {}

  private final Supplier<KvView> views;
  private final ClientLoop loop;
  private final WatchTable table;
  private final Runnable eventsMissed;
  private final Queue<Waiter> waiters =
      new PriorityQueue<>(
          Comparator.comparingLong(Waiter::index).thenComparingLong(Waiter::number));

  /** The waiters for {@link #passed}, which stays settled until they have run. */
  private final Queue<Runnable> due = new ArrayDeque<>();

  private @Nullable KvView passed;
  private @Nullable EventWalk walk;
  private long waiterNumber;
  private long eventNumber;
  private boolean working;

  /** {@code eventsMissed} must close each connection that has watches. */
  EventFeed(Supplier<KvView> views, ClientLoop loop, WatchTable table, Runnable eventsMissed) {
    this.views = views;
    this.loop = loop;
    this.table = table;
    this.eventsMissed = eventsMissed;
  }

  /** The settled state, if there is one and it has the entry with this index. */
  @Nullable KvView settled(long index) {
    return walk == null && hasPassed(index) ? passed : null;
  }

  /** Whether the events of the entry with this index are delivered. */
  boolean hasPassed(long index) {
    return passed != null && passed.appliedIndex() >= index;
  }

  /** Runs a task later, while a state with this entry is settled. */
  void await(long index, Runnable task) {
    waiters.add(new Waiter(index, waiterNumber++, task));
    if (!working) {
      working = true;
      loop.execute(this::work);
    }
  }

  /** There may be a new state. */
  void advance() {
    if (!working) {
      working = true;
      work();
    }
  }

  /** The loop has no connection, so the feed need not keep an old state in memory. */
  void reset() {
    eventNumber = walk == null ? eventNumber : walk.number();
    passed = null;
    walk = null;
    waiters.clear();
    due.clear();
  }

  private void work() {
    try {
      if (walk == null && due.isEmpty()) {
        beginWalk();
      }
      EventWalk current = walk;
      if (current != null && current.step(STEP_ITEMS) && walk == current) {
        eventNumber = current.number();
        settle(current.target);
      }
      for (int i = 0; i < STEP_WAITERS && !due.isEmpty(); i++) {
        due.remove().run();
      }
    } finally {
      working = hasWork();
      if (working) {
        loop.later(this::work);
      }
    }
  }

  private boolean hasWork() {
    KvView latest = views.get();
    // An unloaded state has the index of the one that it replaces, which must not stay in memory.
    boolean isBehind =
        passed != null
            && (passed.appliedIndex() < latest.appliedIndex()
                || passed.isUnloaded() != latest.isUnloaded());
    return walk != null
        || !due.isEmpty()
        || isBehind
        || (!waiters.isEmpty() && waiters.element().index <= latest.appliedIndex());
  }

  private void beginWalk() {
    KvView latest = views.get();
    KvView before = passed;
    if (before == null || table.isEmpty() || before.revision() == latest.revision()) {
      settle(latest);
    } else if (!latest.isUnloaded() && latest.events().after(before.revision()) != null) {
      walk = new EventWalk(table, latest, before.revision(), eventNumber);
    } else {
      settle(latest);
      eventsMissed.run();
    }
  }

  private void settle(KvView view) {
    walk = null;
    passed = view;
    while (!waiters.isEmpty() && waiters.element().index <= view.appliedIndex()) {
      due.add(waiters.remove().task);
    }
  }
}

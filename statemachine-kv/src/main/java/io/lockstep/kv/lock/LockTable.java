package io.lockstep.kv.lock;

import io.lockstep.kv.command.Cycle;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.map.MapCursor;
import io.lockstep.kv.map.MapEntries;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.kv.map.Surcharge;
import org.jspecify.annotations.Nullable;

/**
 * All locks, elections and semaphores that are in use, and the idle ones that were not removed yet.
 * The table indexes all locks by name. It also indexes idle locks by how long they have been idle,
 * and locks with a lock delay by the time at which the delay ends. Immutable; a change takes O(log
 * n).
 */
public final class LockTable implements MapEntries<LockName, Lock> {
  /** No locks. */
  public static final LockTable EMPTY =
      new LockTable(
          OrderedMap.natural((name, lock) -> lock.digest()),
          OrderedMap.natural((idle, name) -> 0),
          OrderedMap.natural((delayEnd, name) -> 0),
          0,
          0,
          0,
          0);

  /** A sort key that orders locks by a cluster time, then by name. */
  private record TimeKey(long millis, LockName name) implements Comparable<TimeKey> {
    static TimeKey idleSince(Lock lock) {
      return new TimeKey(lock.idleSinceMillis(), lock.name());
    }

    static TimeKey delayEnd(Lock lock) {
      return new TimeKey(lock.delayEndMillis(), lock.name());
    }

    @Override
    public int compareTo(TimeKey other) {
      int order = Long.compare(millis, other.millis);
      return order != 0 ? order : name.compareTo(other.name);
    }
  }

  private final OrderedMap<LockName, Lock> locks;
  private final OrderedMap<TimeKey, LockName> idle;
  private final OrderedMap<TimeKey, LockName> closed;
  private final int held;
  private final long waiters;
  private final long weightBytes;
  private final long surchargeBytes;

  private LockTable(
      OrderedMap<LockName, Lock> locks,
      OrderedMap<TimeKey, LockName> idle,
      OrderedMap<TimeKey, LockName> closed,
      int held,
      long waiters,
      long weightBytes,
      long surchargeBytes) {
    this.locks = locks;
    this.idle = idle;
    this.closed = closed;
    this.held = held;
    this.waiters = waiters;
    this.weightBytes = weightBytes;
    this.surchargeBytes = surchargeBytes;
  }

  public int size() {
    return locks.size();
  }

  /** The number of locks that are held. */
  public int held() {
    return held;
  }

  /** The number of waiters in all queues. */
  public long waiters() {
    return waiters;
  }

  /** The number of {@linkplain Lock#idle idle} locks. */
  public int idle() {
    return idle.size();
  }

  public long weightBytes() {
    return weightBytes;
  }

  public long digest() {
    return locks.digest();
  }

  public @Nullable Lock get(LockName name) {
    return locks.get(name);
  }

  /** The lock with this name, which must be in the table. */
  public Lock require(LockName name) {
    return locks.require(name);
  }

  /** A cursor over all locks, by name. */
  @Override
  public MapCursor<LockName, Lock> cursor() {
    return locks.cursor();
  }

  /** The locks in name order, starting at {@code name}. */
  public MapEntries<LockName, Lock> startingAt(LockName name) {
    return locks.startingAt(name);
  }

  /** The lock that has been idle for the longest time; null if none is idle. */
  public @Nullable Lock longestIdle() {
    TimeKey first = idle.firstKey();
    return first == null ? null : locks.require(first.name());
  }

  /** When the {@link #longestIdle} lock became idle; {@link Long#MAX_VALUE} if none is idle. */
  public long firstIdleSinceMillis() {
    TimeKey first = idle.firstKey();
    return first == null ? Long.MAX_VALUE : first.millis();
  }

  /** The lock whose delay ends first; null if none has a delay. */
  public @Nullable Lock firstDelayed() {
    TimeKey first = closed.firstKey();
    return first == null ? null : locks.require(first.name());
  }

  /** When the first delay ends, in cluster time; {@link Long#MAX_VALUE} if there is none. */
  public long firstDelayEndMillis() {
    TimeKey first = closed.firstKey();
    return first == null ? Long.MAX_VALUE : first.millis();
  }

  /** Adds a lock, or replaces the one with the same name. */
  public LockTable with(Lock lock) {
    Lock before = locks.get(lock.name());
    OrderedMap<TimeKey, LockName> newIdle = idle;
    if (before != null && before.idle()) {
      newIdle = newIdle.remove(TimeKey.idleSince(before));
    }
    if (lock.idle()) {
      newIdle = newIdle.put(TimeKey.idleSince(lock), lock.name());
    }
    OrderedMap<TimeKey, LockName> newClosed = closed;
    if (before != null && before.closed()) {
      newClosed = newClosed.remove(TimeKey.delayEnd(before));
    }
    if (lock.closed()) {
      newClosed = newClosed.put(TimeKey.delayEnd(lock), lock.name());
    }
    return new LockTable(
        locks.put(lock.name(), lock),
        newIdle,
        newClosed,
        held - countIfHeld(before) + countIfHeld(lock),
        waiters - waitersOf(before) + waitersOf(lock),
        weightBytes - weightOf(before) + weightOf(lock),
        surchargeBytes - (before == null ? 0 : before.surchargeBytes()) + lock.surchargeBytes());
  }

  /** Removes an idle lock. */
  public LockTable without(Lock lock) {
    return new LockTable(
        locks.remove(lock.name()),
        idle.remove(TimeKey.idleSince(lock)),
        closed,
        held,
        waiters,
        weightBytes - weightOf(lock),
        surchargeBytes - lock.surchargeBytes());
  }

  private static int countIfHeld(@Nullable Lock lock) {
    return lock == null || lock.grants().isEmpty() ? 0 : 1;
  }

  private static int waitersOf(@Nullable Lock lock) {
    return lock == null ? 0 : lock.queue().size();
  }

  private static long weightOf(@Nullable Lock lock) {
    return lock == null ? 0 : lock.weightBytes();
  }

  /** Whether the listed waiters of a cycle still wait, and still have their grants. */
  public boolean hasIntact(Cycle cycle) {
    for (Cycle.Link link : cycle.links()) {
      Lock wanted = get(link.waitsFor());
      Waiter waiter = wanted == null ? null : wanted.queue().get(link.ticket());
      Lock blocked = get(link.blocks());
      TicketId grant = link.grant();
      if (waiter == null
          || waiter.isDisconnected()
          || blocked == null
          || (grant != null && blocked.grants().get(grant) == null)) {
        return false;
      }
    }
    return true;
  }

  /** See {@link Surcharge}. */
  public long surchargeBytes() {
    return surchargeBytes;
  }
}

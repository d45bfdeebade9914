package io.lockstep.kv.apply;

import io.lockstep.kv.command.LockName;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.lock.WaitQueue.Position;
import io.lockstep.kv.lock.Waiter;
import io.lockstep.kv.map.MapEntries;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Remembers how far each queue was searched while {@link Expiry} ends everything that is due. An
 * ineligible waiter stays ineligible for the whole log entry, and no new waiter joins a queue
 * during expiry. So a search can resume where the previous one stopped. Each waiter is then skipped
 * only once, even if many leases and waits end.
 */
final class SkippedWaiters {
  /** The last position that was searched in the queue of each lock. */
  private final SortedMap<LockName, Position> searchedTo = new TreeMap<>();

  /**
   * The waiters up to {@link #searchedTo} that are being confirmed. The next search must read them
   * again, because the lock is reserved for them.
   */
  private final SortedMap<LockName, SortedSet<Position>> confirming = new TreeMap<>();

  List<Position> confirming(LockName lock) {
    return List.copyOf(confirming.getOrDefault(lock, Collections.emptySortedSet()));
  }

  void addConfirming(LockName lock, Position position) {
    confirming.computeIfAbsent(lock, none -> new TreeSet<>()).add(position);
  }

  /** The connected waiters after the last searched position, in order. */
  MapEntries<Position, Waiter> unsearched(Lock lock) {
    Position searched = searchedTo.get(lock.name());
    return searched == null ? lock.queue().connected() : lock.queue().connectedAfter(searched);
  }

  /** Marks the queue as searched up to {@code position}. */
  void skipTo(LockName lock, Position position) {
    searchedTo.merge(lock, position, (one, other) -> one.compareTo(other) < 0 ? other : one);
  }
}

package io.lockstep.kv.apply;

import io.lockstep.kv.command.Level;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.lock.WaitQueue.Position;
import io.lockstep.kv.lock.Waiter;
import io.lockstep.kv.map.MapCursor;
import io.lockstep.kv.map.MapCursor.Entry;
import io.lockstep.raft.Invariant;
import java.util.Collections;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * Iterates, in queue order, over the waiters that are eligible for a lock now. {@link #next} stops
 * early once the caller has taken {@link #CONFIRMING_MAX} waiters that need confirmation (see
 * {@link WaiterConfirmation}).
 */
final class EligibleWaiters {
  private static final int CONFIRMING_MAX = 64;

  /**
   * From {@link Level#FOURTH} on, a search gives up after this many ineligible waiters in a row.
   * They are overdue, and the removal of each one starts another search.
   */
  private static final int SKIPPED_MAX = 64;

  private final Draft draft;
  private final Lock lock;

  /**
   * The waiters whose confirmation began in an earlier search during this log entry. They are
   * returned first.
   */
  private final Iterator<Position> alreadyConfirming;

  /** The connected waiters that have not been searched yet during this log entry. */
  private final MapCursor<Position, Waiter> unsearched;

  /** The waiter that {@link #next} returned last. */
  private @Nullable Entry<Position, Waiter> latest;

  /** How many of the taken waiters must be confirmed. */
  private int confirmingCount;

  EligibleWaiters(Draft draft, Lock lock) {
    this.draft = draft;
    this.lock = lock;
    SkippedWaiters skipped = draft.skipped;
    unsearched = (skipped == null ? lock.queue().connected() : skipped.unsearched(lock)).cursor();
    alreadyConfirming =
        skipped == null ? Collections.emptyIterator() : skipped.confirming(lock.name()).iterator();
  }

  /** The next waiter; null at the end. */
  @Nullable Waiter next() {
    if (confirmingCount == CONFIRMING_MAX) {
      return null;
    }
    while (alreadyConfirming.hasNext()) {
      Position position = alreadyConfirming.next();
      Waiter waiter = lock.queue().get(position.ticket());
      if (waiter != null && LockGrants.isEligible(draft, waiter)) {
        latest = new Entry<>(position, waiter);
        return waiter;
      }
    }
    Position lastSkipped = null;
    Entry<Position, Waiter> entry = unsearched.next();
    int skipsLeft = draft.level < Level.FOURTH ? Integer.MAX_VALUE : SKIPPED_MAX;
    while (entry != null && !LockGrants.isEligible(draft, entry.value())) {
      lastSkipped = entry.key();
      entry = --skipsLeft == 0 ? null : unsearched.next();
    }
    if (lastSkipped != null) {
      skipTo(lastSkipped);
    }
    latest = entry;
    return entry == null ? null : entry.value();
  }

  /**
   * Takes the waiter that {@link #next} returned last: the caller will grant the lock to it, or
   * begin to confirm it.
   */
  void take() {
    Entry<Position, Waiter> taken = Invariant.present(latest, "next() returned a waiter");
    if (LockGrants.mustConfirm(draft, taken.value())) {
      confirmingCount++;
      if (draft.skipped != null) {
        draft.skipped.addConfirming(lock.name(), taken.key());
      }
    }
    skipTo(taken.key());
  }

  private void skipTo(Position position) {
    SkippedWaiters skipped = draft.skipped;
    if (skipped != null) {
      skipped.skipTo(lock.name(), position);
    }
  }
}

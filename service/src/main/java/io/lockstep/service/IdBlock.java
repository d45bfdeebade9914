package io.lockstep.service;

import io.lockstep.kv.command.Command.TakeIds;
import io.lockstep.kv.command.Result.IdsReserved;
import io.lockstep.kv.command.Result.IdsTaken;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The ids and stamps of one sequence that this leader has reserved but not allocated, and the
 * requests that wait for more ids.
 */
final class IdBlock {
  private final Deque<IdRequest> waiting = new ArrayDeque<>();

  /** The next id to allocate. */
  private long next;

  /** The first id after the block. */
  private long end;

  private long since;
  private long stampNext;
  private long stampEnd;

  /** How many ids this node has allocated since it began to keep a block of the sequence. */
  private long used;

  /** Whether an entry that extends the block is in flight. */
  boolean reserving;

  /** Identifies the block: see {@code Sequence.since}. 0 if nothing was reserved. */
  long since() {
    return since;
  }

  Deque<IdRequest> waiting() {
    return waiting;
  }

  /**
   * Whether the block has enough ids and stamps for {@code take}. Stamps below {@code stampMin} do
   * not count.
   */
  boolean suffices(TakeIds take, long stampMin) {
    return left() >= take.count()
        && (!take.stamped() || stampEnd - Math.max(stampNext, stampMin) >= take.count());
  }

  long used() {
    return used;
  }

  /** How many ids the block still has. */
  long left() {
    return end - next;
  }

  /** Allocates ids. Called only if {@link #suffices} is true. */
  IdsTaken take(TakeIds take, long stampMin) {
    long first = next;
    next += take.count();
    used += take.count();
    if (!take.stamped()) {
      return new IdsTaken(first, next - 1, 0);
    }
    long stamp = Math.max(stampNext, stampMin);
    stampNext = stamp + take.count();
    return new IdsTaken(first, next - 1, stamp);
  }

  /** How many more ids the block needs to serve all waiting requests. */
  long missingIds() {
    long wanted = 0;
    for (IdRequest request : waiting) {
      wanted += request.take().count();
    }
    return Math.max(0, wanted - left());
  }

  /**
   * The exclusive end of the stamp range that the waiting requests need; 0 if they need none.
   *
   * @param stampMin the smallest stamp that may be allocated
   */
  long stampsNeededUntil(long stampMin) {
    long wanted = 0;
    for (IdRequest request : waiting) {
      wanted += request.take().stamped() ? request.take().count() : 0;
    }
    return wanted == 0 ? 0 : Math.max(stampNext, stampMin) + wanted;
  }

  /** Extends the block, or replaces it if it is no longer valid. */
  void add(IdsReserved reserved) {
    boolean extended = reserved.since() == since;
    // If the result of an earlier reservation was lost, the new ids do not follow the old ones.
    if (!extended || reserved.first() != end) {
      next = reserved.first();
    }
    if (!extended) {
      stampNext = reserved.stampFirst();
    }
    end = reserved.end();
    since = reserved.since();
    stampEnd = reserved.stampEnd();
  }

  /** Drops the remaining ids and stamps if {@link #since()} still equals {@code invalidSince}. */
  void invalidate(long invalidSince) {
    if (since == invalidSince) {
      next = end;
      stampNext = stampEnd;
    }
  }
}

package io.lockstep.raft.core;

import io.lockstep.raft.EntryId;
import io.lockstep.raft.Invariant;
import java.util.Arrays;
import java.util.List;

/**
 * The term of every entry in a log, stored as the first index of each term. Terms never decrease
 * along a log.
 */
final class TermStarts {
  private long[] starts = new long[16];
  private long[] terms = new long[16];
  private int count;

  TermStarts(List<EntryId> termStarts) {
    termStarts.forEach(start -> add(start.index(), start.term()));
  }

  /** Adds the next entry. */
  void add(long index, long term) {
    if (count > 0 && terms[count - 1] == term) {
      return;
    }
    if (count == starts.length) {
      starts = Arrays.copyOf(starts, 2 * count);
      terms = Arrays.copyOf(terms, 2 * count);
    }
    starts[count] = index;
    terms[count] = term;
    count++;
  }

  void truncateFrom(long index) {
    while (count > 0 && starts[count - 1] >= index) {
      count--;
    }
  }

  /** Removes the terms before {@code index}, which becomes the start of the log. */
  void compactTo(long index) {
    int run = runOf(index);
    Invariant.check(run >= 0, "the compaction index must be within the log", index, count);
    System.arraycopy(starts, run, starts, 0, count - run);
    System.arraycopy(terms, run, terms, 0, count - run);
    count -= run;
    starts[0] = index;
  }

  /** Removes all terms: the log continues after {@code start}. */
  void resetTo(EntryId start) {
    count = 0;
    add(start.index(), start.term());
  }

  /** The term at an index of the log; 0 before its start. */
  long termAt(long index) {
    int run = runOf(index);
    return run < 0 ? 0 : terms[run];
  }

  /**
   * The last entry at or before {@code index} whose term is at most {@code term}; {@link
   * EntryId#NONE} if there is none, or if its term is compacted.
   */
  EntryId lastAtOrBefore(long index, long term) {
    long at = index;
    int run = runOf(index);
    while (run >= 0 && terms[run] > term) {
      at = starts[run] - 1;
      run--;
    }
    return run < 0 ? EntryId.NONE : new EntryId(terms[run], at);
  }

  /** The position in the arrays of the term at {@code index}; -1 if the term is unknown. */
  private int runOf(long index) {
    if (count > 0 && index >= starts[count - 1]) {
      return count - 1;
    }
    int found = Arrays.binarySearch(starts, 0, count, index);
    return found >= 0 ? found : -found - 2;
  }
}

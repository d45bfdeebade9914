package io.lockstep.raft.journal;

import io.lockstep.raft.EntryId;
import io.lockstep.raft.Invariant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The segment, position and term of each entry in the log. Needs eight bytes for each entry and
 * sixteen for each change of term. Owned by the log thread.
 */
final class EntryTable {
  private static final int CHUNK = 1 << 12;

  /** The entry just before the first entry of the log. Its term is 0 if unknown. */
  private EntryId base = EntryId.NONE;

  /**
   * One slot for each entry, in chunks of {@link #CHUNK} slots. The first chunk contains the first
   * entry. A slot holds the segment number in its upper 32 bits and the position in its lower 32
   * bits.
   */
  private final List<long[]> chunks = new ArrayList<>();

  private long firstChunk;
  private long lastIndex;

  /** For each run of entries with the same term, the index of its first entry. */
  private long[] runFrom = new long[8];

  private long[] runTerm = new long[8];
  private int runs;

  /** The last entry, or {@link #base} if the table is empty. */
  EntryId last() {
    return isEmpty() ? base : new EntryId(runTerm[runs - 1], lastIndex);
  }

  /** The index of the first entry. If the table is empty, the index of the next entry. */
  long first() {
    return base.index() + 1;
  }

  boolean isEmpty() {
    return lastIndex == base.index();
  }

  /** The term of the entry at {@code index}, which may also be the index of {@link #base}. */
  long term(long index) {
    Invariant.check(
        index >= base.index() && index <= lastIndex, "the entry exists", index, lastIndex);
    if (index == base.index()) {
      return base.term();
    }
    int found = Arrays.binarySearch(runFrom, 0, runs, index);
    return runTerm[found >= 0 ? found : -found - 2];
  }

  /** The number of the segment that contains the entry. */
  long segment(long index) {
    return location(index) >>> 32;
  }

  /** The position of the entry's record in its segment. */
  int position(long index) {
    return (int) location(index);
  }

  /** Adds an entry at the end. */
  void append(long term, long segment, int position) {
    Invariant.check(term >= last().term(), "terms rise", term, last().term());
    Invariant.check(
        segment > 0 && segment >>> 31 == 0 && position >= 0, "the location is in range");
    long slot = lastIndex++;
    if (chunks.isEmpty()) {
      firstChunk = slot / CHUNK;
    }
    if (slot / CHUNK == firstChunk + chunks.size()) {
      chunks.add(new long[CHUNK]);
    }
    chunks.getLast()[(int) (slot % CHUNK)] = segment << 32 | position;
    if (runs == 0 || runTerm[runs - 1] != term) {
      addRun(term);
    }
  }

  /** Removes the entries from {@code index} on. */
  void truncateFrom(long index) {
    Invariant.check(
        index >= first() && index <= lastIndex + 1, "the entry exists", index, lastIndex);
    lastIndex = index - 1;
    if (isEmpty()) {
      restart(base);
      return;
    }
    while (firstChunk + chunks.size() > (lastIndex - 1) / CHUNK + 1) {
      chunks.removeLast();
    }
    while (runs > 0 && runFrom[runs - 1] >= index) {
      runs--;
    }
  }

  /** Removes all entries; the next one follows {@code before}. */
  void restart(EntryId before) {
    base = before;
    lastIndex = before.index();
    chunks.clear();
    runs = 0;
  }

  /**
   * Returns the index of the first entry in {@code segment} or a newer segment, or the last index
   * plus 1 if there is none. A binary search works because segment numbers never decrease along the
   * log.
   */
  long firstIn(long segment) {
    long below = base.index();
    long found = lastIndex + 1;
    while (below + 1 < found) {
      long middle = below + (found - below) / 2;
      if (segment(middle) >= segment) {
        found = middle;
      } else {
        below = middle;
      }
    }
    return found;
  }

  /** Removes the entries below {@code index}. */
  void dropBefore(long index) {
    Invariant.check(
        index >= first() && index <= lastIndex + 1, "the entry exists", index, lastIndex);
    EntryId before = new EntryId(term(index - 1), index - 1);
    if (index > lastIndex) {
      restart(before);
      return;
    }
    base = before;
    long chunk = (index - 1) / CHUNK;
    chunks.subList(0, (int) (chunk - firstChunk)).clear();
    firstChunk = chunk;
    int dropped = 0;
    while (dropped + 1 < runs && runFrom[dropped + 1] <= index) {
      dropped++;
    }
    runs -= dropped;
    System.arraycopy(runFrom, dropped, runFrom, 0, runs);
    System.arraycopy(runTerm, dropped, runTerm, 0, runs);
  }

  /** The approximate memory use of the table. */
  long bytes() {
    return Long.BYTES * ((long) CHUNK * chunks.size() + 2L * runFrom.length);
  }

  private long location(long index) {
    Invariant.check(index >= first() && index <= lastIndex, "the entry exists", index, lastIndex);
    long slot = index - 1;
    return chunks.get((int) (slot / CHUNK - firstChunk))[(int) (slot % CHUNK)];
  }

  private void addRun(long term) {
    if (runs == runFrom.length) {
      runFrom = Arrays.copyOf(runFrom, 2 * runs);
      runTerm = Arrays.copyOf(runTerm, 2 * runs);
    }
    runFrom[runs] = lastIndex;
    runTerm[runs++] = term;
  }
}

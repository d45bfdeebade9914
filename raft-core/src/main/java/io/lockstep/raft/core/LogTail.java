package io.lockstep.raft.core;

import io.lockstep.raft.Entry;
import io.lockstep.raft.Invariant;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The newest entries of a log, in memory, without holes. */
final class LogTail {
  private @Nullable Entry[] ring = new Entry[1_024];
  private long first;
  private long next;
  private long bytes;

  private List<Entry> slice = List.of();
  private long sliceFrom;
  private long sliceEnd;
  private long sliceBytesMax;

  /** An empty tail; the first entry added must have this index. */
  LogTail(long index) {
    first = index;
    next = index;
  }

  /** The index of the oldest entry; {@link #next} if there is none. */
  long first() {
    return first;
  }

  /** The index of the next entry to add. */
  long next() {
    return next;
  }

  long bytes() {
    return bytes;
  }

  Entry get(long index) {
    Invariant.check(index >= first && index < next, "the entry is in memory", index, first);
    return Invariant.present(ring[slot(index)], "the tail has no holes");
  }

  void add(Entry entry) {
    Invariant.check(entry.index() == next, "indexes must be consecutive", entry.index(), next);
    if (next - first == ring.length) {
      grow();
    }
    ring[slot(next)] = entry;
    next++;
    bytes += entry.weightBytes();
  }

  /** Removes the entries from {@code index} on, which may be before {@link #first}. */
  void truncateFrom(long index) {
    while (next > Math.max(first, index)) {
      bytes -= get(next - 1).weightBytes();
      next--;
      ring[slot(next)] = null;
    }
    if (index < first) {
      first = index;
      next = index;
    }
    forgetSlice();
  }

  /** Removes the entries before {@code index}. */
  void dropBefore(long index) {
    while (first < Math.min(index, next)) {
      dropFirst();
    }
  }

  void dropFirst() {
    bytes -= get(first).weightBytes();
    ring[slot(first)] = null;
    first++;
  }

  /**
   * Returns the entries from {@code from} on: at most {@code bytesMax} bytes, but at least one
   * entry. Caches the last result, because followers with the same progress need the same entries.
   */
  List<Entry> slice(long from, long toExclusive, long bytesMax) {
    if (from == sliceFrom && toExclusive == sliceEnd && bytesMax == sliceBytesMax) {
      return slice;
    }
    long weight = get(from).weightBytes();
    long end = from + 1;
    while (end < toExclusive && weight + get(end).weightBytes() <= bytesMax) {
      weight += get(end).weightBytes();
      end++;
    }
    Entry[] entries = new Entry[(int) (end - from)];
    for (int i = 0; i < entries.length; i++) {
      entries[i] = get(from + i);
    }
    slice = Collections.unmodifiableList(Arrays.asList(entries));
    sliceFrom = from;
    sliceEnd = toExclusive;
    sliceBytesMax = bytesMax;
    return slice;
  }

  private void forgetSlice() {
    slice = List.of();
    sliceFrom = 0;
  }

  private void grow() {
    @Nullable Entry[] larger = new Entry[2 * ring.length];
    for (long index = first; index < next; index++) {
      larger[(int) index & larger.length - 1] = get(index);
    }
    ring = larger;
  }

  private int slot(long index) {
    return (int) index & ring.length - 1;
  }
}

package io.lockstep.kv.access;

import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A set of names, given by ranges. Immutable. */
final class NameRanges {
  /** No names. */
  static final NameRanges NONE = new NameRanges(List.of());

  /** Sorted in ascending order. The ranges neither overlap nor touch. */
  private final List<KeyRange> ranges;

  private NameRanges(List<KeyRange> ranges) {
    this.ranges = ranges;
  }

  /** The names that are in at least one of {@code ranges}. */
  static NameRanges union(List<KeyRange> ranges) {
    List<KeyRange> sorted =
        ranges.stream()
            .filter(range -> range.isBeforeEnd(range.from()))
            .sorted(Comparator.comparing(KeyRange::from))
            .toList();
    List<KeyRange> merged = new ArrayList<>();
    for (KeyRange range : sorted) {
      KeyRange last = merged.isEmpty() ? null : merged.getLast();
      Bytes lastEnd = last == null ? null : last.end();
      if (last != null && (lastEnd == null || range.from().compareTo(lastEnd) <= 0)) {
        merged.set(merged.size() - 1, new KeyRange(last.from(), later(lastEnd, range.end())));
      } else {
        merged.add(range);
      }
    }
    return new NameRanges(List.copyOf(merged));
  }

  private static @Nullable Bytes later(@Nullable Bytes one, @Nullable Bytes other) {
    if (one == null || other == null) {
      return null;
    }
    return one.compareTo(other) < 0 ? other : one;
  }

  boolean contains(Bytes name) {
    for (KeyRange range : ranges) {
      if (range.contains(name)) {
        return true;
      }
    }
    return false;
  }

  /** The number of keys of {@code map} that are in this set. Takes O(log n) for each range. */
  int count(OrderedMap<Bytes, ?> map) {
    int count = 0;
    for (KeyRange range : ranges) {
      int end = range.end() == null ? map.size() : map.rank(range.end());
      count += end - map.rank(range.from());
    }
    return count;
  }

  /** Whether this set contains every possible name in {@code wanted}, including unused names. */
  boolean containsAll(KeyRange wanted) {
    Bytes end = wanted.end();
    if (end != null && end.compareTo(wanted.from()) <= 0) {
      return contains(wanted.from());
    }
    for (KeyRange range : ranges) {
      if (range.contains(wanted.from())) {
        return range.end() == null || end != null && end.compareTo(range.end()) <= 0;
      }
    }
    return false;
  }
}

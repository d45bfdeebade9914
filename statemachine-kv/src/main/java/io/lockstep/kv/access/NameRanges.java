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

  List<KeyRange> list() {
    return ranges;
  }

  boolean isEmpty() {
    return ranges.isEmpty();
  }

  boolean contains(Bytes name) {
    return rangeOf(name) != null;
  }

  boolean intersects(KeyRange wanted) {
    KeyRange range = firstEndingAfter(wanted.from());
    return range != null && wanted.isBeforeEnd(range.from());
  }

  /** The range that contains {@code name}; null if there is none. Takes O(log n). */
  @Nullable KeyRange rangeOf(Bytes name) {
    KeyRange range = firstEndingAfter(name);
    return range != null && range.contains(name) ? range : null;
  }

  /** The first range whose end is greater than {@code name}; null if there is none. */
  @Nullable KeyRange firstEndingAfter(Bytes name) {
    int low = 0;
    int high = ranges.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (ranges.get(middle).isBeforeEnd(name)) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low == ranges.size() ? null : ranges.get(low);
  }

  /**
   * The number of keys of {@code map} that are in this set. Each step takes O(log n) and passes at
   * least one key and one range.
   */
  int count(OrderedMap<Bytes, ?> map) {
    int count = 0;
    Bytes key = map.firstKey();
    KeyRange range = key == null ? null : firstEndingAfter(key);
    while (range != null) {
      Bytes end = range.end();
      count += (end == null ? map.size() : map.rank(end)) - map.rank(range.from());
      key = end == null ? null : map.startingAt(end).firstKey();
      range = key == null ? null : firstEndingAfter(key);
    }
    return count;
  }

  /** Whether this set contains every possible name in {@code wanted}, including unused names. */
  boolean containsAll(KeyRange wanted) {
    KeyRange range = rangeOf(wanted.from());
    Bytes end = wanted.end();
    return range != null && (range.end() == null || end != null && end.compareTo(range.end()) <= 0);
  }
}

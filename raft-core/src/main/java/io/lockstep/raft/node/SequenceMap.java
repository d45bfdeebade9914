package io.lockstep.raft.node;

import io.lockstep.raft.Invariant;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A map whose keys are added in increasing order and removed in roughly the same order. It is a
 * ring buffer over the range from the lowest key to the highest. Not thread-safe.
 */
final class SequenceMap<T> {
  private static final int CAPACITY_MIN = 64;

  private @Nullable Object[] ring = new Object[CAPACITY_MIN];

  /** All keys are in the range from {@code low}, inclusive, to {@code high}, exclusive. */
  private long low;

  private long high;
  private int size;

  /** {@code number} must be greater than all numbers in use. */
  void put(long number, T value) {
    if (size == 0) {
      low = number;
      high = number;
    }
    Invariant.check(number >= high, "keys must be added in increasing order", number, high);
    reserve(number - low + 1);
    ring[slot(number)] = value;
    high = number + 1;
    size++;
  }

  /** Removes a value; null if there is none. */
  @Nullable T take(long number) {
    if (size == 0 || number < low || number >= high) {
      return null;
    }
    // Only put() fills the ring, and only with T.
    @SuppressWarnings("unchecked")
    T value = (T) ring[slot(number)];
    if (value != null) {
      ring[slot(number)] = null;
      size--;
      skipEmpty();
    }
    return value;
  }

  /** Removes the value with the lowest number; null if the map is empty. */
  @Nullable T takeOldest() {
    return take(low);
  }

  /** The lowest number in use; {@link Long#MAX_VALUE} if the map is empty. */
  long oldest() {
    return size == 0 ? Long.MAX_VALUE : low;
  }

  int size() {
    return size;
  }

  private void skipEmpty() {
    while (size > 0 && ring[slot(low)] == null) {
      low++;
    }
  }

  private int slot(long number) {
    return (int) (number & (ring.length - 1));
  }

  private void reserve(long range) {
    if (range <= ring.length) {
      return;
    }
    Invariant.check(range <= 1 << 30, "the range of numbers in use is bounded", range, size);
    @Nullable Object[] old = ring;
    ring = Arrays.copyOf(new Object[0], Integer.highestOneBit((int) range - 1) << 1);
    for (long number = low; number < high; number++) {
      ring[slot(number)] = old[(int) (number & (old.length - 1))];
    }
  }
}

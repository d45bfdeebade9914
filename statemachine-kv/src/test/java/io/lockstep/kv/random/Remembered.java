package io.lockstep.kv.random;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** The last few values from results, for use in later requests. */
final class Remembered<T> {
  private static final int MAX = 12;

  private final SplittableRandom random;
  private final List<T> list = new ArrayList<>();

  Remembered(SplittableRandom random) {
    this.random = random;
  }

  void add(@Nullable T value) {
    if (value == null) {
      return;
    }
    if (list.size() == MAX) {
      list.removeFirst();
    }
    list.add(value);
  }

  boolean isEmpty() {
    return list.isEmpty();
  }

  /** All values, the oldest first. */
  List<T> all() {
    return list;
  }

  T any() {
    return list.get(random.nextInt(list.size()));
  }

  /** Returns a random value. Recent values are more likely. */
  @SuppressWarnings("DistinctVarargsChecker") // These are two draws.
  T recent() {
    int size = list.size();
    return list.get(Math.max(random.nextInt(size), random.nextInt(size)));
  }
}

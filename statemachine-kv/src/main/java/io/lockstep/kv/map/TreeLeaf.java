package io.lockstep.kv.map;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A leaf. Its array contains key, value, key, value and so on. */
final class TreeLeaf<K, V> extends TreeNode<K, V> {
  private final Object[] slots;
  private final long weight;

  private TreeLeaf(Object[] slots, long weight) {
    this.slots = slots;
    this.weight = weight;
  }

  private TreeLeaf(Object[] slots) {
    this(slots, weightOfFirst(slots, slots.length / 2));
  }

  private static long weightOfFirst(Object[] slots, int entries) {
    long sum = 0;
    for (int i = 0; i < entries; i++) {
      sum += weightOf(slots[2 * i + 1]);
    }
    return sum;
  }

  private static long weightOf(Object value) {
    return value instanceof Weighted weighted ? weighted.weightBytes() : 0;
  }

  /** Does not read the value if the leaf has no weight, which is true in most maps. */
  private long weightAt(int position) {
    return weight == 0 ? 0 : weightOf(value(position));
  }

  static <K, V> TreeLeaf<K, V> empty() {
    return new TreeLeaf<>(new Object[0]);
  }

  /** Creates a leaf from an array that the caller no longer changes. */
  static <K, V> TreeLeaf<K, V> of(Object[] slots) {
    return new TreeLeaf<>(slots);
  }

  @Override
  int size() {
    return slots.length / 2;
  }

  @Override
  long weight() {
    return weight;
  }

  @Override
  long weightBefore(MapKind<K, V> kind, K key) {
    return weightOfFirst(slots, rank(kind, key));
  }

  @Override
  K keyAtWeight(long offset) {
    int position = 0;
    for (long sum = weightAt(0); sum <= offset; sum += weightAt(position)) {
      position++;
    }
    return key(position);
  }

  @Override
  int width() {
    return slots.length / 2;
  }

  @SuppressWarnings("unchecked") // even slots hold keys
  K key(int position) {
    return (K) slots[2 * position];
  }

  @SuppressWarnings("unchecked") // odd slots hold values
  V value(int position) {
    return (V) slots[2 * position + 1];
  }

  @Override
  int rank(MapKind<K, V> kind, K key) {
    int found = search(kind, key);
    return found >= 0 ? found : ~found;
  }

  /** The position of the key. If it is absent, the complement of the position that it would get. */
  private int search(MapKind<K, V> kind, K key) {
    int low = 0;
    int high = width();
    while (low < high) {
      int middle = (low + high) >>> 1;
      int order = kind.compare(key(middle), key);
      if (order == 0) {
        return middle;
      } else if (order < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return ~low;
  }

  @Override
  @Nullable V get(MapKind<K, V> kind, K key) {
    int position = search(kind, key);
    return position >= 0 ? value(position) : null;
  }

  @Override
  TreeNode<K, V> put(MapKind<K, V> kind, K key, V value, boolean rightEdge) {
    int found = search(kind, key);
    boolean replaces = found >= 0;
    int position = replaces ? found : ~found;
    Object[] changed;
    if (replaces) {
      changed = slots.clone();
    } else {
      changed = new Object[slots.length + 2];
      System.arraycopy(slots, 0, changed, 0, 2 * position);
      System.arraycopy(slots, 2 * position, changed, 2 * position + 2, slots.length - 2 * position);
    }
    changed[2 * position] = key;
    changed[2 * position + 1] = value;
    return new TreeLeaf<>(changed, weight - (replaces ? weightAt(position) : 0) + weightOf(value));
  }

  @Override
  TreeNode<K, V> remove(MapKind<K, V> kind, K key) {
    int position = search(kind, key);
    if (position < 0) {
      return this;
    }
    Object[] shrunk = Arrays.copyOf(slots, slots.length - 2);
    System.arraycopy(slots, 2 * position + 2, shrunk, 2 * position, shrunk.length - 2 * position);
    return new TreeLeaf<>(shrunk, weight - weightAt(position));
  }

  @Override
  TreeNode<K, V> from(MapKind<K, V> kind, K key) {
    return tail(rank(kind, key));
  }

  @Override
  TreeNode<K, V> removeRanks(int from, int end) {
    return head(from).joined(tail(end));
  }

  @Override
  K firstKey() {
    return key(0);
  }

  @Override
  V firstValue() {
    return value(0);
  }

  @Override
  K lastKey() {
    return key(width() - 1);
  }

  @Override
  TreeNode<K, V> head(int width) {
    return new TreeLeaf<>(Arrays.copyOf(slots, 2 * width));
  }

  @Override
  TreeNode<K, V> tail(int width) {
    return width == 0 ? this : new TreeLeaf<>(Arrays.copyOfRange(slots, 2 * width, slots.length));
  }

  @Override
  TreeNode<K, V> joined(TreeNode<K, V> right) {
    Object[] more = ((TreeLeaf<K, V>) right).slots;
    Object[] all = Arrays.copyOf(slots, slots.length + more.length);
    System.arraycopy(more, 0, all, slots.length, more.length);
    return new TreeLeaf<>(all, weight + right.weight());
  }

  @Override
  long sumOfDigests(MapKind<K, V> kind) {
    long sum = 0;
    for (int i = 0; i < width(); i++) {
      sum += kind.digest().of(key(i), value(i));
    }
    return sum;
  }
}

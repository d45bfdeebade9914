package io.lockstep.kv.map;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An inner node, whose children all have the same height. {@code lows[i]} is the separator key for
 * child {@code i}: all keys in earlier children are less than it, and all keys in child {@code i}
 * are greater than or equal to it. {@code lows[0]} is not used.
 */
final class TreeBranch<K, V> extends TreeNode<K, V> {
  private final Object[] lows;
  private final TreeNode<K, V>[] children;
  private final int size;
  private final long weight;

  private TreeBranch(Object[] lows, TreeNode<K, V>[] children, int size, long weight) {
    this.lows = lows;
    this.children = children;
    this.size = size;
    this.weight = weight;
  }

  private TreeBranch(Object[] lows, TreeNode<K, V>[] children) {
    this(lows, children, sizeOf(children), weightOfFirst(children, children.length));
  }

  /** Creates a root over the two halves of a node that became too wide. */
  static <K, V> TreeBranch<K, V> of(TreeNode<K, V> left, TreeNode<K, V> right) {
    TreeNode<K, V>[] children = array(2);
    children[0] = left;
    children[1] = right;
    Object[] lows = {left.firstKey(), right.firstKey()};
    return new TreeBranch<>(lows, children);
  }

  /** Creates a branch over nodes of one height, in key order. */
  static <K, V> TreeBranch<K, V> of(List<TreeNode<K, V>> nodes) {
    TreeNode<K, V>[] children = array(nodes.size());
    Object[] lows = new Object[children.length];
    for (int i = 0; i < children.length; i++) {
      children[i] = nodes.get(i);
      lows[i] = children[i].firstKey();
    }
    return new TreeBranch<>(lows, children);
  }

  @SuppressWarnings({"unchecked", "rawtypes"}) // an array of a generic type
  private static <K, V> TreeNode<K, V>[] array(int length) {
    return new TreeNode[length];
  }

  private static <K, V> int sizeOf(TreeNode<K, V>[] children) {
    int sum = 0;
    for (TreeNode<K, V> child : children) {
      sum += child.size();
    }
    return sum;
  }

  private static <K, V> long weightOfFirst(TreeNode<K, V>[] children, int count) {
    long sum = 0;
    for (int i = 0; i < count; i++) {
      sum += children[i].weight();
    }
    return sum;
  }

  @Override
  long weight() {
    return weight;
  }

  @Override
  long weightBefore(MapKind<K, V> kind, K key) {
    int position = position(kind, key);
    return weightOfFirst(children, position) + children[position].weightBefore(kind, key);
  }

  @Override
  K keyAtWeight(long offset) {
    long rest = offset;
    int position = 0;
    while (rest >= children[position].weight()) {
      rest -= children[position++].weight();
    }
    return children[position].keyAtWeight(rest);
  }

  @Override
  int size() {
    return size;
  }

  @Override
  int width() {
    return children.length;
  }

  TreeNode<K, V> child(int position) {
    return children[position];
  }

  /** Returns the position of the only child that can contain {@code key}. */
  @SuppressWarnings("unchecked") // lows are keys
  int position(MapKind<K, V> kind, K key) {
    int low = 1;
    int high = lows.length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (kind.compare((K) lows[middle], key) <= 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low - 1;
  }

  @Override
  @Nullable V get(MapKind<K, V> kind, K key) {
    return children[position(kind, key)].get(kind, key);
  }

  @Override
  int rank(MapKind<K, V> kind, K key) {
    int position = position(kind, key);
    int before = 0;
    for (int i = 0; i < position; i++) {
      before += children[i].size();
    }
    return before + children[position].rank(kind, key);
  }

  @Override
  TreeNode<K, V> put(MapKind<K, V> kind, K key, V value, boolean rightEdge) {
    int position = position(kind, key);
    boolean childAtEdge = rightEdge && position == children.length - 1;
    TreeNode<K, V> child = children[position].put(kind, key, value, childAtEdge);
    if (child.width() <= WIDTH_MAX) {
      return withChild(position, child);
    }
    int split = child.splitAfterPut(key, childAtEdge);
    int newSize = size - children[position].size() + child.size();
    return withChildren(newSize, position, 1, child.head(split), child.tail(split));
  }

  @Override
  TreeNode<K, V> remove(MapKind<K, V> kind, K key) {
    int position = position(kind, key);
    TreeNode<K, V> child = children[position].remove(kind, key);
    if (child == children[position]) {
      return this;
    }
    return child.width() >= WIDTH_MIN ? withChild(position, child) : rebalanced(position, child);
  }

  /**
   * Returns a rebalanced copy of this branch. {@code child} is the new child at {@code position};
   * it has lost an entry and is now empty or too narrow.
   */
  private TreeNode<K, V> rebalanced(int position, TreeNode<K, V> child) {
    if (child.size() == 0) {
      return withChildren(size - 1, position, 1);
    }
    if (children.length == 1) {
      return withChild(position, child);
    }
    boolean first = position == 0;
    TreeNode<K, V> joined =
        first ? child.joined(children[1]) : children[position - 1].joined(child);
    int left = first ? 0 : position - 1;
    if (joined.width() <= WIDTH_MAX) {
      return withChildren(size - 1, left, 2, joined);
    }
    int half = joined.width() / 2;
    return withChildren(size - 1, left, 2, joined.head(half), joined.tail(half));
  }

  @Override
  TreeNode<K, V> from(MapKind<K, V> kind, K key) {
    int position = position(kind, key);
    TreeNode<K, V> child = children[position].from(kind, key);
    if (child.size() == 0) {
      return tail(position + 1);
    }
    return ((TreeBranch<K, V>) tail(position)).withChild(0, child);
  }

  @Override
  TreeNode<K, V> removeRanks(int from, int end) {
    List<TreeNode<K, V>> kept = new ArrayList<>(children.length);
    int offset = 0;
    for (TreeNode<K, V> child : children) {
      int childFrom = Math.max(0, from - offset);
      int childEnd = Math.min(child.size(), end - offset);
      if (childEnd - childFrom < child.size()) {
        append(kept, childFrom < childEnd ? child.removeRanks(childFrom, childEnd) : child);
      }
      offset += child.size();
    }
    return of(kept);
  }

  /** Appends a node, and joins it with its neighbour if one of the two is too narrow. */
  private static <K, V> void append(List<TreeNode<K, V>> nodes, TreeNode<K, V> node) {
    if (nodes.isEmpty() || Math.min(nodes.getLast().width(), node.width()) >= WIDTH_MIN) {
      nodes.add(node);
      return;
    }
    TreeNode<K, V> joined = nodes.removeLast().joined(node);
    if (joined.width() <= WIDTH_MAX) {
      nodes.add(joined);
    } else {
      nodes.add(joined.head(joined.width() / 2));
      nodes.add(joined.tail(joined.width() / 2));
    }
  }

  @Override
  K firstKey() {
    return children[0].firstKey();
  }

  @Override
  V firstValue() {
    return children[0].firstValue();
  }

  @Override
  K lastKey() {
    return children[children.length - 1].lastKey();
  }

  @Override
  TreeNode<K, V> head(int width) {
    return new TreeBranch<>(Arrays.copyOf(lows, width), Arrays.copyOf(children, width));
  }

  @Override
  TreeNode<K, V> tail(int width) {
    return new TreeBranch<>(
        Arrays.copyOfRange(lows, width, lows.length),
        Arrays.copyOfRange(children, width, children.length));
  }

  @Override
  TreeNode<K, V> joined(TreeNode<K, V> right) {
    TreeBranch<K, V> more = (TreeBranch<K, V>) right;
    Object[] allLows = Arrays.copyOf(lows, lows.length + more.lows.length);
    System.arraycopy(more.lows, 0, allLows, lows.length, more.lows.length);
    allLows[lows.length] = more.firstKey();
    TreeNode<K, V>[] all = Arrays.copyOf(children, allLows.length);
    System.arraycopy(more.children, 0, all, children.length, more.children.length);
    return new TreeBranch<>(allLows, all);
  }

  @Override
  long sumOfDigests(MapKind<K, V> kind) {
    long sum = 0;
    for (TreeNode<K, V> child : children) {
      sum += child.digest(kind);
    }
    return sum;
  }

  private TreeBranch<K, V> withChild(int position, TreeNode<K, V> child) {
    TreeNode<K, V>[] changed = children.clone();
    changed[position] = child;
    TreeNode<K, V> old = children[position];
    return new TreeBranch<>(
        lows, changed, size - old.size() + child.size(), weight - old.weight() + child.weight());
  }

  /**
   * Returns a copy of this branch in which {@code replacements} replace the {@code count} children
   * that start at {@code position}.
   *
   * @param newSize the number of entries after the change
   */
  @SafeVarargs
  private TreeBranch<K, V> withChildren(
      int newSize, int position, int count, TreeNode<K, V>... replacements) {
    int length = children.length - count + replacements.length;
    Object[] newLows = Arrays.copyOf(lows, length);
    TreeNode<K, V>[] changed = Arrays.copyOf(children, length);
    long newWeight = weight;
    for (int i = 0; i < count; i++) {
      newWeight -= children[position + i].weight();
    }
    for (int i = 0; i < replacements.length; i++) {
      newWeight += replacements[i].weight();
      newLows[position + i] = replacements[i].firstKey();
      changed[position + i] = replacements[i];
    }
    int rest = children.length - position - count;
    System.arraycopy(lows, position + count, newLows, length - rest, rest);
    System.arraycopy(children, position + count, changed, length - rest, rest);
    return new TreeBranch<>(newLows, changed, newSize, newWeight);
  }
}

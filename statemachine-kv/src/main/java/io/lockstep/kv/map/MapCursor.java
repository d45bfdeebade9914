package io.lockstep.kv.map;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the entries of an {@link OrderedMap} in key order. Owned by one thread; each step
 * takes O(1) on average.
 */
public final class MapCursor<K, V> {
  /** One entry of a map. */
  public record Entry<K, V>(K key, V value) {}

  /** A branch on the path to the current leaf. */
  private static final class PathStep<K, V> {
    private final TreeBranch<K, V> branch;
    private int nextChild;

    PathStep(TreeBranch<K, V> branch, int nextChild) {
      this.branch = branch;
      this.nextChild = nextChild;
    }
  }

  private final List<PathStep<K, V>> path = new ArrayList<>();
  private TreeLeaf<K, V> leaf;
  private int position;

  private MapCursor(TreeNode<K, V> root, @Nullable MapKind<K, V> kind, @Nullable K key) {
    TreeNode<K, V> node = root;
    while (node instanceof TreeBranch<K, V> branch) {
      int child = kind == null || key == null ? 0 : branch.position(kind, key);
      path.add(new PathStep<>(branch, child + 1));
      node = branch.child(child);
    }
    leaf = (TreeLeaf<K, V>) node;
    position = kind == null || key == null ? 0 : leaf.rank(kind, key);
  }

  static <K, V> MapCursor<K, V> atStart(TreeNode<K, V> root) {
    return new MapCursor<>(root, null, null);
  }

  static <K, V> MapCursor<K, V> at(TreeNode<K, V> root, MapKind<K, V> kind, K key) {
    return new MapCursor<>(root, kind, key);
  }

  /** The next entry, or null at the end. */
  public @Nullable Entry<K, V> next() {
    if (!findEntry()) {
      return null;
    }
    Entry<K, V> entry = new Entry<>(leaf.key(position), leaf.value(position));
    position++;
    return entry;
  }

  /** The next value, or null at the end. */
  public @Nullable V nextValue() {
    return findEntry() ? leaf.value(position++) : null;
  }

  /** The next key, or null at the end. */
  public @Nullable K nextKey() {
    return findEntry() ? leaf.key(position++) : null;
  }

  /**
   * If both cursors are at the same place in a node that their maps share, moves both to the end of
   * the largest such node.
   */
  public void skipShared(MapCursor<K, V> other) {
    if (leaf != other.leaf || position != other.position) {
      return;
    }
    position = leaf.width();
    other.position = position;
    while (!path.isEmpty()
        && !other.path.isEmpty()
        && path.getLast().branch == other.path.getLast().branch) {
      path.removeLast();
      other.path.removeLast();
    }
  }

  /**
   * Moves to the next leaf if this one has no entries left. Returns false at the end of the map.
   */
  boolean findEntry() {
    while (position == leaf.width()) {
      while (!path.isEmpty() && path.getLast().nextChild == path.getLast().branch.width()) {
        path.removeLast();
      }
      if (path.isEmpty()) {
        return false;
      }
      descend(path.getLast());
    }
    return true;
  }

  private void descend(PathStep<K, V> step) {
    TreeNode<K, V> node = step.branch.child(step.nextChild++);
    while (node instanceof TreeBranch<K, V> branch) {
      path.add(new PathStep<>(branch, 1));
      node = branch.child(0);
    }
    leaf = (TreeLeaf<K, V>) node;
    position = 0;
  }
}

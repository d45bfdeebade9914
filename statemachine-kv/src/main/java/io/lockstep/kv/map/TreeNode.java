package io.lockstep.kv.map;

import org.jspecify.annotations.Nullable;

/**
 * A node of the B+ tree of an {@link OrderedMap}. Immutable, except that it caches its digest.
 *
 * <p>An operation on a child can leave it one wider than {@link #WIDTH_MAX}, or narrower than
 * {@link #WIDTH_MIN}. Its parent then splits it, or joins it with a neighbour. The nodes at the
 * right edge can be narrow, because appending fills each node before it starts the next one. The
 * nodes at the left edge can be narrow after {@link #from}, and those beside the gap after {@link
 * #removeRanks}.
 */
abstract sealed class TreeNode<K, V> permits TreeLeaf, TreeBranch {
  static final int WIDTH_MAX = 16;
  static final int WIDTH_MIN = 6;

  /** The sum of the digests of the entries; 0 until it is computed. */
  private volatile long digest;

  /** The number of entries in this subtree. */
  abstract int size();

  /** The sum of the sizes of the {@link Weighted} values in this subtree. */
  abstract long weight();

  /** The weight of the entries whose keys are less than {@code key}. */
  abstract long weightBefore(MapKind<K, V> kind, K key);

  /** The key at which the running sum of weights exceeds {@code offset}, which is in this node. */
  abstract K keyAtWeight(long offset);

  /** The number of entries of a leaf, or of children of a branch. */
  abstract int width();

  abstract @Nullable V get(MapKind<K, V> kind, K key);

  /** How many keys are less than {@code key}. */
  abstract int rank(MapKind<K, V> kind, K key);

  /**
   * Returns this node with {@code value} at {@code key}.
   *
   * @param rightEdge whether this is the rightmost node on its level of the tree
   */
  abstract TreeNode<K, V> put(MapKind<K, V> kind, K key, V value, boolean rightEdge);

  /** Returns this node without {@code key}, or the node itself if it does not contain the key. */
  abstract TreeNode<K, V> remove(MapKind<K, V> kind, K key);

  /** Returns a node with the entries whose keys are greater than or equal to {@code key}. */
  abstract TreeNode<K, V> from(MapKind<K, V> kind, K key);

  /** Returns this node without the entries of the ranks {@code from} to {@code end}, exclusive. */
  abstract TreeNode<K, V> removeRanks(int from, int end);

  abstract K firstKey();

  abstract V firstValue();

  abstract K lastKey();

  /** The first {@code width} entries or children. */
  abstract TreeNode<K, V> head(int width);

  /** All but the first {@code width} entries or children. */
  abstract TreeNode<K, V> tail(int width);

  /**
   * Returns a node with the entries of this node and then those of {@code right}, which has the
   * same height.
   */
  abstract TreeNode<K, V> joined(TreeNode<K, V> right);

  abstract long sumOfDigests(MapKind<K, V> kind);

  final long digest(MapKind<K, V> kind) {
    long known = digest;
    if (known == 0) {
      known = sumOfDigests(kind);
      digest = known;
    }
    return known;
  }

  /**
   * Returns the width of the left part when this node is split because {@link #put} made it too
   * wide. If the new key is the last one of the map, the left part stays full.
   */
  @SuppressWarnings("ReferenceEquality") // The node has the very key that was put.
  final int splitAfterPut(K key, boolean rightEdge) {
    return rightEdge && lastKey() == key ? WIDTH_MAX : width() / 2;
  }
}

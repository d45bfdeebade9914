package io.lockstep.kv.map;

import io.lockstep.kv.map.MapKind.EntryDigest;
import io.lockstep.raft.Invariant;
import org.jspecify.annotations.Nullable;

/**
 * A persistent ordered map, implemented as a B+ tree with the entries in its leaves. A change
 * returns a new map and leaves the old one unchanged. The two maps share all nodes except those on
 * the path to the changed entry. Any thread can read any map.
 *
 * <p>Cost for n entries: {@code get}, {@code put}, {@code remove}, {@code rank} and {@code from}
 * take O(log n); a change allocates about 1 KiB at a million entries. {@code size} takes O(1).
 *
 * @param <K> keys; not null
 * @param <V> values; not null
 */
public final class OrderedMap<K, V> implements MapEntries<K, V> {
  private static final MapKind<?, ?> UNLOADED = new MapKind<>((_, _) -> 0);

  private final MapKind<K, V> kind;
  private final TreeNode<K, V> root;

  OrderedMap(MapKind<K, V> kind, TreeNode<K, V> root) {
    this.kind = kind;
    this.root = root;
  }

  static <K, V> OrderedMap<K, V> empty(MapKind<K, V> kind) {
    return new OrderedMap<>(kind, TreeLeaf.empty());
  }

  /** An empty map with keys in their natural order. */
  public static <K extends Comparable<? super K>, V> OrderedMap<K, V> natural(
      EntryDigest<K, V> digest) {
    return empty(new MapKind<>(digest));
  }

  /** A builder for a new map with the entry digest of this one. */
  public OrderedMapBuilder<K, V> builder() {
    return new OrderedMapBuilder<>(kind);
  }

  /**
   * A map of this size that stands for dropped entries. A search throws {@link UnloadedException}.
   */
  @SuppressWarnings("unchecked") // That kind never sees an entry.
  public OrderedMap<K, V> unloaded() {
    return new OrderedMap<>((MapKind<K, V>) UNLOADED, root);
  }

  @SuppressWarnings("ReferenceEquality") // That kind is only a mark.
  private TreeNode<K, V> loaded() {
    if (kind == UNLOADED) {
      throw new UnloadedException();
    }
    return root;
  }

  public int size() {
    return root.size();
  }

  public boolean isEmpty() {
    return root.size() == 0;
  }

  public @Nullable V get(K key) {
    return loaded().get(kind, key);
  }

  /** Returns the value of a key that must exist. */
  public V require(K key) {
    return Invariant.present(loaded().get(kind, key), "the map contains the required key");
  }

  public boolean contains(K key) {
    return loaded().get(kind, key) != null;
  }

  public OrderedMap<K, V> put(K key, V value) {
    TreeNode<K, V> changed = loaded().put(kind, key, value, true);
    if (changed.width() <= TreeNode.WIDTH_MAX) {
      return new OrderedMap<>(kind, changed);
    }
    int split = changed.splitAfterPut(key, true);
    return new OrderedMap<>(kind, TreeBranch.of(changed.head(split), changed.tail(split)));
  }

  /** Returns this map without {@code key}, or the map itself if it does not contain the key. */
  public OrderedMap<K, V> remove(K key) {
    TreeNode<K, V> changed = loaded().remove(kind, key);
    return changed == root ? this : ofRoot(changed);
  }

  /** Returns this map without the first {@code count} entries from {@code key} on, in O(log n). */
  public OrderedMap<K, V> removeRange(K key, int count) {
    int from = rank(key);
    int removed = Math.min(count, size() - from);
    return removed == 0 ? this : ofRoot(root.removeRanks(from, from + removed));
  }

  /** Returns a map of the entries whose keys are greater than or equal to {@code key}. */
  public OrderedMap<K, V> from(K key) {
    return isEmpty() ? this : ofRoot(root.from(kind, key));
  }

  /** How many keys are less than {@code key}. */
  public int rank(K key) {
    return loaded().rank(kind, key);
  }

  /** The sum of the sizes of the values, if they are {@link Weighted}. Takes O(1). */
  public long weight() {
    return root.weight();
  }

  /** The weight of the entries whose keys are less than {@code key}. Takes O(log n). */
  public long weightBefore(K key) {
    return loaded().weightBefore(kind, key);
  }

  /**
   * The key at which the running sum of weights exceeds {@code offset}; null if the map does not
   * weigh that much. Takes O(log n).
   */
  public @Nullable K keyAtWeight(long offset) {
    return offset < weight() ? root.keyAtWeight(offset) : null;
  }

  @Override
  public @Nullable K firstKey() {
    return isEmpty() ? null : root.firstKey();
  }

  @Override
  public @Nullable V firstValue() {
    return isEmpty() ? null : loaded().firstValue();
  }

  public @Nullable K lastKey() {
    return isEmpty() ? null : root.lastKey();
  }

  @Override
  public MapCursor<K, V> cursor() {
    return MapCursor.atStart(loaded());
  }

  /** The entries whose keys are not less than {@code key}. Unlike {@link #from}, builds no map. */
  public MapEntries<K, V> startingAt(K key) {
    return () -> MapCursor.at(loaded(), kind, key);
  }

  /** The entries whose keys are greater than {@code key}; all entries if it is null. */
  public MapEntries<K, V> after(@Nullable K key) {
    if (key == null) {
      return this;
    }
    return () -> {
      MapCursor<K, V> cursor = MapCursor.at(loaded(), kind, key);
      if (contains(key)) {
        cursor.nextKey();
      }
      return cursor;
    };
  }

  /**
   * Returns a hash of all entries. It does not depend on the order in which they were added or
   * removed. Each node caches the sum for its subtree, so the first call reads all entries, and
   * later calls read only the changed nodes.
   */
  public long digest() {
    return new Digest(size()).add(sumOfDigests()).value();
  }

  /** The sum of the entries' digests. Takes as long as {@link #digest}. */
  public long sumOfDigests() {
    return root.digest(kind);
  }

  private OrderedMap<K, V> ofRoot(TreeNode<K, V> changed) {
    if (changed.size() == 0) {
      return empty(kind);
    }
    TreeNode<K, V> top = changed;
    while (top instanceof TreeBranch<K, V> branch && branch.width() == 1) {
      top = branch.child(0);
    }
    return new OrderedMap<>(kind, top);
  }
}

package io.lockstep.kv.map;

import io.lockstep.raft.bytes.Bytes;

/**
 * The key order and the entry hash function of a map. All versions of the map share them.
 *
 * @param digest computes the digest of one entry; different entries should have different digests
 */
public record MapKind<K, V>(EntryDigest<K, V> digest) {
  /** Computes a well-mixed 64-bit hash of an entry. It must be the same in every process. */
  @FunctionalInterface
  public interface EntryDigest<K, V> {
    long of(K key, V value);
  }

  /**
   * Compares keys in their natural order. All maps share the code of the tree, so the JIT compiler
   * cannot inline the interface call. The tests for the most frequent keys avoid that call.
   */
  @SuppressWarnings("unchecked") // OrderedMap.natural accepts only comparable keys
  int compare(K left, K right) {
    if (left instanceof Bytes bytes) {
      return bytes.compareTo((Bytes) right);
    }
    if (left instanceof Long number) {
      return number.compareTo((Long) right);
    }
    return ((Comparable<K>) left).compareTo(right);
  }
}

package io.lockstep.kv.map;

import java.util.Comparator;

/**
 * The key order and the entry hash function of a map. All versions of the map share them.
 *
 * @param order the order of the keys: total, and consistent with equals
 * @param digest computes the digest of one entry; different entries should have different digests
 */
public record MapKind<K, V>(Comparator<K> order, EntryDigest<K, V> digest) {
  /** Computes a well-mixed 64-bit hash of an entry. It must be the same in every process. */
  @FunctionalInterface
  public interface EntryDigest<K, V> {
    long of(K key, V value);
  }
}

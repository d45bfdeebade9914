package io.lockstep.raft.spi;

/**
 * The hash of the state after one entry. It is computed on demand, while later entries are applied.
 * Immutable and thread-safe.
 */
public interface StateHash {
  /** The version of the hash function, from 0 to 255. Only hashes of one format can be compared. */
  int format();

  /**
   * Computes the hash, which is equal for equal states. The cost depends on how much has changed
   * since the last computed hash.
   */
  long value();
}

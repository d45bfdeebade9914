package io.lockstep.client;

import java.util.Optional;

/**
 * A change of one key.
 *
 * @param type the kind of change
 * @param key the key that changed
 * @param current the key after a {@link Type#PUT}; empty after the other types
 * @param previous the key before the change; empty if it did not exist, and in a watch without
 *     {@link Watch.Builder#previous}
 */
public record Change(
    Type type, Bytes key, Optional<KeyValue> current, Optional<KeyValue> previous) {

  /** The kinds of change. */
  public enum Type {
    /** A client created or replaced the key. */
    PUT,
    /** A client deleted the key. */
    DELETE,
    /** The key ended with its lease. */
    EXPIRE
  }
}

package io.lockstep.client;

import io.lockstep.client.internal.TransactionPart;
import java.time.Duration;

/**
 * A step of a {@link Transaction}. It sees the changes of earlier steps. A branch may change a key
 * only once. Do not implement this interface.
 */
public interface Step {
  /**
   * Writes a key.
   *
   * @throws IllegalArgumentException if an option is a {@link Condition}; use a {@link Comparison}
   */
  static Step put(Bytes key, Bytes value, PutOption... options) {
    return TransactionPart.put(key, value, options);
  }

  /** Writes a key, as {@link #put(Bytes, Bytes, PutOption...)} does. */
  static Step put(String key, String value, PutOption... options) {
    return put(Bytes.of(key), Bytes.of(value), options);
  }

  /** Adds to a counter. {@link TransactionResult#counter} has the sum. */
  static Step add(String key, long delta) {
    return TransactionPart.add(Bytes.of(key), delta);
  }

  /**
   * Adds to a counter. If the sum is not from {@code min} to {@code max}, the transaction changes
   * nothing and throws {@code out-of-bounds}.
   */
  static Step addWithin(String key, long delta, long min, long max) {
    return TransactionPart.addWithin(Bytes.of(key), delta, min, max);
  }

  /** Adds to a counter within bounds. A key without a lease expires after {@code ttl}. */
  static Step addWithin(String key, long delta, long min, long max, Duration ttl) {
    return TransactionPart.addWithin(Bytes.of(key), delta, min, max, ttl);
  }

  /** Reads a key for {@link TransactionResult#get}. */
  static Step get(Bytes key) {
    return TransactionPart.onKey("get", key);
  }

  /** Reads a key for {@link TransactionResult#get}. */
  static Step get(String key) {
    return get(Bytes.of(key));
  }

  /** Reads up to {@code limit} keys with a prefix for {@link TransactionResult#list}. */
  static Step list(Bytes prefix, int limit) {
    return TransactionPart.onPrefix("get", prefix, limit);
  }

  /** Reads up to {@code limit} keys with a prefix for {@link TransactionResult#list}. */
  static Step list(String prefix, int limit) {
    return list(Bytes.of(prefix), limit);
  }

  /** Deletes a key if it exists. */
  static Step delete(Bytes key) {
    return TransactionPart.onKey("delete", key);
  }

  /** Deletes a key if it exists. */
  static Step delete(String key) {
    return delete(Bytes.of(key));
  }

  /** Deletes up to {@code limit} keys with a prefix, which must not be empty. */
  static Step deletePrefix(Bytes prefix, int limit) {
    return TransactionPart.onPrefix("delete", prefix, limit);
  }

  /** Deletes up to {@code limit} keys with a prefix, which must not be empty. */
  static Step deletePrefix(String prefix, int limit) {
    return deletePrefix(Bytes.of(prefix), limit);
  }
}

package io.lockstep.kv.command;

import io.lockstep.kv.command.LeaseBinding.OwnTtl;
import io.lockstep.raft.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/** One step of a transaction's branch. It sees the changes of the steps before it. */
public sealed interface Operation {
  /** Sets a key's value. */
  record Put(Bytes key, Bytes value, String contentType, LeaseBinding lease) implements Operation {}

  /**
   * Adds to a counter, as {@link Command.Add}.
   *
   * @param delta may be negative
   */
  record Add(Bytes key, long delta, Bounds bounds, @Nullable OwnTtl ttl) implements Operation {
    /** Adds without a time to live. */
    public Add(Bytes key, long delta, Bounds bounds) {
      this(key, delta, bounds, null);
    }

    /** Adds without bounds. */
    public Add(Bytes key, long delta) {
      this(key, delta, Bounds.NONE);
    }
  }

  /**
   * Reads keys, in key order.
   *
   * @param limit the maximum number of keys to read
   * @param keysOnly whether to leave out the values
   */
  record Get(KeyRange range, int limit, boolean keysOnly) implements Operation {}

  /**
   * Deletes keys, in key order. Succeeds even if there are none.
   *
   * @param limit the maximum number of keys to delete; 0 for all
   */
  record Delete(KeyRange range, long limit) implements Operation {}

  /** Reads the keys that match a query. Fails if its revision cannot be read. */
  record Find(KeyQuery query) implements Operation {}

  /**
   * Changes the value or the lease of an existing key. Fails if the key does not exist.
   *
   * @param value null to keep the value
   */
  record Rewrite(Bytes key, @Nullable Content value, LeaseBinding lease) implements Operation {}

  /** A value and its content type. */
  record Content(Bytes bytes, String type) {}

  /** A nested transaction. Its conditions apply to the state before the outermost transaction. */
  record Nested(Transaction transaction) implements Operation {}
}

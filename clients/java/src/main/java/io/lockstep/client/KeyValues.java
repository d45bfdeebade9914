package io.lockstep.client;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Reads and writes keys. A key has 1 to 1,024 bytes, and a value up to 512 KiB. A {@code String}
 * stands for its UTF-8 encoding.
 *
 * <p>The client runs up to 64 asynchronous calls at once, in any order, and queues the others.
 * Cancelling a future does not take back a write.
 */
public interface KeyValues {
  /** Returns a view of the same keys whose reads have this consistency. */
  KeyValues withConsistency(Consistency consistency);

  /**
   * Returns a view of the same keys whose writes, transactions and touches also have {@link
   * Condition#ifHeld} for this grant. Its other reads have no guard. A revert cannot have one
   * either, so {@code previewRevert} of the view throws {@link UnsupportedOperationException}.
   */
  KeyValues guardedBy(Grant grant);

  /** Reads a key. The result is empty if the key does not exist. */
  Optional<KeyValue> get(Bytes key);

  /** Calls {@link #get(Bytes)} with text. */
  default Optional<KeyValue> get(String key) {
    return get(Bytes.of(key));
  }

  /** Starts {@link #get(Bytes)}. */
  CompletableFuture<Optional<KeyValue>> getAsync(Bytes key);

  /** Starts {@link #get(Bytes)} with text. */
  default CompletableFuture<Optional<KeyValue>> getAsync(String key) {
    return getAsync(Bytes.of(key));
  }

  /** Reads all keys with a prefix, in order and at one revision. The prefix may be empty. */
  List<KeyValue> list(Bytes prefix);

  /** Calls {@link #list(Bytes)} with text. */
  default List<KeyValue> list(String prefix) {
    return list(Bytes.of(prefix));
  }

  /** Starts {@link #list(Bytes)}. */
  CompletableFuture<List<KeyValue>> listAsync(Bytes prefix);

  /** Starts {@link #list(Bytes)} with text. */
  default CompletableFuture<List<KeyValue>> listAsync(String prefix) {
    return listAsync(Bytes.of(prefix));
  }

  /**
   * Reads the first page of the keys with a prefix. A page has at most {@code limit} keys (1 to
   * 10,000) and about 1 MiB.
   */
  Page page(Bytes prefix, int limit);

  /** Calls {@link #page(Bytes, int)} with text. */
  default Page page(String prefix, int limit) {
    return page(Bytes.of(prefix), limit);
  }

  /** Describes a read of the past changes of a key, or of a {@linkplain History#prefix prefix}. */
  History history(Bytes key);

  /** Calls {@link #history(Bytes)} with text. */
  default History history(String key) {
    return history(Bytes.of(key));
  }

  /**
   * Compares the keys with a prefix with an earlier revision. The empty prefix covers every key.
   * Nothing changes until {@link Revert#apply}.
   *
   * @throws LockstepException with the code {@code compacted} or {@code revert-too-large}
   */
  Revert previewRevert(Bytes prefix, long toRevision);

  /** Calls {@link #previewRevert(Bytes, long)} with text. */
  default Revert previewRevert(String prefix, long toRevision) {
    return previewRevert(Bytes.of(prefix), toRevision);
  }

  /** As {@link #previewRevert(Bytes, long)}, for the last revision at or before a time. */
  Revert previewRevert(Bytes prefix, Instant toTime);

  /** Calls {@link #previewRevert(Bytes, Instant)} with text. */
  default Revert previewRevert(String prefix, Instant toTime) {
    return previewRevert(Bytes.of(prefix), toTime);
  }

  /** Writes a key, and returns the revision of the write. */
  long put(Bytes key, Bytes value, PutOption... options);

  /** Calls {@link #put(Bytes, Bytes, PutOption...)} with text. */
  default long put(String key, String value, PutOption... options) {
    return put(Bytes.of(key), Bytes.of(value), options);
  }

  /** Starts {@link #put(Bytes, Bytes, PutOption...)}. */
  CompletableFuture<Long> putAsync(Bytes key, Bytes value, PutOption... options);

  /** Starts {@link #put(Bytes, Bytes, PutOption...)} with text. */
  default CompletableFuture<Long> putAsync(String key, String value, PutOption... options) {
    return putAsync(Bytes.of(key), Bytes.of(value), options);
  }

  /**
   * Replaces the value of a key by the result of a function, and returns that result. The function
   * gets the present value, or nothing if the key does not exist. If another client writes the key
   * in between, the function runs again, so it must have no other effect. The key keeps its lease
   * and its content type.
   *
   * @param guards conditions on grants
   * @throws ConflictException if the conflicts last for the client's timeout
   */
  Bytes update(Bytes key, Function<Optional<Bytes>, Bytes> function, Condition... guards);

  /**
   * Calls {@link #update(Bytes, Function, Condition...)} with text.
   *
   * @throws IllegalStateException if the present value is not UTF-8; the key stays as it is
   */
  default String update(
      String key, Function<Optional<String>, String> function, Condition... guards) {
    Function<Optional<Bytes>, Bytes> onBytes =
        old -> Bytes.of(function.apply(old.map(value -> Defaults.textToUpdate(key, value))));
    return update(Bytes.of(key), onBytes, guards).text();
  }

  /** Deletes a key, and returns whether it existed. */
  boolean delete(Bytes key, Condition... conditions);

  /** Calls {@link #delete(Bytes, Condition...)} with text. */
  default boolean delete(String key, Condition... conditions) {
    return delete(Bytes.of(key), conditions);
  }

  /** Starts {@link #delete(Bytes, Condition...)}. */
  CompletableFuture<Boolean> deleteAsync(Bytes key, Condition... conditions);

  /** Starts {@link #delete(Bytes, Condition...)} with text. */
  default CompletableFuture<Boolean> deleteAsync(String key, Condition... conditions) {
    return deleteAsync(Bytes.of(key), conditions);
  }

  /**
   * Deletes all keys with a prefix at one revision, and returns their number. The cluster refuses
   * the empty prefix, and more than 10,000 keys: delete those in parts with {@link
   * Step#deletePrefix}.
   */
  long deletePrefix(Bytes prefix, Condition... conditions);

  /** Calls {@link #deletePrefix(Bytes, Condition...)} with text. */
  default long deletePrefix(String prefix, Condition... conditions) {
    return deletePrefix(Bytes.of(prefix), conditions);
  }

  /** Starts {@link #deletePrefix(Bytes, Condition...)}. */
  CompletableFuture<Long> deletePrefixAsync(Bytes prefix, Condition... conditions);

  /** Starts {@link #deletePrefix(Bytes, Condition...)} with text. */
  default CompletableFuture<Long> deletePrefixAsync(String prefix, Condition... conditions) {
    return deletePrefixAsync(Bytes.of(prefix), conditions);
  }

  /**
   * Adds to a counter, and returns the sum. A counter is a key whose value is a decimal number; a
   * key that does not exist counts as 0.
   */
  long add(String key, long delta, Condition... conditions);

  /**
   * Adds to a counter if the sum is from {@code min} to {@code max}. Returns the sum, or nothing if
   * it is outside these bounds.
   */
  OptionalLong addWithin(String key, long delta, long min, long max, Condition... conditions);

  /**
   * Adds to a counter, and returns the sum. If the key is new or has no lease, it is deleted after
   * {@code ttl}. Later additions do not restart that time.
   */
  long add(String key, long delta, Duration ttl, Condition... conditions);

  /**
   * Adds to a counter within bounds, and gives a key without a lease a time to live. That is a rate
   * limit: it returns nothing from the moment at which the window is full until the key expires.
   */
  OptionalLong addWithin(
      String key, long delta, long min, long max, Duration ttl, Condition... conditions);

  /**
   * As {@link #addWithin(String, long, long, long, Duration, Condition...)}, but a refusal also
   * says when the window ends.
   */
  Addition tryAdd(
      String key, long delta, long min, long max, Duration ttl, Condition... conditions);

  /** Starts {@link #add(String, long, Condition...)}. */
  CompletableFuture<Long> addAsync(String key, long delta, Condition... conditions);

  /**
   * Restarts the time of a key that has a lease or a {@link PutOption#ttl}. Returns false if the
   * key does not exist; it may have expired.
   */
  boolean touch(Bytes key);

  /** Calls {@link #touch(Bytes)} with text. */
  default boolean touch(String key) {
    return touch(Bytes.of(key));
  }

  /** Starts {@link #touch(Bytes)}. */
  CompletableFuture<Boolean> touchAsync(Bytes key);

  /** Starts {@link #touch(Bytes)} with text. */
  default CompletableFuture<Boolean> touchAsync(String key) {
    return touchAsync(Bytes.of(key));
  }

  /**
   * Runs a transaction. The guards are conditions on grants: if one does not hold, neither branch
   * runs and the call throws.
   */
  TransactionResult txn(Transaction transaction, Condition... guards);

  /** Starts {@link #txn(Transaction, Condition...)}. */
  CompletableFuture<TransactionResult> txnAsync(Transaction transaction, Condition... guards);
}

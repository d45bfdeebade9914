package io.lockstep.client;

import java.util.List;
import java.util.Optional;

/**
 * The result of a transaction. A {@code step} is a position, from 0, in the branch that ran. A
 * method throws IllegalArgumentException if that step is of another kind.
 *
 * <p>For retries the cluster stores results of up to 4 KiB. If a longer response gets lost, the
 * transaction is still applied once, but the methods for steps throw a {@link LockstepException}
 * with the code {@code result-not-stored}. So does {@link #succeeded} if it could be either value.
 */
public interface TransactionResult {
  /** Returns whether all comparisons held. */
  boolean succeeded();

  /** Returns the revision of the cluster after the transaction. */
  long revision();

  /** Returns the key that a {@link Step#get} read, if it exists. */
  Optional<KeyValue> get(int step);

  /** Returns the keys that a {@link Step#list} read. */
  List<KeyValue> list(int step);

  /** Returns the value of the counter after a {@link Step#add}. */
  long counter(int step);

  /** Returns the number of keys that a {@link Step#delete} or {@link Step#deletePrefix} deleted. */
  long deleted(int step);

  /** Returns whether a {@link Step#list} or {@link Step#deletePrefix} stopped before the end. */
  boolean hasMore(int step);
}

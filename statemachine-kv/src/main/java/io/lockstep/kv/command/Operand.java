package io.lockstep.kv.command;

import io.lockstep.raft.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/** A property of a key, and the value with which it is compared. */
public sealed interface Operand {
  /** The revision of the last put; 0 for a missing key. */
  record ModRevision(long revision) implements Operand {}

  /** The revision of the put that created the key; 0 for a missing key. */
  record CreateRevision(long revision) implements Operand {}

  /** The number of puts since the key was created; 0 for a missing key. */
  record Version(long version) implements Operand {}

  /** The value. For a missing key every comparison is false, even {@link Operator#NOT_EQUAL}. */
  record Value(Bytes value) implements Operand {}

  /**
   * The value as the number of a counter; 0 for a missing key. For a value that is no such number,
   * every comparison is false. Needs {@link Level#TENTH}.
   */
  record Counter(long value) implements Operand {}

  /** The lease; null if the key has no lease or is missing. Null is less than every lease. */
  record OfLease(@Nullable LeaseId lease) implements Operand {}
}

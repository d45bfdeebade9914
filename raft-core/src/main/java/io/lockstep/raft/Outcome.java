package io.lockstep.raft;

import org.jspecify.annotations.Nullable;

/** The outcome of a proposal or a read. */
public sealed interface Outcome {
  /** The proposal is committed at {@code index}. It takes effect when that index is applied. */
  record Committed(long index) implements Outcome {}

  /**
   * The read can use any state that is applied up to {@code index}. Such a state includes every
   * write that was acknowledged before the read began.
   */
  record ReadAt(long index) implements Outcome {}

  /** The request has no effect: this node is not the leader. {@code leader} is null if unknown. */
  record NotLeader(@Nullable NodeId leader) implements Outcome {}

  /** The request has no effect: too many requests are pending. */
  record Overloaded() implements Outcome {}

  /** The proposal has no effect: its command exceeds {@link Entry#PAYLOAD_BYTES_MAX}. */
  record TooLarge() implements Outcome {}

  /** The proposal may or may not take effect, now or later. A read never has this outcome. */
  record Unknown() implements Outcome {}
}

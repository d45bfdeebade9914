package io.lockstep.raft.node;

import io.lockstep.raft.Outcome;

/**
 * Receives the outcome of one proposal. Exactly one method is called, once. The call is made on a
 * loop of the node or, if the queue is full, on the proposing thread. Must not block.
 *
 * @param <R> the state machine's result
 */
public interface ProposalCompletion<R> {
  /** The command was applied at {@code index}, and readers of this node see its effect. */
  void applied(long index, R result, Timing timing);

  /**
   * The proposal ended without a result. If {@code outcome} is {@code Unknown}, the command may
   * still take effect. With any other outcome it never does.
   */
  void failed(Outcome outcome);

  /**
   * Whether the proposal may wait up to 2 ms for a later one, so that they share a commit.
   * Proposals keep their order either way.
   */
  default boolean isDeferrable() {
    return false;
  }
}

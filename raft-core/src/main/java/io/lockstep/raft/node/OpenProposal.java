package io.lockstep.raft.node;

import io.lockstep.raft.Outcome;
import io.lockstep.raft.bytes.Bytes;

/**
 * A pending proposal, with a timestamp for each stage that it has passed. Owned by the raft loop
 * until its entry is committed, then by the apply loop.
 */
final class OpenProposal<R> {
  private final Bytes command;
  private final ProposalCompletion<R> completion;
  private final long offeredNanos;
  private long proposedNanos;
  private long committedNanos;
  private long forceNanos = Timing.NOT_FORCED;

  OpenProposal(Bytes command, ProposalCompletion<R> completion, long offeredNanos) {
    this.command = command;
    this.completion = completion;
    this.offeredNanos = offeredNanos;
  }

  Bytes command() {
    return command;
  }

  long offeredNanos() {
    return offeredNanos;
  }

  boolean isDeferrable() {
    return completion.isDeferrable();
  }

  /** Records when the proposal was passed to the core. */
  void proposed(long nowNanos) {
    proposedNanos = offeredNanos + span(offeredNanos, nowNanos);
  }

  /** The entry was on this node's disk at {@code nanos}. Called before {@link #committed}. */
  void forced(long nanos) {
    forceNanos = span(proposedNanos, nanos);
  }

  void committed(long nowNanos) {
    committedNanos = nowNanos;
  }

  void applied(long index, R result, long publishedNanos) {
    completion.applied(
        index,
        result,
        new Timing(
            proposedNanos - offeredNanos,
            forceNanos,
            span(proposedNanos, committedNanos),
            span(committedNanos, publishedNanos)));
  }

  void failed(Outcome outcome) {
    completion.failed(outcome);
  }

  private static long span(long fromNanos, long toNanos) {
    return Math.max(0, toNanos - fromNanos);
  }
}

package io.lockstep.kv.command;

import io.lockstep.raft.Invariant;

/**
 * The result of one applied entry, as its proposer gets it.
 *
 * @param index the log index of the entry
 * @param revision the revision that {@code result} describes. This is the latest revision after the
 *     entry. But if a retry gets a result of the same type as the first answer, it also gets the
 *     revision of the first answer
 * @param replayed whether this answers a retry of an earlier request with the same idempotency key
 * @param first the outcome of that earlier request, if {@code result} does not show it
 */
public record AppliedResult(
    long index, long revision, boolean replayed, FirstOutcome first, Result result) {

  public AppliedResult {
    Invariant.check(
        replayed || first == FirstOutcome.SHOWN_BY_RESULT,
        "only a replayed result can differ from the first outcome");
  }

  /** Creates a result with {@link FirstOutcome#SHOWN_BY_RESULT}. */
  public AppliedResult(long index, long revision, boolean replayed, Result result) {
    this(index, revision, replayed, FirstOutcome.SHOWN_BY_RESULT, result);
  }
}

package io.lockstep.service;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.TicketId;
import io.lockstep.raft.node.Timing;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** The outcome of a submitted request. */
public sealed interface SubmissionResult {
  /**
   * The request was applied. The state machine's result may be a failure.
   *
   * @param timing the timing of the request's own entry, measured by the leader. It does not
   *     include a later wait, for example for a lock
   * @param countedFromNanos only after a wait: the remaining times in the result are valid if they
   *     are counted from this time on the clock of this node
   */
  record Done(AppliedResult applied, Timing timing, OptionalLong countedFromNanos)
      implements SubmissionResult {
    /** The result of the request's own entry. Its times count from the arrival of the request. */
    public Done(AppliedResult applied, Timing timing) {
      this(applied, timing, OptionalLong.empty());
    }
  }

  /** The request was not applied and never will be. */
  record NotApplied(RequestRefusal refusal) implements SubmissionResult {}

  /**
   * The wait timed out before the lock was granted.
   *
   * @param remainingTicket the ticket, if other requests of the same lease still wait on it;
   *     otherwise null
   * @param blockingLock the lock that was not free, if several were requested; otherwise null
   * @param held why the lock was not free at the end of the wait; null if it was free
   * @param replayed whether an earlier attempt of the same request was queued
   * @param timing the timing of the entry that queued the request
   */
  record WaitTimedOut(
      @Nullable TicketId remainingTicket,
      @Nullable LockName blockingLock,
      Failure.@Nullable LockHeld held,
      boolean replayed,
      Timing timing)
      implements SubmissionResult {}

  /** The request may or may not be applied, now or later. */
  record Unknown() implements SubmissionResult {}
}

package io.lockstep.service;

import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource;
import io.lockstep.kv.command.TicketId;
import io.lockstep.raft.node.Timing;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A client's request for a lock, from its acquire command to its answer or the client's disconnect.
 * Managed by {@link LockWaits}. Fields that are not final are owned by the service loop.
 *
 * <p>The invariants below are assertions, so only tests pay for them.
 */
public final class LockWait {
  /** What the service loop does for the request. Each constant lists the phases that follow it. */
  enum Phase {
    /**
     * The loop has not seen a result of the acquire command. Next: WAITING if the request is
     * queued, CANCELLING if its client has left, and otherwise DONE. A request that gets its answer
     * at once never reaches the loop, and stays in this phase.
     */
    SUBMITTED,
    /** The request is in the lock's queue. Next: CANCELLING or DONE. */
    WAITING,
    /**
     * The node removes the request from the queue, or releases its grant. Next: CANCELLING for each
     * further attempt, and then DONE.
     */
    CANCELLING,
    /** Nothing is left to do. Next: SUBMITTED, if the answer does not reach the client. */
    DONE
  }

  final LockAcquire acquire;

  /** Whether the request has an idempotency key, so that a retry may continue its wait. */
  final boolean hasKey;

  final long submitDeadlineNanos;
  final long waitDeadlineNanos;
  final long answerDeadlineNanos;
  private final LockWaits waits;
  private final SubmissionCallback callback;

  /** Whether the client was answered or has disconnected. Set once, and always set in DONE. */
  private final AtomicBoolean answered = new AtomicBoolean();

  private Phase phase = Phase.SUBMITTED;

  /** The position in the queue; null until the loop has seen it. Always set in WAITING. */
  @Nullable TicketId ticket;

  /** The timing of the acquire command; null unless it queued the request. Set in WAITING. */
  @Nullable Timing timing;

  /**
   * The index of the last known entry after which the request was still queued. A published state
   * older than this entry cannot show the result of the wait. It is positive in WAITING.
   */
  long queuedIndex;

  /** Whether an earlier attempt of the same request was queued. Set together with the timing. */
  boolean replayed;

  /**
   * Whether a report about the client is in flight: see {@link ConfirmationReplies}. At most one
   * is, and it can outlast any phase.
   */
  boolean reportInFlight;

  /** The report in flight; null if there is none or it was refused at once. */
  @Nullable Submission report;

  /** When the last report was submitted. Its entry cannot be older. */
  long reportedNanos;

  /** Whether the sweeper must look at the request when {@link #checkAtNanos} has come. */
  private boolean checkPending;

  private long checkAtNanos;

  /**
   * Whether a cancellation is in flight. At most one is, and only in CANCELLING. Its result either
   * sets {@link #cancelledIndex} or leads to another attempt.
   */
  boolean cancelInFlight;

  /**
   * Whether to keep a grant that was made before the cancellation is applied. It is false only if
   * nobody can receive the grant: the client has left, and has no key for a retry.
   */
  boolean keepGrant;

  /** The index of the entry that applied the latest cancellation; 0 until that has a result. */
  long cancelledIndex;

  /**
   * The ticket, if other requests of the same lease still wait on it after the cancellation;
   * otherwise null. Set together with {@link #cancelledIndex}.
   */
  @Nullable TicketId remainingTicket;

  /** When the sweeper repeats a cancellation that has failed. */
  long cancelAgainNanos;

  /** Why this node ended the wait; null after a timeout or a disconnect. */
  @Nullable RequestRefusal cancelReason;

  LockWait(
      LockWaits waits,
      LockAcquire acquire,
      boolean hasKey,
      long submitDeadlineNanos,
      long waitDeadlineNanos,
      long answerDeadlineNanos,
      SubmissionCallback callback) {
    this.waits = waits;
    this.acquire = acquire;
    this.hasKey = hasKey;
    this.submitDeadlineNanos = submitDeadlineNanos;
    this.waitDeadlineNanos = waitDeadlineNanos;
    this.answerDeadlineNanos = answerDeadlineNanos;
    this.callback = callback;
  }

  /**
   * Handles a disconnect of the client. Removes the request from the queue or releases its grant,
   * unless the request has an idempotency key. Callable from any thread.
   */
  public void cancel() {
    if (answered.compareAndSet(false, true)) {
      waits.cancelled(this);
    }
  }

  /**
   * Handles a client that disconnected before it received {@code answer}. Releases a grant in the
   * same way as {@link #cancel}. Callable from any thread.
   */
  public void undelivered(SubmissionResult answer) {
    waits.undelivered(this, answer);
  }

  boolean isIn(Phase expected) {
    return phase == expected;
  }

  /** Changes the phase. Set the fields of the next phase first. */
  void enter(Phase next) {
    assert mayEnter(next) : next + " cannot follow " + phase;
    phase = next;
    assert phase != Phase.WAITING || (ticket != null && timing != null && queuedIndex > 0)
        : "a waiter is queued";
    assert phase != Phase.DONE || isAnswered() : "the client of a finished request has an answer";
    assert cancelInFlight == (phase == Phase.CANCELLING) : "only a cancellation begins CANCELLING";
    assert !cancelInFlight || cancelledIndex == 0 : "a cancellation in flight has no result";
    assert !cancelInFlight || keepGrant || (isAnswered() && !hasKey) : "the client gets its grant";
    assert remainingTicket == null || cancelledIndex > 0 : "a cancellation left the ticket";
    assert report == null || reportInFlight : "a finished report is forgotten";
  }

  private boolean mayEnter(Phase next) {
    return switch (next) {
      case SUBMITTED -> isAnswered() && (phase == Phase.SUBMITTED || phase == Phase.DONE);
      case WAITING -> phase == Phase.SUBMITTED && !isPolled();
      case CANCELLING, DONE -> phase != Phase.DONE;
    };
  }

  /** Answers the client. Returns false if it was answered before or has disconnected. */
  boolean answer(SubmissionResult answer) {
    if (answered.compareAndSet(false, true)) {
      callback.answer(answer);
      return true;
    }
    return false;
  }

  /** Schedules a check that does not depend on a newly published state. */
  void checkAfter(long nowNanos, long delayNanos) {
    checkPending = true;
    checkAtNanos = nowNanos + delayNanos;
  }

  /** Returns whether the scheduled check is due, and clears it if so. */
  boolean takeDueCheck(long nowNanos) {
    boolean due = checkPending && nowNanos - checkAtNanos >= 0;
    checkPending &= !due;
    return due;
  }

  /** Whether the client was answered or has disconnected. */
  boolean isAnswered() {
    return answered.get();
  }

  /**
   * The nonce that identifies this request in the queue. If the grant creates the lease, the ticket
   * has only one request. That request keeps the nonce of the first attempt, even if this one is a
   * retry.
   */
  long queuedNonce(TicketId queued) {
    return acquire.leaseSource() instanceof LeaseSource.OwnLease ? queued.nonce() : acquire.nonce();
  }

  /**
   * Whether the log must record that the client has disconnected. A request with an idempotency key
   * keeps its position in the queue for a retry. Its disconnect matters only if the lock is granted
   * after a confirmation that the client is connected.
   */
  boolean mustReportDisconnect() {
    return !hasKey || acquire.confirmable();
  }

  /** Whether the client polls its ticket, and so does not wait for this request. */
  boolean isPolled() {
    return acquire.queueTtlMillis() > 0;
  }

  /** The lease that the grant will have. */
  LeaseId futureLease(TicketId queued) {
    return switch (acquire.leaseSource()) {
      case LeaseSource.ExistingLease(LeaseId lease) -> lease;
      case LeaseSource.OwnLease own -> new LeaseId(queued.index(), queued.nonce());
    };
  }
}

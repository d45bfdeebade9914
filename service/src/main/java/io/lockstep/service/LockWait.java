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
 */
public final class LockWait {
  /** The progress of the request. It may skip phases. */
  enum Phase {
    /** The acquire command has no result yet. */
    SUBMITTED,
    /** The request is in the lock's queue. */
    WAITING,
    /** The request is being removed from the queue. */
    CANCELLING,
    /** Nothing is left to do. */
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

  /** Whether the client was answered or has disconnected. */
  private final AtomicBoolean answered = new AtomicBoolean();

  Phase phase = Phase.SUBMITTED;
  @Nullable TicketId ticket;

  /** The timing of the acquire command; null if the request was never queued. */
  @Nullable Timing timing;

  /**
   * The index of the last known entry after which the request was still queued. A published state
   * older than this entry cannot show the result of the wait.
   */
  long queuedIndex;

  /** Whether an earlier attempt of the same request was queued. */
  boolean replayed;

  /** Whether a report about the client is in flight: see {@link ConfirmationReplies}. */
  boolean reportInFlight;

  /** The report in flight; null if there is none or it was refused at once. */
  @Nullable Submission report;

  /** When the last report was submitted. Its entry cannot be older. */
  long reportedNanos;

  private boolean checkPending;
  private long checkAtNanos;

  boolean cancelInFlight;

  /**
   * Whether to keep a grant that was made before the cancellation is applied. If true, the client
   * gets the grant. If false, the grant is released.
   */
  boolean keepGrant;

  /** The index of the entry that cancelled the request; 0 until then. */
  long cancelledIndex;

  /**
   * The ticket, if other requests of the same lease still wait on it after the cancellation;
   * otherwise null.
   */
  @Nullable TicketId remainingTicket;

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

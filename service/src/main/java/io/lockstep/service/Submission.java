package io.lockstep.service;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestPriority;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.node.Timing;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A request that was submitted on this node, from its admission until it completes. It completes
 * exactly once, and is in one of these states:
 *
 * <ul>
 *   <li>{@code NOT_SENT}: before it is proposed or forwarded, and again after a definite refusal.
 *       It may be sent. If its deadline passes, it was not applied.
 *   <li>{@code SENT}: it was proposed or forwarded, and has no outcome yet. It is not sent again in
 *       this state. If its deadline passes, its outcome is unknown.
 *   <li>{@code DONE}: the callback has the result.
 * </ul>
 *
 * <p>The state changes atomically, so a request cannot be sent after its deadline was reported.
 */
final class Submission extends Proposal implements Sweeper.Task {
  private static final int NOT_SENT = 0;
  private static final int SENT = 1;
  private static final int DONE = 2;

  private final ProposalRouter router;
  private final long deadlineNanos;
  private final SubmissionCallback callback;
  private final AtomicInteger state = new AtomicInteger(NOT_SENT);

  /** Whether the request waits on this node to be proposed, so that the sweep must not send it. */
  private volatile boolean queued;

  private volatile boolean withdrawn;
  private volatile @Nullable Long pausedUntilNanos;
  private volatile long forwardId;
  private volatile SendWindow.@Nullable Slot slot;
  private volatile RequestRefusal lastRefusal = RequestRefusal.NO_LEADER;

  Submission(
      ProposalRouter router,
      Bytes payload,
      RequestPriority priority,
      @Nullable Request decoded,
      long deadlineNanos,
      SubmissionCallback callback) {
    super(payload, priority, decoded);
    this.router = router;
    this.deadlineNanos = deadlineNanos;
    this.callback = callback;
  }

  @Override
  void queued() {
    queued = true;
  }

  @Override
  boolean begin() {
    // In this order, so that the sweep never sees an unsent request that nothing holds.
    boolean begun = state.compareAndSet(NOT_SENT, SENT);
    queued = false;
    if (!begun) {
      freeSlot();
    }
    return begun;
  }

  /** The request waits in a {@link SendWindow}. If its deadline passes there, load is the cause. */
  void waitForWindow() {
    lastRefusal = RequestRefusal.OVERLOADED;
    queued = true;
  }

  /** The request waits for {@link MemoryPressure} to end. Each sweep tries it again. */
  void holdBack() {
    freeSlot();
    lastRefusal = RequestRefusal.OVERLOADED;
    queued = false;
  }

  /** The leader has refused the request under load. Another attempt may follow at that time. */
  void pauseUntil(long nanos) {
    pausedUntilNanos = nanos;
    allowRetry(RequestRefusal.OVERLOADED);
  }

  boolean isPausedAt(long nowNanos) {
    Long until = pausedUntilNanos;
    return until != null && nowNanos - until < 0;
  }

  /** The next attempt counts against a window until it has an outcome. */
  void occupy(SendWindow.Slot taken) {
    slot = taken;
  }

  private void freeSlot() {
    SendWindow.Slot taken = slot;
    if (taken != null) {
      taken.free();
    }
  }

  long nanosLeft(long nowNanos) {
    return deadlineNanos - nowNanos;
  }

  boolean isDone() {
    return state.get() == DONE;
  }

  /**
   * Ensures that the request is not sent again. A request that is not in flight completes now. A
   * request in flight completes when its outcome arrives, even if that is a refusal that would
   * allow a retry.
   */
  void withdraw() {
    withdrawn = true;
    if (state.get() == NOT_SENT) {
      expire();
    }
  }

  /** Sets the id under which the request is forwarded. */
  void setForwardId(long id) {
    forwardId = id;
  }

  /** The id of the last {@link ServiceMessage.Forward}; 0 if there was none. */
  long forwardId() {
    return forwardId;
  }

  /** Allows another attempt. Call only if the request was certainly not sent, or was refused. */
  void allowRetry(RequestRefusal reason) {
    freeSlot();
    lastRefusal = reason;
    if (state.compareAndSet(SENT, NOT_SENT) && withdrawn) {
      expire();
    }
  }

  @Override
  public void applied(long index, AppliedResult result, Timing timing) {
    SendWindow.Slot taken = slot;
    if (taken != null) {
      taken.committed(timing);
    }
    if (result.result() instanceof Failure.ExpiryBacklog) {
      allowRetry(RequestRefusal.OVERLOADED);
    } else {
      finish(new SubmissionResult.Done(result, timing));
    }
  }

  @Override
  void refused(RequestRefusal refusal) {
    freeSlot();
    finish(new SubmissionResult.NotApplied(refusal));
  }

  @Override
  void notLeader() {
    allowRetry(RequestRefusal.NO_LEADER);
  }

  @Override
  void unknown() {
    freeSlot();
    finish(new SubmissionResult.Unknown());
  }

  @Override
  public boolean sweep(long nowNanos) {
    if (nanosLeft(nowNanos) <= 0) {
      expire();
    } else if (!queued && state.get() == NOT_SENT) {
      router.trySend(this);
    }
    SendWindow.Slot taken = slot;
    if (taken != null) {
      taken.freeIfLost(nowNanos);
    }
    boolean over = isDone() && (taken == null || taken.isFree());
    if (over) {
      router.forget(this);
    }
    return over;
  }

  private void expire() {
    if (state.compareAndSet(NOT_SENT, DONE)) {
      router.completed(this);
      callback.answer(new SubmissionResult.NotApplied(lastRefusal));
    } else {
      finish(new SubmissionResult.Unknown());
    }
  }

  private void finish(SubmissionResult result) {
    if (state.getAndSet(DONE) != DONE) {
      router.completed(this);
      callback.answer(result);
    }
  }
}

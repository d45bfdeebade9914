package io.lockstep.service;

import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Result.LockQueued;
import io.lockstep.kv.command.TicketId;
import io.lockstep.raft.node.Timing;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A client that waits until its ticket is granted or ends. Managed by {@link TicketWaits}. Fields
 * that are not final are owned by the service loop.
 */
public final class TicketWait {
  final LockName name;
  final TicketId ticket;
  final long waitDeadlineNanos;
  final long answerDeadlineNanos;
  private final TicketWaits waits;
  private final SubmissionCallback callback;

  /** Whether the client was answered or has disconnected. */
  private final AtomicBoolean answered = new AtomicBoolean();

  /** The result of the last poll; null before the first. */
  @Nullable LockQueued queued;

  /** The index of the entry with the last poll. */
  long polledIndex;

  /** The timing of the last poll. */
  @Nullable Timing timing;

  long pollAgainNanos;
  boolean pollInFlight;

  /**
   * Whether the wait has timed out, and a linearizable read is in progress to confirm that the
   * ticket is still queued.
   */
  boolean confirming;

  /** Whether {@link TicketWaits} has removed this wait. */
  boolean removed;

  TicketWait(
      TicketWaits waits,
      LockName name,
      TicketId ticket,
      long waitDeadlineNanos,
      long answerDeadlineNanos,
      SubmissionCallback callback) {
    this.waits = waits;
    this.name = name;
    this.ticket = ticket;
    this.waitDeadlineNanos = waitDeadlineNanos;
    this.answerDeadlineNanos = answerDeadlineNanos;
    this.callback = callback;
  }

  /** The client has disconnected. The ticket stays in the queue. Callable from any thread. */
  public void cancel() {
    if (answered.compareAndSet(false, true)) {
      waits.cancelled(this);
    }
  }

  /** Answers the client, unless it was answered before or has disconnected. */
  void answer(SubmissionResult answer) {
    if (answered.compareAndSet(false, true)) {
      callback.answer(answer);
    }
  }

  /** Whether the client was answered or has disconnected. */
  boolean isAnswered() {
    return answered.get();
  }

  /** The lease that the grant will have. */
  LeaseId futureLease(LockQueued status) {
    LeaseId lease = status.lease();
    return lease == null ? new LeaseId(ticket.index(), ticket.nonce()) : lease;
  }
}

package io.lockstep.service;

import io.lockstep.kv.KvView;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Server;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.lock.WaiterStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Reports to the state machine whether the clients of waiters are connected. A report is a {@link
 * Command.ConfirmWaiter} in the log.
 *
 * <ul>
 *   <li>Connected: sent when the waiter is next. This report grants the lock to the waiter.
 *   <li>Disconnected: sent when the client has disconnected, but a retry may continue its wait.
 *       Until the retry, the lock is granted to other waiters. This report is repeated until it is
 *       committed.
 * </ul>
 *
 * <p>Each wait has at most one report in flight. Owned by the service loop.
 */
final class ConfirmationReplies {
  private static final long REPORT_NANOS =
      TimeUnit.MILLISECONDS.toNanos(WaiterStatus.CONFIRM_MILLIS);

  /**
   * The timeout of a report that the leader requests before the lock is free. It is shorter than an
   * election timeout, because each wait has only one report in flight, and an old report must not
   * block the report to a new leader.
   */
  private static final long EARLY_REPORT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** Reports are at most 1/16 of the allowed outstanding requests, to leave room for renewals. */
  private static final int SHARE = 16;

  private final CoordinatorParts parts;
  private final ProposalRouter router;
  private final String principal;
  private final GrantWaits<LockWait> waiting;
  private final BiConsumer<LockWait, AppliedResult> onConfirmed;

  /** The waits whose clients have disconnected. The log may not record that yet. */
  private final Map<LockWait, TicketId> disconnected = new LinkedHashMap<>();

  private final StepwiseWalk<LockWait> walk;
  private final int inFlightMax;
  private int inFlight;

  /**
   * Creates an instance with no reports in flight.
   *
   * @param waiting the current waits of this node
   * @param onConfirmed receives the result of a report, unless the client has disconnected
   */
  ConfirmationReplies(
      CoordinatorParts parts,
      CoordinatorOptions options,
      ProposalRouter router,
      String principal,
      GrantWaits<LockWait> waiting,
      BiConsumer<LockWait, AppliedResult> onConfirmed) {
    this.parts = parts;
    this.inFlightMax = options.outstandingMax() / SHARE;
    this.walk = new StepwiseWalk<>(disconnected::keySet, parts.service()::execute);
    this.router = router;
    this.principal = principal;
    this.waiting = waiting;
    this.onConfirmed = onConfirmed;
  }

  boolean isEmpty() {
    return disconnected.isEmpty();
  }

  /** Reports that the client is connected. If the waiter is still next, that grants the lock. */
  void confirm(LockWait wait, TicketId ticket) {
    if (!wait.reportInFlight) {
      report(wait, ticket, true, REPORT_NANOS);
    }
  }

  /**
   * Reports in advance that the client of {@code ticket} is connected. Called when its lock is
   * about to be released.
   */
  void confirmEarly(LeaseId lease, TicketId ticket) {
    for (LockWait wait : waiting.mayServe() ? waiting.all(lease) : List.<LockWait>of()) {
      if (ticket.equals(wait.ticket) && !wait.isAnswered() && !wait.reportInFlight) {
        report(wait, ticket, true, EARLY_REPORT_NANOS);
      }
    }
  }

  /** Reports that the client has disconnected, so that the lock is granted to others. */
  void reportDisconnected(LockWait wait, TicketId ticket) {
    disconnected.put(wait, ticket);
    Submission report = wait.report;
    if (report != null) {
      report.withdraw();
    }
    if (!wait.reportInFlight) {
      reportDisconnectedIfNeeded(wait, ticket);
    }
  }

  /** Reports the disconnect, unless the waiter has left the queue or a retry waits on this node. */
  private void reportDisconnectedIfNeeded(LockWait wait, TicketId ticket) {
    KvView view = parts.views().get();
    boolean leftQueue =
        view.appliedIndex() >= wait.queuedIndex
            && !(view.ticket(ticket) instanceof Result.LockQueued);
    if (leftQueue || hasRetry(wait, ticket)) {
      disconnected.remove(wait);
    } else {
      report(wait, ticket, false, REPORT_NANOS);
    }
  }

  /** Whether a retry of the request waits on this node. */
  private boolean hasRetry(LockWait wait, TicketId ticket) {
    return waiting.all(wait.futureLease(ticket)).stream()
        .anyMatch(other -> ticket.equals(other.ticket));
  }

  private void report(LockWait wait, TicketId ticket, boolean connected, long nanos) {
    if (inFlight == inFlightMax) {
      wait.checkAfter(parts.clock().nanoTime(), 0);
      return;
    }
    assert !wait.reportInFlight : "a wait has one report in flight";
    inFlight++;
    wait.reportInFlight = true;
    wait.reportedNanos = parts.clock().nanoTime();
    Server self = new Server(parts.self(), parts.startNumber());
    Command command = new Command.ConfirmWaiter(wait.acquire.name(), ticket, self, connected);
    wait.report =
        router.submitAlways(
            new Request(principal, null, command),
            wait.reportedNanos + nanos,
            result -> parts.service().execute(() -> reported(wait, connected, result)));
  }

  /** Handles the result of a report. The client may have disconnected since the report was sent. */
  private void reported(LockWait wait, boolean connected, SubmissionResult result) {
    inFlight--;
    wait.reportInFlight = false;
    wait.report = null;
    TicketId disconnectedTicket = disconnected.get(wait);
    if (!(result instanceof SubmissionResult.Done done)) {
      boolean outdated = connected && disconnectedTicket != null;
      wait.checkAfter(parts.clock().nanoTime(), outdated ? 0 : RETRY_NANOS);
    } else if (disconnectedTicket == null) {
      onConfirmed.accept(wait, done.applied());
    } else if (connected && done.applied().result() instanceof Result.LockQueued) {
      reportDisconnectedIfNeeded(wait, disconnectedTicket);
    } else {
      disconnected.remove(wait);
    }
  }

  /** Repeats the reports about disconnected clients that are not in the log yet. */
  void sweep(long nowNanos) {
    walk.start(wait -> sweep(wait, nowNanos));
  }

  private void sweep(LockWait wait, long nowNanos) {
    TicketId ticket = disconnected.get(wait);
    if (ticket != null) {
      if (nowNanos - wait.answerDeadlineNanos >= 0) {
        // The request has left the queue at the end of its wait.
        disconnected.remove(wait);
      } else if (!wait.reportInFlight && wait.takeDueCheck(nowNanos)) {
        reportDisconnectedIfNeeded(wait, ticket);
      }
    }
  }
}

package io.lockstep.service;

import io.lockstep.kv.KvView;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Server;
import io.lockstep.kv.command.TicketId;
import io.lockstep.raft.node.Timing;
import io.lockstep.service.LockWait.Phase;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Waits for locks on behalf of clients.
 *
 * <ul>
 *   <li>{@link GrantWaits} finds the waits that a newly published state may affect.
 *   <li>{@link ConfirmationReplies} confirms through the log that the client of the next waiter is
 *       connected. That entry grants the lock.
 *   <li>After a timeout or a disconnect, a command in the log cancels the request. The command is
 *       repeated until its result is known. This is safe, because a second cancellation has no
 *       effect.
 *   <li>{@link OrphanedAcquires} finds requests that were applied even though their clients
 *       received "outcome unknown".
 * </ul>
 *
 * <p>Owned by the service loop; {@link #acquire} and {@link #published} are callable from any
 * thread.
 */
final class LockWaits implements Sweeper.Task {
  private static final long CANCEL_AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final long CANCEL_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

  private final CoordinatorParts parts;
  private final CoordinatorOptions options;
  private final ProposalRouter router;
  private final Sweeper sweeper;
  private final String principal;

  /** Whether the sweeper calls {@link #sweep}. */
  private final AtomicBoolean swept = new AtomicBoolean();

  private final GrantWaits<LockWait> waiting;
  private final ConfirmationReplies replies;
  private final Map<LockWait, TicketId> cancelling = new LinkedHashMap<>();
  private final OrphanedAcquires orphans;
  private final StepwiseWalk<LockWait> waitingWalk;
  private final StepwiseWalk<LockWait> cancellingWalk;

  /** The timeouts and the repeated cancellations since the last sweep began. */
  private int timeouts;

  private int retries;
  private boolean stopping;
  private long reportedAliveNanos;
  private long checkedAllNanos;

  LockWaits(
      CoordinatorParts parts,
      CoordinatorOptions options,
      ProposalRouter router,
      Sweeper sweeper,
      String principal) {
    this.parts = parts;
    this.options = options;
    this.router = router;
    this.sweeper = sweeper;
    this.principal = principal;
    this.waiting = new GrantWaits<>(parts, options, this::check);
    this.replies =
        new ConfirmationReplies(parts, options, router, principal, waiting, this::confirmed);
    this.orphans = new OrphanedAcquires(parts.views());
    this.waitingWalk = new StepwiseWalk<>(waiting::all, parts.service()::execute);
    this.cancellingWalk = new StepwiseWalk<>(cancelling::keySet, parts.service()::execute);
    this.reportedAliveNanos = parts.clock().nanoTime();
    this.checkedAllNanos = reportedAliveNanos;
  }

  /** The number of clients whose requests are submitted, queued or being cancelled. */
  int count() {
    return waiting.count();
  }

  /** See {@link Coordinator#acquire}. With {@code refusedFor}, the wait ends at once. */
  LockWait acquire(
      Request request,
      LockAcquire acquire,
      long deadlineNanos,
      @Nullable RequestRefusal refusedFor,
      SubmissionCallback callback) {
    long waitNanos = TimeUnit.MILLISECONDS.toNanos(acquire.request().waitMillis());
    long waitDeadline = parts.clock().nanoTime() + waitNanos;
    LockWait wait =
        new LockWait(
            this,
            acquire,
            request.key() != null,
            deadlineNanos - waitNanos,
            waitDeadline,
            deadlineNanos,
            callback);
    RequestRefusal refusal = refusedFor == null ? waiting.admit() : refusedFor;
    if (refusal == null) {
      router.submit(request, wait.submitDeadlineNanos, result -> acquireCompleted(wait, result));
    } else {
      wait.answer(new SubmissionResult.NotApplied(refusal));
    }
    return wait;
  }

  /** The state machine has published a new state. Callable from any thread. */
  void published() {
    waiting.published();
  }

  /** See {@link ServiceMessage.RequestConfirmation}. Callable from any thread. */
  void confirmEarly(LeaseId lease, TicketId ticket) {
    parts.service().execute(() -> replies.confirmEarly(lease, ticket));
  }

  void cancelled(LockWait wait) {
    parts.service().execute(() -> disconnected(wait));
  }

  void undelivered(LockWait wait, SubmissionResult answer) {
    TicketId ticket =
        answer instanceof SubmissionResult.Done done ? ticketOf(done.applied()) : null;
    if (ticket != null) {
      waiting.readmit();
      parts.service().execute(() -> giveUpAnswered(wait, ticket));
    }
  }

  private static @Nullable TicketId ticketOf(AppliedResult applied) {
    if (applied.result() instanceof Result.LockGranted granted) {
      return granted.ticket();
    }
    return applied.result() instanceof Result.LockQueued queued ? queued.ticket() : null;
  }

  /** Ends all waits because this node is stopping. */
  void shutDown() {
    parts
        .service()
        .execute(() -> {
          stopping = true;
          endAll(RequestRefusal.SHUTTING_DOWN);
        });
  }

  /** The acquire command has a result. Called on any thread. */
  private void acquireCompleted(LockWait wait, SubmissionResult result) {
    boolean queued = result instanceof SubmissionResult.Done done && mustWait(wait, done.applied());
    if (!queued && wait.answer(result)) {
      if (result instanceof SubmissionResult.Unknown && wait.mustReportDisconnect()) {
        parts.service().execute(() -> addOrphan(wait));
      } else {
        waiting.dismiss();
      }
      return;
    }
    parts.service().execute(() -> continueAfterAcquire(wait, result));
  }

  /** Whether the client must wait. A client that polls gets its ticket at once. */
  private static boolean mustWait(LockWait wait, AppliedResult applied) {
    return !wait.isPolled() && applied.result() instanceof Result.LockQueued;
  }

  /** Continues with a queued request, or cleans up after a client that has disconnected. */
  private void continueAfterAcquire(LockWait wait, SubmissionResult result) {
    if (!(result instanceof SubmissionResult.Done done)) {
      if (result instanceof SubmissionResult.Unknown && wait.mustReportDisconnect()) {
        addOrphan(wait);
      } else {
        finish(wait);
      }
      return;
    }
    AppliedResult applied = done.applied();
    if (applied.result() instanceof Result.LockQueued queued) {
      wait.ticket = queued.ticket();
      wait.timing = done.timing();
      wait.queuedIndex = applied.index();
      wait.replayed = applied.replayed();
      if (wait.isAnswered()) {
        giveUp(wait, queued.ticket());
      } else {
        startWaiting(wait, queued.ticket());
      }
    } else if (applied.result() instanceof Result.LockGranted granted) {
      giveUp(wait, granted.ticket());
    } else {
      finish(wait);
    }
  }

  private void startWaiting(LockWait wait, TicketId ticket) {
    wait.enter(Phase.WAITING);
    startSweeping();
    waiting.add(wait.futureLease(ticket), wait);
    if (stopping && wait.isIn(Phase.WAITING)) {
      end(wait, RequestRefusal.SHUTTING_DOWN);
    }
  }

  /** Compares a wait with the published state of its ticket. */
  private void check(LockWait wait, KvView view) {
    TicketId ticket = wait.ticket;
    if (!wait.isIn(Phase.WAITING) || ticket == null || !waiting.mayServe()) {
      return;
    }
    if (view.appliedIndex() < wait.queuedIndex) {
      wait.checkAfter(parts.clock().nanoTime(), 0);
      return;
    }
    Result state = view.ticket(ticket);
    if (state instanceof Result.LockGranted) {
      granted(
          wait,
          ticket,
          new AppliedResult(view.appliedIndex(), view.revision(), false, state),
          LocalState.countedFromNanos(parts.raft().status(), view));
    } else if (state instanceof Result.LockQueued) {
      if (!wait.isAnswered() && view.waiters().needsConfirmation(ticket)) {
        replies.confirm(wait, ticket);
      }
    } else {
      waiting.remove(wait.futureLease(ticket), wait);
      answerTimeout(wait, view);
      finish(wait);
    }
  }

  /**
   * An entry has confirmed that the client is connected. Usually this entry also grants the lock.
   */
  private void confirmed(LockWait wait, AppliedResult applied) {
    TicketId ticket = wait.ticket;
    if (!wait.isIn(Phase.WAITING) || ticket == null) {
      return;
    }
    wait.queuedIndex = Math.max(wait.queuedIndex, applied.index());
    if (applied.result() instanceof Result.LockGranted) {
      granted(wait, ticket, applied, OptionalLong.of(wait.reportedNanos));
    } else {
      check(wait, parts.views().get());
    }
  }

  private void granted(
      LockWait wait, TicketId ticket, AppliedResult applied, OptionalLong countedFromNanos) {
    waiting.remove(wait.futureLease(ticket), wait);
    if (answer(wait, applied, countedFromNanos)) {
      finish(wait);
    } else {
      giveUp(wait, ticket);
    }
  }

  /** Returns false if the client was answered before or has disconnected. */
  private static boolean answer(LockWait wait, AppliedResult last, OptionalLong countedFromNanos) {
    Timing timing = wait.timing;
    AppliedResult applied =
        new AppliedResult(last.index(), last.revision(), wait.replayed, last.result());
    return timing != null
        && wait.answer(new SubmissionResult.Done(applied, timing, countedFromNanos));
  }

  /** Answers that the request was not granted in time, was in a deadlock, or has lost its lease. */
  private static void answerTimeout(LockWait wait, KvView view) {
    Timing timing = wait.timing;
    if (wait.ticket != null && view.ticket(wait.ticket) instanceof Failure.Deadlock deadlock) {
      answer(
          wait,
          new AppliedResult(view.appliedIndex(), view.revision(), false, deadlock),
          OptionalLong.empty());
    } else if (wait.acquire.leaseSource() instanceof LeaseSource.ExistingLease(LeaseId lease)
        && view.lease(lease, 0) == null) {
      Failure ended = view.missingLeaseFailure(lease);
      answer(
          wait,
          new AppliedResult(view.appliedIndex(), view.revision(), false, ended),
          OptionalLong.empty());
    } else if (timing != null) {
      Failure.LastBusyLock blocking = view.waiters().blockingHolder(wait.acquire);
      wait.answer(
          new SubmissionResult.WaitTimedOut(
              wait.remainingTicket,
              blocking == null || wait.acquire.names().size() == 1 ? null : blocking.name(),
              blocking == null ? null : blocking.held(),
              wait.replayed,
              timing));
    }
  }

  private void disconnected(LockWait wait) {
    TicketId ticket = wait.ticket;
    if (wait.isIn(Phase.WAITING) && ticket != null) {
      waiting.remove(wait.futureLease(ticket), wait);
      giveUp(wait, ticket);
    }
  }

  /** The client disconnected before it received its answer. */
  private void giveUpAnswered(LockWait wait, TicketId ticket) {
    wait.enter(Phase.SUBMITTED);
    giveUp(wait, ticket);
  }

  /** Cancels the request of a disconnected client, or keeps its position for a retry. */
  private void giveUp(LockWait wait, TicketId ticket) {
    if (wait.hasKey) {
      keepForRetry(wait, ticket);
    } else {
      cancel(wait, ticket);
    }
  }

  private void keepForRetry(LockWait wait, TicketId ticket) {
    finish(wait);
    if (wait.acquire.confirmable()) {
      replies.reportDisconnected(wait, ticket);
      startSweeping();
    }
  }

  private void cancel(LockWait wait, TicketId ticket) {
    cancelling.put(wait, ticket);
    startSweeping();
    // Another attempt with the same idempotency key may have received the grant.
    wait.keepGrant = wait.hasKey || !wait.isAnswered();
    wait.cancelInFlight = true;
    wait.cancelledIndex = 0;
    wait.remainingTicket = null;
    wait.enter(Phase.CANCELLING);
    Command cancel =
        new Command.CancelWait(
            wait.acquire.name(), ticket, wait.keepGrant, wait.queuedNonce(ticket));
    Request request = new Request(principal, null, cancel);
    long now = parts.clock().nanoTime();
    router.submitAlways(
        request,
        now + CANCEL_NANOS_MAX,
        result -> parts.service().execute(() -> cancelCompleted(wait, now, result)));
  }

  private void cancelCompleted(LockWait wait, long submittedNanos, SubmissionResult answer) {
    TicketId ticket = cancelling.get(wait);
    assert ticket != null && wait.cancelInFlight : "a request outlasts its cancellation";
    wait.cancelInFlight = false;
    if (!(answer instanceof SubmissionResult.Done done) || ticket == null) {
      wait.cancelAgainNanos = parts.clock().nanoTime() + CANCEL_AGAIN_NANOS;
      return;
    }
    AppliedResult applied = done.applied();
    Result result = applied.result();
    boolean granted = wait.keepGrant && result instanceof Result.LockGranted;
    if (granted && !answer(wait, applied, OptionalLong.of(submittedNanos)) && !wait.hasKey) {
      // The client has disconnected meanwhile: release the grant.
      cancel(wait, ticket);
      return;
    }
    wait.cancelledIndex = applied.index();
    wait.remainingTicket = result instanceof Result.LockQueued queued ? queued.ticket() : null;
    answerCancelled(wait, parts.views().get());
  }

  /**
   * Answers a cancelled request once this node has applied the cancellation. The answer names the
   * holder of the lock, which is read from the state of this node.
   */
  private void answerCancelled(LockWait wait, KvView view) {
    if (!wait.isAnswered() && view.appliedIndex() < wait.cancelledIndex) {
      return;
    }
    cancelling.remove(wait);
    RequestRefusal refusal = wait.cancelReason;
    if (refusal == null) {
      answerTimeout(wait, view);
    } else {
      wait.answer(new SubmissionResult.NotApplied(refusal));
    }
    finish(wait);
  }

  private void finish(LockWait wait) {
    if (!wait.isIn(Phase.DONE)) {
      wait.enter(Phase.DONE);
      waiting.dismiss();
    }
  }

  /**
   * Remembers a request whose outcome is unknown. If the request is applied later, this node must
   * give it up, because no client waits for the lock.
   */
  private void addOrphan(LockWait wait) {
    orphans.add(wait, parts.clock().nanoTime() + CANCEL_NANOS_MAX);
    startSweeping();
  }

  private void startSweeping() {
    if (swept.compareAndSet(false, true)) {
      sweeper.add(this);
    }
  }

  @Override
  public boolean sweep(long nowNanos) {
    if (!waiting.mayServe()) {
      endAll(RequestRefusal.DIVERGED);
    }
    timeouts = 0;
    retries = 0;
    waitingWalk.start(wait -> sweepWaiting(wait, nowNanos));
    cancellingWalk.start(wait -> sweepCancelling(wait, nowNanos));
    replies.sweep(nowNanos);
    sweepSlowly(nowNanos);
    swept.set(
        !waiting.isEmpty() || !cancelling.isEmpty() || !replies.isEmpty() || !orphans.isEmpty());
    return !swept.get();
  }

  private void sweepWaiting(LockWait wait, long nowNanos) {
    if (!wait.isIn(Phase.WAITING)) {
      return;
    }
    if (nowNanos - wait.waitDeadlineNanos >= 0 && timeouts < GrantWaits.STEP_WAITS) {
      timeouts++;
      timeOut(wait);
    } else if (wait.takeDueCheck(nowNanos)) {
      check(wait, parts.views().get());
    }
  }

  private void sweepCancelling(LockWait wait, long nowNanos) {
    TicketId ticket = cancelling.get(wait);
    if (ticket == null) {
      return;
    }
    if (nowNanos - wait.answerDeadlineNanos >= 0) {
      wait.answer(new SubmissionResult.Unknown());
    }
    if (wait.cancelledIndex > 0) {
      answerCancelled(wait, parts.views().get());
    } else if (!wait.cancelInFlight
        && nowNanos - wait.cancelAgainNanos >= 0
        && retries < GrantWaits.STEP_WAITS) {
      retries++;
      cancel(wait, ticket);
    }
  }

  /**
   * Does the work that is due only every {@code aliveMillis}: checks all waits, gives up the
   * orphaned requests that were applied, and reports that this node is alive. Without this report
   * the waiters of this node would lose their positions.
   */
  private void sweepSlowly(long nowNanos) {
    long period = TimeUnit.MILLISECONDS.toNanos(options.aliveMillis());
    if (nowNanos - checkedAllNanos >= period) {
      checkedAllNanos = nowNanos;
      waiting.checkAll();
      for (OrphanedAcquires.Found found : orphans.takeFound(nowNanos)) {
        found.lockWait().ticket = found.ticket();
        giveUp(found.lockWait(), found.ticket());
      }
      orphans.takeExpired().forEach(this::finish);
    }
    boolean hasWaiters = !waiting.isEmpty() || !cancelling.isEmpty();
    if (hasWaiters && nowNanos - reportedAliveNanos >= period) {
      reportedAliveNanos = nowNanos;
      Command alive = new Command.ServerAlive(new Server(parts.self(), parts.startNumber()));
      router.submitAlways(new Request(principal, null, alive), nowNanos + period, result -> {});
    }
  }

  private void timeOut(LockWait wait) {
    TicketId ticket = wait.ticket;
    KvView view = parts.views().get();
    check(wait, view);
    if (wait.isIn(Phase.WAITING) && ticket != null) {
      waiting.remove(wait.futureLease(ticket), wait);
      cancel(wait, ticket);
    }
  }

  private void endAll(RequestRefusal reason) {
    waiting.all().forEach(wait -> end(wait, reason));
  }

  private void end(LockWait wait, RequestRefusal reason) {
    TicketId ticket = wait.ticket;
    if (ticket != null) {
      wait.cancelReason = reason;
      waiting.remove(wait.futureLease(ticket), wait);
      if (wait.hasKey) {
        // A retry may continue the wait, and the lock may be granted before the retry arrives.
        wait.answer(new SubmissionResult.Unknown());
        keepForRetry(wait, ticket);
      } else {
        cancel(wait, ticket);
      }
    }
  }
}

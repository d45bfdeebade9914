package io.lockstep.service;

import io.lockstep.kv.KvView;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command.Renew;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.RenewalResult;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.LockQueued;
import io.lockstep.kv.command.Result.Renewed;
import io.lockstep.kv.command.TicketId;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.node.Timing;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Waits on behalf of clients until their tickets are granted or end. The clients have requested
 * these tickets with {@code keep}.
 *
 * <p>Such a ticket ends if it is not polled. A poll is a log command that shares an entry with
 * renewals. While a client waits, this class repeats the poll well before the ticket would end. It
 * finds the grant in the published state. After a timeout it begins a linearizable read, and
 * answers that the ticket is still queued only if the read confirms this.
 *
 * <p>A wait that follows an acquire begins in {@link NewTicketWaits}.
 *
 * <p>Owned by the service loop; {@link #poll} and {@link #published} are callable from any thread.
 */
final class TicketWaits implements Sweeper.Task {
  private static final long POLL_AGAIN_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(250);
  private static final long POLL_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);
  private static final long CHECK_ALL_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int POLLS_PER_TTL = 3;

  private final CoordinatorParts parts;
  private final ProposalRouter router;
  private final LinearizableReads reads;
  private final Sweeper sweeper;
  private final String principal;

  /** Whether the sweeper calls {@link #sweep}. */
  private final AtomicBoolean swept = new AtomicBoolean();

  private final GrantWaits<TicketWait> waiting;
  private final NewTicketWaits newWaits;
  private final StepwiseWalk<TicketWait> walk;

  /** The timeouts since the last sweep began. */
  private int timeouts;

  private volatile boolean stopping;
  private long checkedAllNanos;

  TicketWaits(
      CoordinatorParts parts,
      CoordinatorOptions options,
      ProposalRouter router,
      LinearizableReads reads,
      Sweeper sweeper,
      String principal) {
    this.parts = parts;
    this.router = router;
    this.reads = reads;
    this.sweeper = sweeper;
    this.principal = principal;
    this.waiting = new GrantWaits<>(parts, options, this::check);
    this.newWaits = new NewTicketWaits(parts, sweeper, waiting::dismiss, this::takeOver);
    this.walk = new StepwiseWalk<>(waiting::all, parts.service()::execute);
    this.checkedAllNanos = parts.clock().nanoTime();
  }

  /** The number of clients that wait. */
  int count() {
    return waiting.count();
  }

  TicketWait poll(
      LockName name,
      TicketId ticket,
      SubmissionResult.@Nullable Done known,
      long waitMillis,
      long deadlineNanos,
      SubmissionCallback callback) {
    long waitNanos = TimeUnit.MILLISECONDS.toNanos(waitMillis);
    long waitDeadline = parts.clock().nanoTime() + waitNanos;
    TicketWait wait = new TicketWait(this, name, ticket, waitDeadline, deadlineNanos, callback);
    RequestRefusal refusal = waiting.admit();
    if (refusal != null) {
      wait.answer(new SubmissionResult.NotApplied(refusal));
    } else if (known != null) {
      begin(wait, known);
    } else {
      router.submit(
          pollRequest(wait),
          deadlineNanos - waitNanos,
          result -> parts.service().execute(() -> firstPollCompleted(wait, result)));
    }
    return wait;
  }

  /** Runs on the caller's thread, which owns the wait until it has passed it on. */
  private void begin(TicketWait wait, SubmissionResult.Done known) {
    if (stopping || !storeIfQueued(wait, known) || !newWaits.offer(wait, known)) {
      parts.service().execute(() -> firstPollCompleted(wait, known));
    }
  }

  private void takeOver(TicketWait wait) {
    if (wait.isAnswered()) {
      waiting.dismiss();
    } else {
      startWaiting(wait);
    }
  }

  private Request pollRequest(TicketWait wait) {
    Renewal poll = new Renewal.OfTicket(wait.name, wait.ticket);
    return new Request(principal, null, new Renew(List.of(poll)));
  }

  /** The state machine has published a new state. Callable from any thread. */
  void published() {
    newWaits.published();
    waiting.published();
  }

  void cancelled(TicketWait wait) {
    parts.service().execute(() -> remove(wait));
  }

  /** Ends all waits because this node is stopping. The tickets stay in their queues. */
  void shutDown() {
    parts
        .service()
        .execute(() -> {
          stopping = true;
          newWaits.moveAllOn();
          endAll(RequestRefusal.SHUTTING_DOWN);
        });
  }

  private void firstPollCompleted(TicketWait wait, SubmissionResult result) {
    SubmissionResult ticketResult = ticketResult(result);
    boolean queued =
        ticketResult instanceof SubmissionResult.Done done && storeIfQueued(wait, done);
    if (queued && !wait.isAnswered() && parts.clock().nanoTime() - wait.waitDeadlineNanos < 0) {
      startWaiting(wait);
    } else {
      wait.answer(ticketResult);
      waiting.dismiss();
    }
  }

  /** Extracts the ticket's result from the result of a renew command that polled one ticket. */
  private static SubmissionResult ticketResult(SubmissionResult result) {
    if (result instanceof SubmissionResult.Done(AppliedResult applied, Timing timing, _)
        && applied.result() instanceof Renewed renewed) {
      Result state =
          switch (renewed.results().getFirst()) {
            case RenewalResult.Polled polled -> polled.state();
            case RenewalResult.Refused refused -> refused.failure();
            case RenewalResult.Alive alive -> renewed;
            case RenewalResult.Held held -> renewed;
          };
      return new SubmissionResult.Done(
          new AppliedResult(applied.index(), applied.revision(), applied.replayed(), state),
          timing);
    }
    return result;
  }

  /** Stores the result of a poll. Returns whether the ticket is queued. */
  private boolean storeIfQueued(TicketWait wait, SubmissionResult.Done done) {
    wait.timing = done.timing();
    if (!(done.applied().result() instanceof LockQueued queued)) {
      return false;
    }
    wait.queued = queued;
    wait.polledIndex = done.applied().index();
    long ttlNanos = TimeUnit.MILLISECONDS.toNanos(queued.remainingWaitMillis());
    wait.pollAgainNanos =
        parts.clock().nanoTime() + Math.max(ttlNanos / POLLS_PER_TTL, POLL_AGAIN_NANOS_MIN);
    return true;
  }

  private void startWaiting(TicketWait wait) {
    LockQueued queued = wait.queued;
    if (queued == null) {
      return;
    }
    if (swept.compareAndSet(false, true)) {
      sweeper.add(this);
    }
    waiting.add(wait.futureLease(queued), wait);
    if (stopping) {
      endAll(RequestRefusal.SHUTTING_DOWN);
    }
  }

  /** Ends the wait if its ticket is no longer queued. Ignores a state older than the last poll. */
  private void check(TicketWait wait, KvView view) {
    if (waiting.mayServe() && view.appliedIndex() >= wait.polledIndex) {
      Result state = view.ticket(wait.ticket);
      if (!(state instanceof LockQueued)) {
        OptionalLong from = LocalState.countedFromNanos(parts.raft().status(), view);
        finish(wait, view.appliedIndex(), view.revision(), state, from);
      }
    }
  }

  private void finish(
      TicketWait wait, long index, long revision, Result state, OptionalLong countedFromNanos) {
    Timing timing = wait.timing;
    if (timing != null) {
      wait.answer(
          new SubmissionResult.Done(
              new AppliedResult(index, revision, false, state), timing, countedFromNanos));
    }
    remove(wait);
  }

  private void remove(TicketWait wait) {
    LockQueued queued = wait.queued;
    if (queued != null && waiting.remove(wait.futureLease(queued), wait)) {
      wait.removed = true;
      waiting.dismiss();
    }
  }

  @Override
  public boolean sweep(long nowNanos) {
    if (!waiting.mayServe()) {
      endAll(RequestRefusal.DIVERGED);
    }
    if (nowNanos - checkedAllNanos >= CHECK_ALL_NANOS) {
      checkedAllNanos = nowNanos;
      waiting.checkAll();
    }
    timeouts = 0;
    walk.start(wait -> sweep(wait, nowNanos));
    swept.set(!waiting.isEmpty());
    return !swept.get();
  }

  private void sweep(TicketWait wait, long nowNanos) {
    if (wait.removed) {
      return;
    }
    if (nowNanos - wait.waitDeadlineNanos < 0) {
      // Polls are renewals, so they never wait for a later sweep.
      if (!wait.pollInFlight && nowNanos - wait.pollAgainNanos >= 0) {
        pollAgain(wait, nowNanos);
      }
    } else if (!wait.confirming && timeouts < GrantWaits.STEP_WAITS) {
      timeouts++;
      timeOut(wait, parts.views().get());
    }
  }

  /** Begins a linearizable read. The client is answered when the read has confirmed the state. */
  private void timeOut(TicketWait wait, KvView view) {
    check(wait, view);
    if (!wait.isAnswered()) {
      wait.confirming = true;
      reads.read(wait.answerDeadlineNanos, new TimeoutRead(wait));
    }
  }

  /** After a timeout, answers the client with the confirmed status of its ticket. */
  private final class TimeoutRead implements ReadCallback {
    private final TicketWait wait;

    TimeoutRead(TicketWait wait) {
      this.wait = wait;
    }

    @Override
    public void current() {
      parts.service().execute(this::answer);
    }

    private void answer() {
      RaftStatus status = parts.raft().status();
      KvView view = parts.views().get();
      long now = parts.clock().nanoTime();
      Result state = LocalState.of(status, view, now).view().ticket(wait.ticket);
      finish(wait, view.appliedIndex(), view.revision(), state, OptionalLong.of(now));
    }

    @Override
    public void refused(RequestRefusal refusal) {
      parts.service().execute(() -> end(wait, refusal));
    }
  }

  private void pollAgain(TicketWait wait, long nowNanos) {
    wait.pollInFlight = true;
    router.submitAlways(
        pollRequest(wait),
        nowNanos + POLL_NANOS_MAX,
        result -> parts.service().execute(() -> pollCompleted(wait, nowNanos, result)));
  }

  private void pollCompleted(TicketWait wait, long submittedNanos, SubmissionResult result) {
    wait.pollInFlight = false;
    SubmissionResult ticketResult = ticketResult(result);
    if (wait.isAnswered()) {
      return;
    }
    if (!(ticketResult instanceof SubmissionResult.Done done)) {
      wait.pollAgainNanos = parts.clock().nanoTime() + POLL_AGAIN_NANOS_MIN;
    } else if (!storeIfQueued(wait, done)) {
      AppliedResult applied = done.applied();
      finish(
          wait,
          applied.index(),
          applied.revision(),
          applied.result(),
          OptionalLong.of(submittedNanos));
    }
  }

  private void endAll(RequestRefusal reason) {
    waiting.all().forEach(wait -> end(wait, reason));
  }

  private void end(TicketWait wait, RequestRefusal reason) {
    wait.answer(new SubmissionResult.NotApplied(reason));
    remove(wait);
  }
}

package io.lockstep.zookeeper.session;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.Result;
import io.lockstep.raft.RaftStatus;
import io.lockstep.service.Coordinator;
import io.lockstep.service.RequestRefusal;
import io.lockstep.service.SubmissionResult;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Submits commands until they have a result. Each command must be safe to repeat, because the
 * submitter also repeats it after an unknown outcome and after a change of the leader. Owned by the
 * loop.
 */
final class Submitter {
  /** How often the submitter looks for a new leader, and the first pause before a repetition. */
  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(200);
  private static final long ATTEMPT_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);
  private static final long ATTEMPT_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

  /** A write waits for about a second for its user's budget for history. */
  private static final int BUDGET_ATTEMPTS_MAX = 10;

  /** Receives the outcome on the loop, unless the call was cancelled. */
  interface Listener {
    /** The state machine has answered the attempt that began at this time. */
    void applied(AppliedResult applied, long submittedNanos);

    /** No later attempt can succeed on this node. */
    void refused(RequestRefusal refusal);

    /** An attempt begins, and no earlier one can take effect. */
    default void beginsAfresh() {}
  }

  private final Coordinator coordinator;
  private final ClientLoop loop;
  private final Set<Call> inFlight = new LinkedHashSet<>();
  private boolean ticking;
  private long checkedTerm;

  Submitter(Coordinator coordinator, ClientLoop loop) {
    this.coordinator = coordinator;
    this.loop = loop;
  }

  /** How long an attempt for a session with this timeout may take. */
  static long attemptNanos(int timeoutMillis) {
    return Math.clamp(
        TimeUnit.MILLISECONDS.toNanos(timeoutMillis) / 3, ATTEMPT_NANOS_MIN, ATTEMPT_NANOS_MAX);
  }

  /** Never calls the listener before it returns, except for {@link Listener#beginsAfresh}. */
  Call submit(ClientConnection owner, Command command, int timeoutMillis, Listener listener) {
    Call call = new Call(owner, command, attemptNanos(timeoutMillis), listener);
    call.attempt();
    return call;
  }

  /** A leader that has fallen silent never answers the commands that were forwarded to it. */
  private void tick() {
    RaftStatus status = coordinator.status();
    if (status.leader() != null && status.term() != checkedTerm) {
      checkedTerm = status.term();
      for (Call call : List.copyOf(inFlight)) {
        loop.fairly(call.owner, call::repeatIfLeaderHasChanged);
      }
    }
    ticking = !inFlight.isEmpty();
    if (ticking) {
      loop.schedule(TICK_NANOS, this::tick);
    }
  }

  /** One command, with all its attempts. */
  final class Call {
    private final ClientConnection owner;
    private final Request request;
    private final long attemptNanos;
    private final Listener listener;
    private int attempts;
    private long term;
    private boolean mayHaveEffect;
    private boolean over;

    private Call(ClientConnection owner, Command command, long attemptNanos, Listener listener) {
      this.owner = owner;
      this.request = new Request(owner.access.principal(), null, command);
      this.attemptNanos = attemptNanos;
      this.listener = listener;
    }

    void cancel() {
      over = true;
      inFlight.remove(this);
    }

    private void attempt() {
      if (over) {
        return;
      }
      if (!mayHaveEffect) {
        listener.beginsAfresh();
      }
      int number = ++attempts;
      RaftStatus status = coordinator.status();
      // Without a leader, the coordinator keeps the command for the next one.
      term = status.leader() == null ? status.term() + 1 : status.term();
      inFlight.add(this);
      if (!ticking) {
        ticking = true;
        loop.schedule(TICK_NANOS, Submitter.this::tick);
      }
      long now = coordinator.clock().nanoTime();
      coordinator.submit(
          request, now + attemptNanos, result -> loop.execute(() -> answered(number, now, result)));
    }

    private void repeatIfLeaderHasChanged() {
      if (term < checkedTerm && inFlight.contains(this)) {
        mayHaveEffect = true;
        attempt();
      }
    }

    private void answered(int number, long submittedNanos, SubmissionResult result) {
      if (over || number != attempts) {
        return;
      }
      inFlight.remove(this);
      switch (result) {
        case SubmissionResult.Done done when !awaitsBudget(done.applied().result()) ->
            finish(() -> listener.applied(done.applied(), submittedNanos));
        case SubmissionResult.NotApplied(RequestRefusal refusal) when isFinal(refusal) ->
            finish(() -> listener.refused(refusal));
        case SubmissionResult.Done _, SubmissionResult.NotApplied _ -> repeatSoon();
        case SubmissionResult.Unknown _, SubmissionResult.WaitTimedOut _ -> {
          mayHaveEffect = true;
          repeatSoon();
        }
      }
    }

    /** Gives up soon, so that later requests can pass, unless an earlier attempt may be applied. */
    private boolean awaitsBudget(Result result) {
      return isTransient(result) && (mayHaveEffect || attempts < BUDGET_ATTEMPTS_MAX);
    }

    private void finish(Runnable report) {
      over = true;
      owner.run(report);
    }

    private void repeatSoon() {
      long pause = Math.min(attempts * TICK_NANOS, PAUSE_NANOS_MAX);
      loop.schedule(pause, () -> loop.fairly(owner, this::attempt));
    }
  }

  private static boolean isTransient(Result result) {
    return result instanceof Failure.QuotaReached reached && reached.limit().isTransient();
  }

  static boolean isFinal(RequestRefusal refusal) {
    return switch (refusal) {
      case TOO_LARGE, SHUTTING_DOWN, DIVERGED, AUDIT_LOG_FULL, BEHIND -> true;
      case NO_LEADER, OVERLOADED, NO_SPACE, NOT_CONFIRMED, NOT_REACHED -> false;
    };
  }
}

package io.lockstep.frontend.resource;

import io.lockstep.frontend.auth.AccessCheck;
import io.lockstep.frontend.request.AppliedResults;
import io.lockstep.frontend.request.HeaderNames;
import io.lockstep.frontend.request.IdProblems;
import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.LockProblems;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.Problems;
import io.lockstep.frontend.request.RequestOutcome;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.CommandTraits;
import io.lockstep.kv.command.Conditional;
import io.lockstep.kv.command.DueTime;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.KeyCondition;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.RunInfo;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.node.Timing;
import io.lockstep.service.Coordinator;
import io.lockstep.service.SubmissionResult;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Submits the commands of requests, and writes their results as responses. */
public final class Mutations {
  private final Coordinator coordinator;

  public Mutations(Coordinator coordinator) {
    this.coordinator = coordinator;
  }

  /** Writes the response to a command that was applied. */
  public interface Rendering {
    void render(Exchange exchange, AppliedResult applied, Result.Success result);
  }

  /** Submits the command of a request whose body is a value or empty. */
  public void submit(Exchange exchange, Command command, Bytes body, Rendering rendering) {
    submitKeyed(exchange, command, RequestKeys.of(exchange, body), null, rendering);
  }

  /** Submits the command of a request with a JSON body. */
  public void submit(Exchange exchange, Command command, JsonBody json, Rendering rendering) {
    submit(exchange, command, json, null, rendering);
  }

  /** Submits the command of a request whose JSON body may have a schedule. */
  public void submit(
      Exchange exchange,
      Command command,
      JsonBody json,
      @Nullable DueTime due,
      Rendering rendering) {
    submitKeyed(exchange, command, RequestKeys.of(exchange, json), due, rendering);
  }

  private void submitKeyed(
      Exchange exchange,
      Command command,
      @Nullable RequestKey key,
      @Nullable DueTime due,
      Rendering rendering) {
    whenAllowed(
        exchange,
        command,
        key,
        due,
        request ->
            coordinator.submit(
                request,
                exchange.deadlineNanos(0),
                !exchange.namesTimeout(),
                new Reply(exchange, conditionOf(command), rendering)));
  }

  /**
   * Checks the client's permission and the cluster's level for {@code command}, and then passes its
   * request to {@code submit}. A route calls this directly if its command can wait.
   */
  public static void whenAllowed(
      Exchange exchange,
      Command command,
      @Nullable RequestKey key,
      @Nullable DueTime due,
      Consumer<Request> submit) {
    RunInfo run = RunHeaders.read(exchange).with(due);
    exchange
        .access()
        .whenAllowed(
            new AccessCheck.ForCommand(command, CommandTraits.of(command, run)),
            () -> submit.accept(exchange.identity().request(key, command).with(run)));
  }

  /** Writes the result of a command as the response. */
  public static void finish(
      Exchange exchange,
      SubmissionResult answer,
      @Nullable KeyCondition condition,
      Rendering rendering) {
    switch (answer) {
      case SubmissionResult.Done(AppliedResult applied, Timing timing, _) -> {
        exchange.with(HeaderNames.SERVER_TIMING, ServerTiming.of(timing));
        exchange.response().errorRevision(applied.revision());
        exchange.record().applied(applied);
        exchange.commitMillis(LeaseFields.commitMillisOf(timing));
        if (applied.replayed()) {
          exchange.with(HeaderNames.IDEMPOTENCY_REPLAYED, HeaderNames.TRUE);
        }
        switch (applied.result()) {
          case Result.Success success -> rendering.render(exchange, applied, success);
          case Result.OutcomeOnly(boolean done) -> {
            if (done) {
              respondWithOutcome(exchange, applied);
            } else {
              exchange.problem(Problems.keptUnderKey(Problems.refusedBefore(condition), true));
            }
          }
          case Failure failure -> refuse(exchange, applied, failure, condition);
        }
      }
      case SubmissionResult.NotApplied refused -> exchange.problem(Problems.of(refused.refusal()));
      case SubmissionResult.WaitTimedOut passed -> {
        exchange.with(HeaderNames.SERVER_TIMING, ServerTiming.of(passed.timing()));
        if (passed.replayed()) {
          exchange.with(HeaderNames.IDEMPOTENCY_REPLAYED, HeaderNames.TRUE);
        }
        Problem problem =
            LockProblems.waitPassed(passed.remainingTicket(), passed.blockingLock(), passed.held());
        exchange.problem(
            hasIdempotencyKey(exchange) ? Problems.keptUnderKey(problem, false) : problem);
      }
      case SubmissionResult.Unknown unknown ->
          exchange.problem(
              hasIdempotencyKey(exchange) ? Problems.unknownUnderKey() : Problems.unknown());
    }
  }

  private static boolean hasIdempotencyKey(Exchange exchange) {
    return exchange.header(HeaderNames.IDEMPOTENCY_KEY) != null
        && !exchange.identity().isKeyIgnored();
  }

  /** Responds with the reason why a command was refused. */
  public static void refuse(
      Exchange exchange, AppliedResult applied, Failure failure, @Nullable KeyCondition condition) {
    Problem problem =
        failure instanceof Failure.IdsExhausted
            ? IdProblems.exhausted(exchange.parameter().bytes())
            : AppliedResults.problem(applied, failure, condition);
    // The table of stored answers holds neither its own failures nor those that pass with time.
    boolean isUnstored =
        failure instanceof Failure.AnswersFull
            || failure instanceof Failure.RequestSuperseded
            || failure instanceof Failure.QuotaReached quota
                && (quota.limit() == QuotaLimit.STORED_ANSWERS || quota.limit().isTransient());
    boolean kept = hasIdempotencyKey(exchange) && !isUnstored;
    exchange.problem(kept ? Problems.keptUnderKey(problem, applied.replayed()) : problem);
  }

  /** Responds with the outcome alone, because the first response was too long to store. */
  private static void respondWithOutcome(Exchange exchange, AppliedResult applied) {
    exchange.answer(
        200,
        applied.revision(),
        exchange
            .json()
            .begin()
            .field("outcome", RequestOutcome.APPLIED.text())
            .field("revision", applied.revision())
            .end());
  }

  /** Casts {@code success} to the command's result type. Any other type is a bug. */
  public static <T extends Result.Success> T expect(Class<T> kind, Result.Success success) {
    Invariant.check(kind.isInstance(success), "the type of a result matches its command");
    return kind.cast(success);
  }

  /** The exception to throw if the type of {@code success} does not match its command: a bug. */
  public static IllegalStateException unexpected(Result.Success success) {
    return new IllegalStateException("unexpected " + success.getClass().getSimpleName());
  }

  private static @Nullable KeyCondition conditionOf(Command command) {
    return command instanceof Conditional conditional ? conditional.condition() : null;
  }

  /** Writes the response on the exchange's loop. */
  private static final class Reply extends AnswerTask {
    private final @Nullable KeyCondition condition;
    private final Rendering rendering;

    Reply(Exchange exchange, @Nullable KeyCondition condition, Rendering rendering) {
      super(exchange);
      this.condition = condition;
      this.rendering = rendering;
    }

    @Override
    protected void answered(SubmissionResult given) {
      finish(exchange(), given, condition, rendering);
    }
  }
}

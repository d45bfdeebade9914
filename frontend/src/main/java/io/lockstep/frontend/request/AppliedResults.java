package io.lockstep.frontend.request;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.KeyCondition;
import io.lockstep.kv.command.Result;
import org.jspecify.annotations.Nullable;

/** Finds the outcome and the problem of a command that the state machine has answered. */
public final class AppliedResults {
  private AppliedResults() {}

  /**
   * Converts a failure to a problem. For a retry, the problem reports the outcome of the first
   * attempt. That attempt may have been applied, even if the retry fails because the grant has
   * ended since.
   */
  public static Problem problem(
      AppliedResult applied, Failure failure, @Nullable KeyCondition condition) {
    Problem problem = Problems.of(failure, condition);
    return switch (applied.first()) {
      case SHOWN_BY_RESULT -> problem;
      case APPLIED -> problem.withOutcome(RequestOutcome.APPLIED);
      case UNKNOWN -> problem.withOutcome(RequestOutcome.UNKNOWN);
    };
  }

  /** Whether the request with this answer took effect. */
  public static RequestOutcome outcomeOf(AppliedResult answer) {
    return switch (answer.result()) {
      case Result.Success success -> RequestOutcome.APPLIED;
      case Result.OutcomeOnly outcome ->
          outcome.applied() ? RequestOutcome.APPLIED : RequestOutcome.NOT_APPLIED;
      case Failure failure -> problem(answer, failure, null).outcome();
    };
  }
}

package io.lockstep.http.request;

import io.lockstep.raft.RecoveryStatus;

/**
 * The refusal of a node that has not recovered its users and permissions yet. It has the code of a
 * node that is starting, for which clients try another node.
 */
public final class RecoveryProblem {
  private static final String ADVICE =
      ": retry, use another node, or use admin.sock in its data directory";

  private RecoveryProblem() {}

  public static Problem of(RecoveryStatus status) {
    String needsLeader = status == RecoveryStatus.REPLAYING ? "" : Problems.IF_NO_MAJORITY;
    return Problem.of(ProblemCode.NO_LEADER, status.reason() + ADVICE + needsLeader)
        .retryAfter(Problems.jittered());
  }

  /** Whether {@link #of} has created {@code problem}. */
  public static boolean matches(Problem problem) {
    return problem.detail().contains(ADVICE);
  }
}

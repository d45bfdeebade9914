package io.lockstep.frontend.request;

import io.lockstep.raft.RecoveryStatus;
import java.util.Set;

/**
 * The refusals of a node that lacks a part of its state for now. Clients of every protocol try
 * another node for them.
 */
public final class RecoveryProblem {
  private static final String ADVICE =
      ": retry, use another node, or use admin.sock in its data directory";

  private static final String RETRY = ": retry, or use another node. This node's log has the cause";

  private static final Set<RecoveryStatus> WITH_OWN_ADVICE =
      Set.of(RecoveryStatus.MIGRATING, RecoveryStatus.SETTING_UP, RecoveryStatus.REPLACED);

  /** Says what a node does while {@code KvView.isUnloaded}. */
  public static final String LOADING = "this node is loading a snapshot";

  /** Describes a node while {@code Coordinator.isBehind}. */
  public static final String BEHIND = "this node has fallen behind the leader";

  private RecoveryProblem() {}

  /** The refusal of a node that has dropped its keys, znodes and history. */
  public static Problem loading() {
    return Problem.of(ProblemCode.OVERLOADED, LOADING + ": use another node, or retry later")
        .retryAfter(Problems.jittered());
  }

  /** The refusal of a node that has not recovered its permissions, or migrated its data, yet. */
  public static Problem of(RecoveryStatus status) {
    if (WITH_OWN_ADVICE.contains(status)) {
      return Problem.of(ProblemCode.NO_LEADER, status.reason()).retryAfter(Problems.jittered());
    }
    String needsLeader = status == RecoveryStatus.REPLAYING ? "" : Problems.IF_NO_MAJORITY;
    return Problem.of(ProblemCode.NO_LEADER, status.reason() + ADVICE + needsLeader)
        .retryAfter(Problems.jittered());
  }

  /** Replaces a refusal while the node lacks the users or keys. It tells a stranger nothing. */
  public static Problem credentialsUnchecked() {
    return credentialsUnchecked("this node cannot check credentials yet");
  }

  /** As {@link #credentialsUnchecked()}, with a cause that the client may know. */
  public static Problem credentialsUnchecked(String cause) {
    return Problem.of(ProblemCode.NO_LEADER, cause + RETRY).retryAfter(Problems.jittered());
  }

  /** Whether this class has created {@code problem}. */
  public static boolean matches(Problem problem) {
    return problem.detail().contains(ADVICE)
        || problem.detail().endsWith(RETRY)
        || problem.detail().startsWith(LOADING)
        || problem.detail().startsWith(BEHIND)
        || WITH_OWN_ADVICE.stream().map(RecoveryStatus::reason).anyMatch(problem.detail()::equals);
  }
}

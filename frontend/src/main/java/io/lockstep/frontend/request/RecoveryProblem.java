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
    return notReady(ProblemCode.OVERLOADED, LOADING + ": use another node, or retry later");
  }

  /** The refusal of a node that has not applied enough of the leader's log. */
  static Problem behind() {
    return notReady(ProblemCode.OVERLOADED, BEHIND + ": use another node, or retry later");
  }

  /** The refusal of a node that has not recovered its permissions, or migrated its data, yet. */
  public static Problem of(RecoveryStatus status) {
    if (WITH_OWN_ADVICE.contains(status)) {
      return notReady(ProblemCode.NO_LEADER, status.reason());
    }
    String needsLeader = status == RecoveryStatus.REPLAYING ? "" : Problems.IF_NO_MAJORITY;
    return notReady(ProblemCode.NO_LEADER, status.reason() + ADVICE + needsLeader);
  }

  /** Replaces a refusal while the node lacks the users or keys. It tells a stranger nothing. */
  public static Problem credentialsUnchecked() {
    return notReady(
        ProblemCode.NO_LEADER,
        "this node cannot check credentials yet" + RETRY + Problems.IF_NO_MAJORITY);
  }

  /** As {@link #credentialsUnchecked()}, with a reason that the client may know. */
  public static Problem credentialsUnchecked(String reason) {
    return notReady(ProblemCode.NO_LEADER, reason + RETRY);
  }

  private static Problem notReady(ProblemCode code, String detail) {
    return Problem.of(code, detail)
        .withCause(ProblemCause.NODE_NOT_READY)
        .retryAfter(Problems.jittered());
  }
}

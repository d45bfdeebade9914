package io.lockstep.zookeeper.session;

import io.lockstep.frontend.request.RecoveryProblem;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.SessionRefusal;
import io.lockstep.kv.command.TreeLimits;
import io.lockstep.service.Coordinator;
import io.lockstep.service.RequestRefusal;
import org.jspecify.annotations.Nullable;

/** Says in the log why a node does not serve a client. */
final class Refusals {

  private Refusals() {}

  /** Why this node serves no session now; null if it does. */
  static @Nullable String ofNode(Coordinator coordinator) {
    if (!coordinator.recovery().isDone()) {
      return coordinator.recovery().reason();
    }
    if (!coordinator.mayServe()) {
      return of(RequestRefusal.DIVERGED);
    }
    if (coordinator.isLoading()) {
      return RecoveryProblem.LOADING;
    }
    return coordinator.isBehind() ? RecoveryProblem.BEHIND : null;
  }

  static String of(RequestRefusal refusal) {
    return switch (refusal) {
      case SHUTTING_DOWN -> "this node is stopping";
      case DIVERGED -> "this node's state differs from that of the other members";
      case AUDIT_LOG_FULL -> "this node cannot write its audit log";
      case BEHIND -> RecoveryProblem.BEHIND;
      case TOO_LARGE -> "the request does not fit into a log entry";
      case OVERLOADED -> "this node is overloaded";
      case NO_SPACE -> "the leader's disk is full";
      case NO_LEADER, NOT_CONFIRMED, NOT_REACHED -> "this node reaches no leader with a majority";
    };
  }

  static String of(Result result) {
    if (result instanceof Failure.SessionRefused(SessionRefusal reason)) {
      return of(reason);
    }
    if (result instanceof Failure.RequestSuperseded) {
      return "the outcome of its writes is unknown, because the quota had no room to store it";
    }
    if (result instanceof Failure.QuotaExceeded) {
      return "the cluster's quota is full. Delete data, or raise quota_bytes";
    }
    if (result instanceof Failure.QuotaReached reached) {
      return "its user has reached the limit " + reached.limit().text() + " of its quota";
    }
    return "the cluster has answered " + result;
  }

  static String of(SessionRefusal reason) {
    return switch (reason) {
      case ENDED -> "its session has ended";
      case WRONG_PASSWORD -> "it has sent a wrong password for its session";
      case MOVED -> "a later connection has resumed its session";
      case TOO_MANY_SESSIONS -> "the cluster has " + TreeLimits.SESSIONS_MAX + " sessions";
      case OWNER_LOST_RIGHT -> "its user may no longer write all ephemeral nodes of its session";
    };
  }
}

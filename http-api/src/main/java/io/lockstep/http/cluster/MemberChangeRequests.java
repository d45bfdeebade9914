package io.lockstep.http.cluster;

import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.Problems;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Verb;
import io.lockstep.raft.ChangeOutcome;
import io.lockstep.raft.ChangeRefusal;
import io.lockstep.raft.MembershipChange;
import io.lockstep.service.Coordinator;
import java.util.function.Consumer;

/** Submits membership changes to the leader, and responds to the client if they fail. */
final class MemberChangeRequests {

  private MemberChangeRequests() {}

  /** Submits a change. If it succeeds, {@code onDone} responds, on the exchange's loop. */
  static void submit(
      Coordinator coordinator,
      Exchange exchange,
      MembershipChange change,
      Consumer<ChangeOutcome.Done> onDone) {
    exchange.record().membershipChange(change);
    exchange
        .access()
        .whenAllowedNow(
            Need.on(ObjectKind.CLUSTER, Verb.ADMIN),
            () ->
                coordinator.changeMembership(
                    change,
                    exchange.deadlineNanos(0),
                    outcome -> exchange.runOnLoop(() -> finish(exchange, outcome, onDone))));
  }

  private static void finish(
      Exchange exchange, ChangeOutcome outcome, Consumer<ChangeOutcome.Done> onDone) {
    switch (outcome) {
      case ChangeOutcome.Done done -> onDone.accept(done);
      case ChangeOutcome.Refused(ChangeRefusal reason) ->
          exchange.problem(MembershipProblems.of(reason));
      case ChangeOutcome.NotLeader _ ->
          exchange.problem(
              Problem.of(
                      ProblemCode.NO_LEADER,
                      "no leader accepted the membership change in time: retry"
                          + Problems.IF_NO_MAJORITY)
                  .retryAfter(Problems.jittered()));
      case ChangeOutcome.Overloaded _ ->
          exchange.problem(
              Problem.of(
                      ProblemCode.OVERLOADED,
                      "too many membership changes are waiting: retry later")
                  .retryAfter(Problems.jittered()));
      case ChangeOutcome.Unknown _ -> exchange.problem(Problems.unknown());
    }
  }
}

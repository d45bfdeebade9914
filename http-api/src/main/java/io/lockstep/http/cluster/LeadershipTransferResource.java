package io.lockstep.http.cluster;

import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.request.Problems;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Verb;
import io.lockstep.raft.NodeId;
import io.lockstep.service.Coordinator;
import org.jspecify.annotations.Nullable;

/** {@code POST /v1/cluster:transfer-leadership}: makes another voter the leader. */
public final class LeadershipTransferResource {
  private final Coordinator coordinator;

  public LeadershipTransferResource(Coordinator coordinator) {
    this.coordinator = coordinator;
  }

  public void serve(Exchange exchange) {
    exchange.query().finish();
    exchange.body(body -> {
      JsonBody json = JsonBody.parse(body);
      String to = json.text("to");
      json.finish();
      exchange
          .access()
          .whenAllowedNow(
              Need.on(ObjectKind.CLUSTER, Verb.WRITE),
              () -> transfer(exchange, to == null ? null : voter(to)));
    });
  }

  private NodeId voter(String text) {
    for (NodeId voter : coordinator.status().membership().voters()) {
      if (voter.text().equals(text)) {
        return voter;
      }
    }
    throw new ProblemException(
        Problem.of(
                ProblemCode.MEMBER_NOT_FOUND,
                "no voter has this id: 'lockstep status' lists the members")
            .withHttpAdvice("GET /v1/cluster lists the members")
            .with("field", "to"));
  }

  private void transfer(Exchange exchange, @Nullable NodeId to) {
    coordinator.transferLeadership(
        to,
        exchange.deadlineNanos(0),
        leader -> exchange.runOnLoop(() -> finish(exchange, leader)));
  }

  private void finish(Exchange exchange, @Nullable NodeId leader) {
    if (leader == null) {
      exchange.problem(
          Problem.of(ProblemCode.NO_LEADER, "no other voter became leader in time: retry")
              .retryAfter(Problems.jittered()));
    } else {
      exchange.answer(
          200,
          coordinator.view().revision(),
          exchange.json().begin().field("leader", leader.text()).end());
    }
  }
}

package io.lockstep.conformance;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Checks that a task lost its grant only for a reason outside the client. */
record LossCheck(TaskRun task, Pauses ofCluster, Pauses ofDriver) {
  /** After one timeout, a client must distrust the other idle connections of the endpoint. */
  private static final int DEAD_ATTEMPTS_MAX = 2;

  /** A driver that answers so many probes also had the time to send a renewal. */
  private static final int PROBES_FOR_A_RENEWAL = 10;

  void run(Violations violations) {
    long lostMs = lostMs();
    // A callback that runs after the end of the grant does not know the deadline.
    List<JsonNode> deadlines =
        task.events().stream()
            .filter(event -> event.path("deadline_ms").asLong() > event.path("at_ms").asLong())
            .toList();
    if (lostMs == 0
        || deadlines.isEmpty()
        || task.wasRevoked()
        || task.client.wasClosedBy(lostMs)) {
      return;
    }
    long deadline = Hold.deadline(deadlines);
    Span lastHalf = new Span(deadline - task.command.required("ttl_ms").asLong() / 2, lostMs);
    boolean heldBefore = deadlines.getFirst().required("at_ms").asLong() <= lastHalf.fromMs();
    String loss = "task " + task.label + " reported a loss at " + lostMs;
    if (lostMs < deadline - DrivenClient.TOLERANCE_MS) {
      violations.add(Violations.WRONG_OUTCOME, loss + ", before its deadline " + deadline);
    } else if (heldBefore && wasIdle(new Span(lastHalf.fromMs(), deadline))) {
      violations.add(Violations.NEEDLESS_LOSS, loss + ", and sent no renewal in " + lastHalf);
    } else if (heldBefore && !task.client.hadOutage(lastHalf)) {
      blame(lastHalf).ifPresent(why -> violations.add(Violations.NEEDLESS_LOSS, loss + why));
    }
  }

  /** Whether the client ran and had a network, but did not try. No pause excuses that. */
  private boolean wasIdle(Span span) {
    return !task.client.hasNetworkFaults()
        && ofDriver.probesIn(span) >= PROBES_FOR_A_RENEWAL
        && renewals().stream().noneMatch(request -> span.contains(request.arrivedMs));
  }

  private List<ProxiedRequest> renewals() {
    String lease = task.lease();
    return task.client.driven.proxy.requests(
        Pattern.compile(":renew.*" + lease + "|" + lease + ":renew"));
  }

  /** Returns the evidence that the speed of the machine has not caused the loss. */
  private Optional<String> blame(Span lastHalf) {
    long dead = deadAttempts();
    if (dead > DEAD_ATTEMPTS_MAX) {
      return Optional.of(", after " + dead + " renewals on forgotten connections to one node");
    }
    boolean paused = ofCluster.overlap(lastHalf) || ofDriver.overlap(lastHalf);
    return paused || task.events("lost").isEmpty()
        ? Optional.empty()
        : Optional.of(", with no outage or pause in " + lastHalf);
  }

  /** The time of the callback, or of a release that reported the loss. It is 0 without a loss. */
  private long lostMs() {
    List<JsonNode> losses = task.events("lost");
    if (!losses.isEmpty()) {
      return losses.getFirst().required("at_ms").asLong();
    }
    boolean reported = task.result().path("error").asText().equals("grant-lost");
    // After doubt, a client may refuse to complete a claim with the same error.
    boolean certain = !task.lease().isEmpty() && task.events("doubt").isEmpty();
    return reported && certain ? task.result().required("ended_ms").asLong() : 0;
  }

  /** The most renewals that went to one node on connections that one fault had forgotten. */
  private long deadAttempts() {
    return renewals().stream()
        .filter(request -> request.forgottenMs != 0)
        .collect(groupingBy(request -> request.node + "@" + request.forgottenMs, counting()))
        .values()
        .stream()
        .reduce(0L, Math::max);
  }
}

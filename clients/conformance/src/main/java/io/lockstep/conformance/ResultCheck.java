package io.lockstep.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Compares the result of a task with the server's state, after all requests have arrived.
 *
 * @param scarce the program has limited the threads or files of the driver
 */
record ResultCheck(TaskRun task, ServerRecord server, boolean scarce) {
  void run(Violations violations) throws IOException, InterruptedException {
    JsonNode result = task.result();
    if (result.isMissingNode()) {
      String property = task.command.has("stop") ? Violations.SWALLOWED : Violations.WRONG_OUTCOME;
      violations.add(property, "no end of " + task);
      return;
    }
    if (!texts(result.path("raised")).equals(texts(result.path("caught")))) {
      violations.add(Violations.SWALLOWED, task.toString());
    }
    String fault =
        switch (task.text("kind")) {
          case "counter" -> counterFault(result, server.counter(task.text("name")));
          case "once" -> claimFault(result, server.period(task.text("name")));
          default -> waitFault(result);
        };
    if (fault.isEmpty()) {
      fault = errorFault(result);
    }
    if (!fault.isEmpty()) {
      violations.add(Violations.WRONG_OUTCOME, fault + ": " + task);
    }
  }

  /** Each task adds 1 to a counter of its own. */
  static String counterFault(JsonNode result, long value) {
    boolean possible =
        switch (result.has("error") ? result.path("outcome").asText() : "applied") {
          case "applied" -> value == 1 && result.path("value").asLong(1) == 1;
          case "not_applied" -> value == 0;
          default -> value <= 1;
        };
    return possible ? "" : "the counter is " + value;
  }

  static String claimFault(JsonNode result, JsonNode period) {
    boolean completed =
        period.path("state").asText().equals("done")
            && period.path("token").asLong() == result.path("token").asLong(-1);
    boolean workDone = result.path("work_done").asBoolean();
    if (completed && !workDone) {
      return "abandoned work counts as done";
    }
    return workDone && !completed && !result.has("error") ? "the period is " + period : "";
  }

  /** Only the program can end a wait early. An outage must not. */
  private String waitFault(JsonNode result) {
    boolean gaveUp = result.has("outcome") && !result.has("token");
    String error = result.path("error").asText();
    // A pause between the acquire and the block can cost a short grant.
    boolean expired =
        error.startsWith("grant-")
            && task.command.path("ttl_ms").asLong() == task.client.shortTtlMs();
    boolean stopped = expired || error.matches("cancelled|no-resources") || task.client.wasClosed();
    long waitedMs = result.path("ended_ms").asLong() - task.startedMs();
    boolean early = waitedMs < task.command.path("wait_ms").asLong() - DrivenClient.TOLERANCE_MS;
    return gaveUp && !stopped && early ? "the wait ended after " + waitedMs + " ms" : "";
  }

  private String errorFault(JsonNode result) {
    boolean possible =
        switch (result.path("error").asText()) {
          case "", "own" -> true;
          case "cancelled" -> task.command.has("by");
          case "no-resources" -> scarce;
          case "closed" -> task.client.wasClosed();
          default -> result.has("outcome");
        };
    return possible ? "" : "the program gave no cause for this error";
  }

  private static Set<String> texts(JsonNode list) {
    return list.valueStream().map(JsonNode::asText).collect(Collectors.toSet());
  }
}

package io.lockstep.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** The steps that wait for the tasks of shards. A scenario has one group, with its own name. */
record ShardSteps(ServerRecord server, String group, Collection<DrivenClient> clients) {
  /** Waits for exactly the step's numbers of events. */
  static void awaitTasks(DrivenClient client, JsonNode step)
      throws IOException, InterruptedException {
    String handle = step.path("handle").asText("h");
    Await.until(
        "the tasks",
        () ->
            Stream.of("started", "interrupted", "stopped")
                .allMatch(type -> count(client.events(handle), type) == step.path(type).asLong()));
  }

  /** Waits until each shard has an owner and exactly one task, which has the server's token. */
  void awaitBalance() throws IOException, InterruptedException {
    try {
      Await.until("one task for each shard", () -> matchesTasks(read()));
    } catch (IOException e) {
      throw new IOException(e.getMessage() + "; the server has " + read(), e);
    }
  }

  /** Deletes the leases of all workers, as an operator can. */
  void revokeWorkers() throws IOException, InterruptedException {
    for (JsonNode worker : read().required("workers")) {
      server.send("DELETE", "/v1/leases/" + worker.required("lease").asText(), "");
    }
  }

  List<ShardHold> holds() {
    return clients.stream().flatMap(c -> ShardHold.of(c.driver.events(c.id)).stream()).toList();
  }

  private JsonNode read() throws IOException, InterruptedException {
    return server.get("/v1/shards/" + group);
  }

  private boolean matchesTasks(JsonNode state) {
    List<String> granted =
        state
            .path("shards")
            .valueStream()
            .map(shard -> shard.path("shard") + ":" + shard.path("token"))
            .sorted()
            .toList();
    List<String> running =
        holds().stream()
            .filter(ShardHold::isRunning)
            .map(hold -> hold.shard() + ":" + hold.token())
            .sorted()
            .toList();
    return state.path("balanced").asBoolean() && granted.equals(running);
  }

  private static long count(List<JsonNode> events, String type) {
    return events.stream().filter(e -> e.path("event").asText().equals("shard_" + type)).count();
  }
}

package io.lockstep.conformance;

import static java.util.stream.Collectors.toSet;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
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
    await(state -> state.path("balanced").asBoolean() && matchesTasks(state, Set.of()));
  }

  /** Waits for such a task on each shard, except on those that no worker can run. */
  void awaitWork(JsonNode step) throws IOException, InterruptedException {
    Set<Integer> except = step.path("except").valueStream().map(JsonNode::asInt).collect(toSet());
    await(state -> state.has("shards") && matchesTasks(state, except));
  }

  private void await(Predicate<JsonNode> condition) throws IOException, InterruptedException {
    try {
      Await.until("one task for each shard", () -> condition.test(read()));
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

  private boolean matchesTasks(JsonNode state, Set<Integer> except) {
    List<String> granted =
        state
            .path("shards")
            .valueStream()
            .filter(shard -> !except.contains(shard.path("shard").asInt()))
            .map(shard -> shard.path("shard") + ":" + shard.path("token"))
            .sorted()
            .toList();
    List<String> running =
        holds().stream()
            .filter(hold -> hold.isWorking() && !except.contains(hold.shard()))
            .map(hold -> hold.shard() + ":" + hold.token())
            .sorted()
            .toList();
    return granted.equals(running);
  }

  private static long count(List<JsonNode> events, String type) {
    return events.stream().filter(e -> e.path("event").asText().equals("shard_" + type)).count();
  }
}

package io.lockstep.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;

/** A request of the runner itself, which changes or reads the cluster without the client. */
record HttpStep(Cluster cluster, JsonNode step) {
  private static final ObjectMapper JSON = new ObjectMapper();

  void run() throws IOException, InterruptedException {
    int node = cluster.leader();
    for (int i = step.path("times").asInt(1); i > 1; i--) {
      send(node);
    }
    AtomicReference<JsonNode> answer = new AtomicReference<>(send(node));
    if (step.has("until")) {
      try {
        Await.until(
            "the answer",
            () -> Expectation.matches(step.get("until"), answer.getAndSet(send(node))));
      } catch (IOException e) {
        throw new IOException(e.getMessage() + "; got " + answer, e);
      }
    } else {
      Expectation.check(step, answer.get());
    }
  }

  /** Repeats a request that a busy node has refused without applying it. */
  private JsonNode send(int node) throws IOException, InterruptedException {
    List<JsonNode> answers = new ArrayList<>();
    Await.until(
        "a node that is not overloaded",
        () -> {
          JsonNode answer = sendOnce(node);
          answers.add(answer);
          return !answer.path("error").asText().equals("overloaded")
              || !answer.path("outcome").asText().equals("not_applied");
        });
    return answers.getLast();
  }

  /** Returns the body of the answer. The code of a problem is its {@code error}. */
  private JsonNode sendOnce(int node) throws IOException, InterruptedException {
    String[] request = step.required("request").asText().split(" ", 2);
    JsonNode given = step.path("body");
    String body = given.isObject() ? given.toString() : given.asText();
    String[] headers =
        step.path("keyed").asBoolean()
            ? new String[] {"Idempotency-Key", UUID.randomUUID().toString()}
            : new String[0];
    HttpResponse<String> response =
        cluster.send(
            node, request[0], request[1], body.repeat(step.path("body_times").asInt(1)), headers);
    ObjectNode answer = JSON.readValue(response.body(), ObjectNode.class);
    return response.statusCode() < 400 ? answer : answer.put("error", answer.path("code").asText());
  }
}

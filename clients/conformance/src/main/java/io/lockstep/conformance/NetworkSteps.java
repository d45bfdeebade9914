package io.lockstep.conformance;

import static io.lockstep.conformance.Expectation.require;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** The steps that disturb or inspect the requests of one client. */
record NetworkSteps(FaultProxy proxy, JsonNode step) {
  /** Returns false if the step is of another type. */
  boolean perform() throws IOException, InterruptedException {
    switch (step.required("do").asText()) {
      case "fault" -> addFault();
      case "silence" -> silence();
      case "listen" -> listen();
      case "disconnect" -> proxy.disconnect();
      case "forget_connections" -> proxy.forgetConnections();
      case "heal" -> proxy.heal();
      case "await_requests" -> awaitRequests();
      case "check_requests" -> checkRequests();
      case "limit_requests" -> limitRequests();
      default -> {
        return false;
      }
    }
    return true;
  }

  private void addFault() {
    String action = step.required("action").asText().toUpperCase(Locale.ROOT);
    proxy.add(new Fault(Fault.Action.valueOf(action), pattern(), step));
  }

  private void listen() {
    String mode = step.required("mode").asText().toUpperCase(Locale.ROOT);
    for (int node = 0; node < proxy.endpoints().size(); node++) {
      if (step.path("node").asInt(node) == node) {
        proxy.listen(node, Listener.Mode.valueOf(mode));
      }
    }
  }

  private void silence() {
    if (step.has("node")) {
      proxy.silence(step.get("node").asInt());
    } else if (step.has("match")) {
      proxy.silence(requests().getLast().node);
    } else {
      proxy.silence();
    }
  }

  private void awaitRequests() throws IOException, InterruptedException {
    boolean answered = step.path("answered").asBoolean();
    int count = step.path("count").asInt(1);
    Await.until(
        "the requests",
        () -> requests().stream().filter(r -> !answered || r.status() != 0).count() >= count);
  }

  private void checkRequests() {
    List<ProxiedRequest> requests = requests();
    require(step.has("count") || !requests.isEmpty(), "no request matches");
    int count = requests.size();
    require(step.path("count").asInt(count) == count, count + " requests match");
    require(count <= step.path("at_most").asInt(count), count + " requests match");
    long used = requests.stream().map(request -> request.connection).distinct().count();
    require(step.path("connections").asLong(used) == used, "they used " + used + " connections");
    for (ProxiedRequest request : requests) {
      for (var header : step.path("headers").properties()) {
        require(
            request.hasHeader(header.getKey()) == header.getValue().asBoolean(),
            "the header " + header.getKey() + " is wrong in " + request);
      }
    }
    long moves =
        IntStream.range(1, requests.size())
            .filter(i -> requests.get(i).node != requests.get(i - 1).node)
            .count();
    require(step.path("moves").asLong(moves) == moves, "the endpoint changed " + moves + " times");
  }

  private void limitRequests() throws InterruptedException {
    int before = requests().size();
    Thread.sleep(step.required("ms").asLong());
    int count = requests().size() - before;
    require(count <= step.required("at_most").asInt(), count + " requests arrived");
  }

  private List<ProxiedRequest> requests() {
    return proxy.requests(pattern()).stream()
        .filter(request -> step.path("node").asInt(request.node) == request.node)
        .toList();
  }

  private Pattern pattern() {
    return Pattern.compile(step.required("match").asText());
  }
}

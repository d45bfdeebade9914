package io.lockstep.conformance;

import static io.lockstep.conformance.Expectation.require;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** One client object in a driver, with its own proxy and the events that it has reported. */
final class DrivenClient {
  private static final Pattern ALL = Pattern.compile("");

  /** The runner, the driver and the client each read a clock that advances in steps. */
  static final long TOLERANCE_MS = 5 * BootClock.RESOLUTION_MS;

  private static final int IDLE_CONNECTIONS = 16;

  final DriverProcess driver;
  final FaultProxy proxy;
  final String id;
  private final Map<String, JsonNode> acquisitions = new ConcurrentHashMap<>();
  private final Map<String, Integer> eventsTaken = new HashMap<>();

  DrivenClient(String id, DriverProcess driver, FaultProxy proxy) {
    this.id = id;
    this.driver = driver;
    this.proxy = proxy;
  }

  CompletableFuture<JsonNode> send(ObjectNode command) {
    if (command.has("ttl_ms") && !command.required("do").asText().equals("shards")) {
      acquisitions.put(command.required("handle").asText(), command);
    }
    return driver.send(command.put("client", id));
  }

  static ObjectNode command(String action) {
    return JsonNodeFactory.instance.objectNode().put("do", action);
  }

  /** Lets many writes overlap, so that the client keeps many idle connections afterwards. */
  void fillPool() throws IOException, InterruptedException {
    Pattern writes = Pattern.compile("^PUT /v1/kv/pool");
    proxy.add(new Fault(Fault.Action.DELAY_REQUEST, writes, command("fault")));
    CompletableFuture<JsonNode> result =
        send(command("put_many").put("key", "pool").put("count", IDLE_CONNECTIONS));
    Await.until(
        "the writes", () -> result.isDone() || proxy.requests(writes).size() >= IDLE_CONNECTIONS);
    proxy.heal();
    // With a short timeout the writes can fail on a busy machine. The pool is then smaller.
    DriverProcess.await(result);
  }

  /** Returns the event of a handle that follows the one returned last. */
  JsonNode nextEvent(String handle) throws IOException, InterruptedException {
    int count = eventsTaken.merge(handle, 1, Integer::sum);
    Await.until("an event", () -> events(handle).size() >= count);
    return events(handle).get(count - 1);
  }

  /** Skips events up to one of this type. No event follows the loss of a grant. */
  void awaitEvent(String handle, String type) throws IOException, InterruptedException {
    while (true) {
      String next = nextEvent(handle).path("event").asText();
      if (next.equals(type)) {
        return;
      }
      require(!next.equals("lost"), "the grant was lost");
    }
  }

  /** Waits for the success of a renewal that the client sends from now on. */
  void awaitRenewal(String handle) throws IOException, InterruptedException {
    long wanted = BootClock.millis() + ttl(handle);
    while (Hold.deadline(events(handle)) <= wanted) {
      awaitEvent(handle, "renewed");
    }
  }

  /** Waits until the last deadline that the client has reported is over. */
  void awaitDeadline(String handle) throws IOException, InterruptedException {
    Await.until(
        "the deadline", () -> BootClock.millis() > Hold.deadline(events(handle)) + TOLERANCE_MS);
  }

  List<Hold> holds() {
    List<Hold> holds = new ArrayList<>();
    acquisitions.forEach((handle, command) -> {
      if (!events(handle).isEmpty()) {
        holds.add(Hold.of(id + "/" + handle, command.path("name").asText(), events(handle)));
      }
    });
    return holds;
  }

  /** A lease starts before its node answers, so no deadline is over a TTL after the last answer. */
  void checkDeadlines() {
    for (String handle : acquisitions.keySet()) {
      for (JsonNode event : events(handle)) {
        proxy.requests(ALL).stream()
            .filter(request -> request.status() / 100 == 2)
            .mapToLong(ProxiedRequest::answeredMs)
            .filter(answered -> answered <= event.required("at_ms").asLong())
            .max()
            .ifPresent(answered -> {
              long excess = event.path("deadline_ms").asLong() - answered - ttl(handle);
              require(excess <= TOLERANCE_MS, event + " outlasts its lease by " + excess + " ms");
            });
      }
    }
  }

  /** The last requests and events, for the report of a failure. */
  String history() {
    return history(12);
  }

  String history(int count) {
    List<ProxiedRequest> requests = proxy.requests(ALL);
    return "\n  client " + id + lastLines(requests, count) + lastLines(driver.events(id), count);
  }

  private static String lastLines(List<?> items, int count) {
    StringBuilder lines = new StringBuilder();
    items.stream()
        .skip(Math.max(0, items.size() - count))
        .forEach(item -> lines.append("\n    %.200s".formatted(item)));
    return lines.toString();
  }

  private long ttl(String handle) {
    JsonNode command = acquisitions.get(handle);
    if (command == null) {
      throw new IllegalArgumentException("no step acquires the handle " + handle);
    }
    return command.path("ttl_ms").asLong();
  }

  List<JsonNode> events(String handle) {
    return driver.events(id).stream()
        .filter(e -> e.path("handle").asText().equals(handle))
        .toList();
  }
}

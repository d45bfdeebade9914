package io.lockstep.conformance;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

/** Runs one task of a random program, and compares each of its blocks with the server's state. */
final class TaskRun {
  /** Tasks that get signals share the main thread, so a task may wait for several others. */
  private static final long BOUND_MS = 2 * Await.BOUND.toMillis();

  final String label;
  final ObjectNode command;
  final ProgramClient client;
  private final ServerRecord server;
  private final Violations violations;

  /** The {@code entered} events, and then the result. */
  private final BlockingQueue<JsonNode> messages = new LinkedBlockingQueue<>();

  private volatile long startedMs;
  private volatile long stoppedMs;
  private volatile boolean revoked;
  private volatile JsonNode result = MissingNode.getInstance();

  TaskRun(
      String label,
      ObjectNode command,
      ProgramClient client,
      ServerRecord server,
      Violations violations) {
    this.label = label;
    this.command = command;
    this.client = client;
    this.server = server;
    this.violations = violations;
  }

  void run() throws IOException, InterruptedException {
    Thread.sleep(command.required("start_ms").asLong());
    startedMs = BootClock.millis();
    JsonNode stop = command.path("stop");
    CompletableFuture<Boolean> trigger = client.moment(stop);
    CompletableFuture<JsonNode> running = client.driven.send(command.deepCopy());
    CompletableFuture<Boolean> ended = running.thenApply(messages::add);
    Concurrently.run(List.of(() -> follow(ended), () -> stop(stop, trigger)));
  }

  /** Takes any event of the client. */
  void receive(JsonNode event) {
    if (event.path("event").asText().equals("entered")
        && event.path("handle").asText().equals(text("handle"))) {
      messages.add(event);
    }
  }

  /** The result of the driver, or a missing node if the task has not ended. */
  JsonNode result() {
    return result;
  }

  /** Whether the runner has ended the lease of the task. */
  boolean wasRevoked() {
    return revoked;
  }

  long startedMs() {
    return startedMs;
  }

  String text(String field) {
    return command.path(field).asText();
  }

  List<JsonNode> events() {
    return client.driven.events(text("handle"));
  }

  List<JsonNode> events(String type) {
    return events().stream().filter(e -> e.path("event").asText().equals(type)).toList();
  }

  /** The lease of the grant, or an empty text. */
  String lease() {
    return events("held").stream().map(e -> e.required("lease").asText()).findAny().orElse("");
  }

  @Override
  public String toString() {
    String stop = stoppedMs == 0 ? "" : ", stopped at " + stoppedMs;
    return "task " + label + " (started at " + startedMs + stop + ") -> " + result;
  }

  private void follow(CompletableFuture<Boolean> ended) throws IOException, InterruptedException {
    for (JsonNode next; (next = messages.poll(BOUND_MS, MILLISECONDS)) != null; ) {
      if (!next.has("event")) {
        result = next;
        checkRelease();
        return;
      }
      accompany(next, ended);
    }
  }

  /** The block runs until the runner lets it leave, or until an interrupt. */
  private void accompany(JsonNode entered, CompletableFuture<Boolean> ended)
      throws IOException, InterruptedException {
    if (entered.path("before").asText().matches("lost|released")) {
      violations.add(Violations.UNGUARDED, "task " + label + " reported " + entered);
    }
    int block = entered.required("block").asInt();
    checkHolder(block);
    if (command.path("revoke").asBoolean() && entered.path("stops").asBoolean()) {
      revoke(ended);
      return;
    }
    long workMs = block == 1 ? command.required("work_ms").asLong() : 0;
    ended.copy().completeOnTimeout(true, workMs, MILLISECONDS).join();
    checkHolder(block);
    ask("leave");
  }

  /** Only the client can end the block now. */
  private void revoke(CompletableFuture<Boolean> ended) throws IOException, InterruptedException {
    revoked = true;
    server.send("DELETE", "/v1/leases/" + lease(), "");
    if (!ended.copy().completeOnTimeout(false, Await.BOUND.toMillis(), MILLISECONDS).join()) {
      violations.add(Violations.UNSTOPPED, toString());
      ask("leave");
    }
  }

  /**
   * Asks the server first and the client second. A grant never returns, so the client must know by
   * then of an end that the server has shown, however long the machine pauses in between.
   */
  private void checkHolder(int block) throws IOException, InterruptedException {
    // A lock for a fixed time shows the program only its token.
    String field = lease().isEmpty() ? "token" : "lease";
    String own = events("held").getFirst().required(field).asText();
    List<String> holders = server.holders(text("kind"), text("name"), field);
    JsonNode view = ask("inspect");
    boolean relies =
        view.path("block").asInt() == block && !view.path("state").asText().equals("lost");
    if (relies && !holders.contains(own)) {
      violations.add(
          Violations.UNGUARDED,
          "task %s with the %s %s reported %s, but the server's holders were %s"
              .formatted(label, field, own, view, holders));
    }
  }

  private void checkRelease() throws IOException, InterruptedException {
    if (!result.has("error")
        && !result.path("quiet_release").asBoolean()
        && !lease().isEmpty()
        && server.holders(text("kind"), text("name")).contains(lease())) {
      violations.add(Violations.WRONG_OUTCOME, "the server still had the grant after " + this);
    }
  }

  private void stop(JsonNode stop, CompletableFuture<Boolean> trigger) {
    if (stop.isMissingNode()) {
      return;
    }
    trigger.join();
    String action = stop.required("do").asText();
    if (action.equals("close")) {
      client.markClosed();
    }
    stoppedMs = BootClock.millis();
    JsonNode answer = ask(action);
    if (answer.has("error")) {
      violations.add(Violations.WRONG_OUTCOME, action + " of task " + label + " gave " + answer);
    }
  }

  private JsonNode ask(String action) {
    ObjectNode question = DrivenClient.command(action).put("handle", text("handle"));
    return DriverProcess.await(client.driven.send(question));
  }
}

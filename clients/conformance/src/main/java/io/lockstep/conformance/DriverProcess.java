package io.lockstep.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** The process of the client under test. It serves any number of client objects. */
final class DriverProcess implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Process process;
  private final PrintStream commands;
  private final AtomicInteger ids = new AtomicInteger();
  private final Map<Integer, CompletableFuture<JsonNode>> results = new ConcurrentHashMap<>();
  private final Map<String, List<JsonNode>> events = new ConcurrentHashMap<>();
  private final Map<String, Consumer<JsonNode>> observers = new ConcurrentHashMap<>();
  private final CompletableFuture<JsonNode> ended = new CompletableFuture<>();

  private DriverProcess(Process process) {
    this.process = process;
    this.commands = new PrintStream(process.getOutputStream(), true, UTF_8);
  }

  static DriverProcess start(List<String> command) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().keySet().removeIf(name -> name.startsWith("LOCKSTEP_"));
    DriverProcess driver =
        new DriverProcess(builder.redirectError(ProcessBuilder.Redirect.INHERIT).start());
    Thread.ofPlatform().daemon().name("driver-output").start(driver::read);
    return driver;
  }

  /** Gives the command an {@code id} and sends it. */
  CompletableFuture<JsonNode> send(ObjectNode command) {
    int id = ids.incrementAndGet();
    CompletableFuture<JsonNode> result = new CompletableFuture<>();
    results.put(id, result);
    commands.println(command.put("id", id));
    return result.applyToEither(ended, message -> message);
  }

  /** Returns the result of a command, or an error if it takes too long. */
  static JsonNode await(CompletableFuture<JsonNode> result) {
    JsonNode none = JSON.createObjectNode().put("error", "no result in time");
    return result.completeOnTimeout(none, Await.BOUND.toSeconds(), TimeUnit.SECONDS).join();
  }

  /** Returns the features of the driver. */
  JsonNode ping() {
    return await(send(JSON.createObjectNode().put("do", "ping")));
  }

  /** The events of a client. The list grows as they arrive. */
  List<JsonNode> events(String client) {
    return events.computeIfAbsent(client, _ -> new CopyOnWriteArrayList<>());
  }

  /** Passes each further event of a client to the observer, which must not block. */
  void observe(String client, Consumer<JsonNode> observer) {
    observers.put(client, observer);
  }

  /** Frees the memory of a closed client's events. */
  void forget(String client) {
    observers.remove(client);
    events.remove(client);
  }

  void signal(String name) throws IOException, InterruptedException {
    String kill = "kill -" + name + " " + process.pid();
    if (new ProcessBuilder("sh", "-c", kill).start().waitFor() != 0) {
      throw new IOException(kill + " failed");
    }
  }

  @Override
  public void close() {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly().onExit().join();
  }

  private void read() {
    String reason = "the driver has ended";
    try (BufferedReader lines = process.inputReader(UTF_8)) {
      for (String line; (line = lines.readLine()) != null; ) {
        JsonNode message = JSON.readTree(line);
        CompletableFuture<JsonNode> result = results.remove(message.path("id").asInt());
        if (result == null) {
          String client = message.path("client").asText();
          events(client).add(message);
          observers.getOrDefault(client, _ -> {}).accept(message);
        } else {
          result.complete(message);
        }
      }
    } catch (IOException e) {
      reason = "cannot read the driver's output: " + e.getMessage();
    }
    ended.complete(JSON.createObjectNode().put("error", reason));
  }
}

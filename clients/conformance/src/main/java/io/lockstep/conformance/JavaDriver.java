package io.lockstep.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lockstep.client.LockstepException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The driver of the Java client. The README describes the protocol. The suite also compiles the
 * driver's classes for Java 17.
 */
public final class JavaDriver {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final PrintStream out = new PrintStream(System.out, true, UTF_8);
  private final Map<String, JavaDriverClient> clients = new ConcurrentHashMap<>();

  private final CompletableFuture<Boolean> inputEnded = new CompletableFuture<>();
  private final AtomicBoolean exiting = new AtomicBoolean();
  private final JavaDriverWays ways;

  /** The error that a program's listener throws on purpose. */
  static final class ListenerFailure extends Error {
    private static final long serialVersionUID = 1;
  }

  private JavaDriver(JavaDriverWays ways) {
    this.ways = ways;
  }

  /** Serves commands until the end of the input. */
  public static void serve(JavaDriverWays ways) throws IOException {
    Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
      if (!(failure instanceof ListenerFailure)) {
        failure.printStackTrace(System.err);
      }
    });
    JavaDriver driver = new JavaDriver(ways);
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line; (line = in.readLine()) != null; ) {
      JsonNode command = JSON.readTree(line);
      start(() -> driver.serve(command));
    }
    driver.inputEnded.complete(true);
  }

  /** All further commands run while the JVM waits for a shutdown hook. */
  private void beginExit() {
    if (!exiting.getAndSet(true)) {
      Runtime.getRuntime().addShutdownHook(new Thread(inputEnded::join));
      start(() -> System.exit(0));
    }
  }

  static Thread start(Runnable action) {
    Thread thread = new Thread(action);
    thread.setDaemon(true);
    thread.start();
    return thread;
  }

  /** Adds the fields of a failed call to its result. */
  static void describe(LockstepException failure, ObjectNode result) {
    result.put("error", failure.code().equals("interrupted") ? "cancelled" : failure.code());
    result.put("outcome", failure.outcome().name().toLowerCase(Locale.ROOT));
    result.put("detail", failure.getMessage());
  }

  private void serve(JsonNode command) {
    ObjectNode result = JSON.createObjectNode().set("id", command.get("id"));
    String client = command.path("client").asText();
    try {
      switch (command.required("do").asText()) {
        case "ping" ->
            result.put("signals", false).put("shards", true).put("move", true).put("ways", true);
        case "unused_ways" -> ways.compare(command.required("tasks"), result);
        case "exit" -> beginExit();
        case "connect" ->
            clients.put(
                client,
                new JavaDriverClient(command, ways, e -> out.println(e.put("client", client))));
        default ->
            Objects.requireNonNull(clients.get(client), "not connected").perform(command, result);
      }
    } catch (InterruptedException e) {
      result.put("error", "cancelled");
    } catch (LockstepException e) {
      describe(e, result);
    } catch (RuntimeException e) {
      result.put("error", e.toString());
    }
    out.println(result);
  }
}

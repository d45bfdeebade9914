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
import java.util.concurrent.ConcurrentHashMap;

/** The driver of the Java client. The README describes the protocol. */
public final class JavaDriver {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final PrintStream out = new PrintStream(System.out, true, UTF_8);
  private final Map<String, JavaDriverClient> clients = new ConcurrentHashMap<>();

  private JavaDriver() {}

  /** Serves commands until the end of the input. */
  public static void main(String[] arguments) throws IOException {
    JavaDriver driver = new JavaDriver();
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line; (line = in.readLine()) != null; ) {
      JsonNode command = JSON.readTree(line);
      Thread.ofPlatform().daemon().start(() -> driver.serve(command));
    }
  }

  private void serve(JsonNode command) {
    ObjectNode result = JSON.createObjectNode().set("id", command.get("id"));
    String client = command.required("client").asText();
    try {
      if (command.required("do").asText().equals("connect")) {
        clients.put(
            client, new JavaDriverClient(command, e -> out.println(e.put("client", client))));
      } else {
        Objects.requireNonNull(clients.get(client), "not connected").perform(command, result);
      }
    } catch (InterruptedException e) {
      result.put("error", "cancelled");
    } catch (LockstepException e) {
      result.put("error", e.code().equals("interrupted") ? "cancelled" : e.code());
      result.put("outcome", e.outcome().name().toLowerCase(Locale.ROOT));
      result.put("detail", e.getMessage());
    } catch (RuntimeException e) {
      result.put("error", e.toString());
    }
    out.println(result);
  }
}

package io.lockstep.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.lockstep.cli.common.Invocation;
import io.lockstep.client.Json;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;

/** An HTTP server that gives prepared responses in order. Their JSON may have single quotes. */
public final class CannedNode implements AutoCloseable {
  public final Queue<String> replies = new ConcurrentLinkedQueue<>();

  /** The response after the prepared ones. */
  public volatile String defaultReply = problem(503, "no-leader");

  /** The targets of the requests. */
  public final List<String> requests = new CopyOnWriteArrayList<>();

  public final List<String> bodies = new CopyOnWriteArrayList<>();
  private final HttpServer server;

  /** The width of the terminal that gets the output; 0 for a pipe. */
  public int columns;

  /** The standard input of each command. */
  public byte[] input = {};

  /** The output of the last command, with all its spaces. */
  public String output = "";

  public CannedNode() {
    try {
      server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    server.createContext("/", this::respond);
    server.start();
  }

  public static String list(String... items) {
    return "{'items':[" + String.join(",", items) + "]}";
  }

  public static String problem(int status, String code) {
    return "{'status':%s,'code':'%s','outcome':'not_applied'}".formatted(status, code);
  }

  public static Json parse(String text) {
    return Json.parse(text.replace('\'', '"'));
  }

  public String endpoint() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  /** Runs a command that must use all responses. Returns its output and then its messages. */
  public String run(int status, String arguments, String... responses) {
    replies.addAll(List.of(responses));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Map<String, String> environment =
        columns == 0
            ? Map.of("LOCKSTEP_ENDPOINTS", endpoint())
            : Map.of("LOCKSTEP_ENDPOINTS", endpoint(), "COLUMNS", "" + columns, "NO_COLOR", "1");
    InputStream in = new ByteArrayInputStream(input);
    int actual =
        Main.run(
            new Invocation(environment, in, out, err, columns > 0, false), arguments.split(" "));
    output = out.toString(UTF_8);
    String said = (output + err.toString(UTF_8)).replaceAll(" +", " ");
    assertEquals(status, actual, said);
    assertEquals(List.of(), List.copyOf(replies));
    assertFalse(said.contains("\033"), said);
    return said;
  }

  private void respond(HttpExchange exchange) throws IOException {
    requests.add(exchange.getRequestURI().toString());
    bodies.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
    Json reply = parse(replies.isEmpty() ? defaultReply : replies.remove());
    byte[] body = reply.toBytes();
    exchange.getResponseHeaders().add("Lockstep-Node", "n1");
    exchange.sendResponseHeaders((int) reply.number("status", 200), body.length);
    exchange.getResponseBody().write(body);
    exchange.close();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}

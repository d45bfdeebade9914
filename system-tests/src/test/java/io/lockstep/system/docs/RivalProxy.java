package io.lockstep.system.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.Program;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;

/**
 * A proxy in front of a node. Before it forwards a request for a grant, a rival takes that grant,
 * so a test need not know the names in an example. It shortens each wait to a second.
 */
final class RivalProxy implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Pattern TAKES = Pattern.compile(".*:(acquire|campaign|claim|join)");
  private static final Pattern OF_ONE_CONNECTION =
      Pattern.compile("(?i)connection|content-length|expect|host|transfer-encoding|upgrade");

  /** The fields that name a grant, beside the path. */
  private static final List<String> NAMING =
      List.of("names", "limit", "period", "cron", "zone", "due", "count");

  /** A lease of the rival, and the number of its grants. */
  private record Held(String lease, long grants) {}

  private final String node;
  private final HttpServer server;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Map<String, Held> held = new ConcurrentHashMap<>();
  private final AtomicInteger attempts = new AtomicInteger();
  private volatile boolean waited;

  RivalProxy(String node) throws IOException {
    this.node = node;
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::forward);
    server.setExecutor(threads);
    server.start();
  }

  int port() {
    return server.getAddress().getPort();
  }

  /** Whether the node has answered a request that waits for a grant, or for shards. */
  boolean hasAnsweredAWait() {
    return waited;
  }

  /** The number of requests for a grant. */
  int attempts() {
    return attempts.get();
  }

  void assertRivalHasAllItsGrants() {
    assertFalse(held.isEmpty(), "the example asks for a grant");
    held.forEach((path, was) -> assertEquals(was.grants(), grantsOf(was.lease()), path));
  }

  private void forward(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getRawPath();
    byte[] body = exchange.getRequestBody().readAllBytes();
    boolean waits = false;
    if (TAKES.matcher(path).matches() && JSON.readTree(body) instanceof ObjectNode request) {
      attempts.incrementAndGet();
      held.computeIfAbsent(path, _ -> takeAsRival(path, request));
      if (!request.path("wait").asText("0s").matches("0m?s")) {
        body = JSON.writeValueAsBytes(request.put("wait", "1s"));
        waits = true;
      }
      waits |= request.has("keep") || path.endsWith(":join");
    }
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(node + exchange.getRequestURI()))
            .method(exchange.getRequestMethod(), HttpRequest.BodyPublishers.ofByteArray(body));
    exchange
        .getRequestHeaders()
        .forEach((name, values) -> {
          if (!OF_ONE_CONNECTION.matcher(name).matches()) {
            values.forEach(value -> request.header(name, value));
          }
        });
    try (exchange) {
      relay(client.send(request.build(), HttpResponse.BodyHandlers.ofInputStream()), exchange);
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
    if (waits) {
      waited = true;
    }
  }

  /** Passes each piece on at once, because the response may be a stream of events. */
  private static void relay(HttpResponse<InputStream> response, HttpExchange exchange)
      throws IOException {
    exchange.getResponseHeaders().putAll(response.headers().map());
    exchange.getResponseHeaders().keySet().removeIf(OF_ONE_CONNECTION.asMatchPredicate());
    exchange.sendResponseHeaders(response.statusCode(), 0);
    try (InputStream in = response.body()) {
      byte[] piece = new byte[8192];
      for (int length = in.read(piece); length >= 0; length = in.read(piece)) {
        exchange.getResponseBody().write(piece, 0, length);
        exchange.getResponseBody().flush();
      }
    }
  }

  private Held takeAsRival(String path, ObjectNode request) {
    ObjectNode own = request.deepCopy().retain(NAMING).put("ttl", "1h");
    JsonNode limit = own.get("limit");
    if (limit != null) {
      own.set("permits", limit);
    }
    if (path.endsWith(":join")) {
      own.put("worker", "rival");
    }
    String lease = post(path, own.toString()).text("lease");
    return new Held(lease, grantsOf(lease));
  }

  private long grantsOf(String lease) {
    return post("/v1/leases/" + lease + ":renew", "").number("grants_held");
  }

  private Http.Answer post(String path, String body) {
    Http.Answer answer = Http.send("POST", URI.create(node + path), body, Program.BOUND);
    assertEquals(200, answer.status(), "the rival's " + path + ": " + answer.body());
    return answer;
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
    client.shutdownNow();
  }
}

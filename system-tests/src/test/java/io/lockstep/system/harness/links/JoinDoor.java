package io.lockstep.system.harness.links;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * The URL for {@code --join} in tests with proxies. It forwards requests to the nodes in turn, and
 * replaces the addresses in responses by those of the proxies.
 */
public final class JoinDoor implements AutoCloseable {
  private static final Duration ANSWER = Duration.ofSeconds(10);
  private static final JsonMapper MAPPER = JsonMapper.builder().build();

  private final HttpServer server;
  private final Supplier<List<TestNodeProcess>> nodes;
  private final SortedMap<String, Integer> ways;
  private final AtomicInteger turn = new AtomicInteger();
  private volatile Runnable whenTakenIn = () -> {};

  private JoinDoor(Supplier<List<TestNodeProcess>> nodes, SortedMap<String, Integer> ways)
      throws IOException {
    this.nodes = nodes;
    this.ways = ways;
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    server.createContext("/", this::pass);
    server.start();
  }

  /**
   * Starts the server.
   *
   * @param ways the port to put into responses for each node, including the joining one
   */
  public static JoinDoor open(
      Supplier<List<TestNodeProcess>> nodes, SortedMap<String, Integer> ways) throws IOException {
    return new JoinDoor(nodes, ways);
  }

  /**
   * Runs {@code task} after the cluster has added a node, and before the node gets the response.
   */
  public void whenTakenIn(Runnable task) {
    whenTakenIn = task;
  }

  public String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  private void pass(HttpExchange exchange) throws IOException {
    try (exchange) {
      String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
      List<TestNodeProcess> there = nodes.get().stream().filter(TestNodeProcess::alive).toList();
      Http.Answer answer =
          there.isEmpty()
              ? new Http.Answer(0, "nobody is there", null, null)
              : Http.send(
                  exchange.getRequestMethod(),
                  there
                      .get(turn.getAndIncrement() % there.size())
                      .uri(exchange.getRequestURI().toString()),
                  renamed(body),
                  ANSWER,
                  "User-Agent",
                  exchange.getRequestHeaders().getFirst("User-Agent"));
      if (answer.status() == 201) {
        whenTakenIn.run();
      }
      byte[] told = renamed(answer.body()).getBytes(StandardCharsets.UTF_8);
      exchange.sendResponseHeaders(answer.status() == 0 ? 502 : answer.status(), told.length);
      exchange.getResponseBody().write(told);
    }
  }

  /** Replaces the addresses. Text that is not JSON stays the same. */
  private String renamed(String text) {
    try {
      JsonNode tree = MAPPER.readTree(text);
      rename(tree);
      tree.path("members").forEach(this::rename);
      return text.isEmpty() ? text : tree.toString();
    } catch (IOException foreign) {
      return text;
    }
  }

  private void rename(JsonNode member) {
    Integer port = ways.get(member.path("id").asText());
    if (member instanceof ObjectNode named && named.has("peer") && port != null) {
      named.put("peer", "127.0.0.1:" + port);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}

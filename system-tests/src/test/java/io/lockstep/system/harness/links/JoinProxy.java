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
public final class JoinProxy implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final JsonMapper MAPPER = JsonMapper.builder().build();

  private final HttpServer server;
  private final Supplier<List<TestNodeProcess>> nodes;
  private final SortedMap<String, Integer> peerPorts;
  private final AtomicInteger turn = new AtomicInteger();
  private volatile Runnable afterNodeAdded = () -> {};

  private JoinProxy(Supplier<List<TestNodeProcess>> nodes, SortedMap<String, Integer> peerPorts)
      throws IOException {
    this.nodes = nodes;
    this.peerPorts = peerPorts;
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    server.createContext("/", this::forward);
    server.start();
  }

  /**
   * Starts the server.
   *
   * @param peerPorts the port to put into responses for each node, including the joining one
   */
  public static JoinProxy open(
      Supplier<List<TestNodeProcess>> nodes, SortedMap<String, Integer> peerPorts)
      throws IOException {
    return new JoinProxy(nodes, peerPorts);
  }

  /**
   * Runs {@code task} after the cluster has added a node, and before the node gets the response.
   */
  public void afterNodeAdded(Runnable task) {
    afterNodeAdded = task;
  }

  public String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  private void forward(HttpExchange exchange) throws IOException {
    try (exchange) {
      String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
      List<TestNodeProcess> alive = nodes.get().stream().filter(TestNodeProcess::alive).toList();
      Http.Answer answer =
          alive.isEmpty()
              ? new Http.Answer(0, "no node is running", null, null)
              : Http.send(
                  exchange.getRequestMethod(),
                  alive
                      .get(turn.getAndIncrement() % alive.size())
                      .uri(exchange.getRequestURI().toString()),
                  withProxyAddresses(body),
                  TIMEOUT,
                  "User-Agent",
                  exchange.getRequestHeaders().getFirst("User-Agent"));
      if (answer.status() == 201) {
        afterNodeAdded.run();
      }
      byte[] response = withProxyAddresses(answer.body()).getBytes(StandardCharsets.UTF_8);
      exchange.sendResponseHeaders(answer.status() == 0 ? 502 : answer.status(), response.length);
      exchange.getResponseBody().write(response);
    }
  }

  /** Replaces the addresses. Text that is not JSON stays the same. */
  private String withProxyAddresses(String text) {
    try {
      JsonNode tree = MAPPER.readTree(text);
      replaceAddress(tree);
      tree.path("members").forEach(this::replaceAddress);
      return text.isEmpty() ? text : tree.toString();
    } catch (IOException notJson) {
      return text;
    }
  }

  private void replaceAddress(JsonNode member) {
    Integer port = peerPorts.get(member.path("id").asText());
    if (member instanceof ObjectNode named && named.has("peer") && port != null) {
      named.put("peer", "127.0.0.1:" + port);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}

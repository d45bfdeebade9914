package io.lockstep.system.clients.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.lockstep.client.Json;
import io.lockstep.conformance.Cluster;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import io.lockstep.system.harness.ClientCluster;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code lockstep check} against nodes, and against proxies that change their responses. */
@ExtendWith(LockstepExtension.class)
class CheckIT {
  private final String endpoint;

  CheckIT(LockstepNode node) {
    this.endpoint = node.endpoint();
  }

  @Test
  void proxyThatReturnsOldReadsFailsTheCheck() throws Exception {
    Map<URI, HttpResponse<byte[]>> cache = new ConcurrentHashMap<>();
    try (Proxy proxy =
        new Proxy(
            endpoint,
            (request, response) ->
                request.method().equals("GET") && response.statusCode() == 200
                    ? cache.computeIfAbsent(request.uri(), _ -> response)
                    : response)) {
      CliRun run = CliRun.of(endpoint + "," + proxy.url(), "check", "--duration=3m");
      run.failed(1);
      assertTrue(run.out().contains("is NOT linearizable"), run.out());
      assertTrue(
          run.out().matches("(?s).*" + proxy.url() + " +get +v[^\n]*<- impossible\n.*"), run.out());
    }
    assertNoKeys(endpoint);
  }

  @Test
  void lostResponsesPassTheCheckAndCtrlCRemovesTheKeys(@TempDir Path folder) throws Exception {
    AtomicInteger puts = new AtomicInteger();
    try (Proxy proxy =
            new Proxy(
                endpoint,
                (request, response) ->
                    request.method().equals("PUT") && puts.incrementAndGet() % 5 == 0
                        ? null
                        : response);
        Job check = start(folder, endpoint + "," + proxy.url())) {
      Job.until("the proxy has got puts", () -> puts.get() >= 50 || !check.client().isAlive());
      Json report = interrupt(check, "linearizable");
      assertTrue(report.number("unknown_outcomes") >= 10, report.toString());
      assertTrue(report.get("reads").number("count") > 0, report.toString());
    }
    assertNoKeys(endpoint);
  }

  @Test
  void transactionsWithLostResponsesAreStrictlySerializable(@TempDir Path folder) throws Exception {
    AtomicInteger posts = new AtomicInteger();
    try (Proxy proxy =
            new Proxy(
                endpoint,
                (request, response) ->
                    request.method().equals("POST") && posts.incrementAndGet() % 5 == 0
                        ? null
                        : response);
        Job check = start(folder, endpoint + "," + proxy.url(), "--transactions")) {
      Job.until(
          "the proxy has got transactions", () -> posts.get() >= 200 || !check.client().isAlive());
      Json report = interrupt(check, "strictly-serializable");
      assertTrue(report.number("unknown_outcomes") > 0, report.toString());
    }
    assertNoKeys(endpoint);
  }

  @Test
  void checkEndsAfterItsDurationAndNamesAnEndpointThatNeverAnswered() throws Exception {
    try (Proxy proxy = new Proxy(endpoint, (_, _) -> null)) {
      CliRun run = CliRun.of(endpoint + "," + proxy.url(), "check", "--duration=1s", "-o=json");
      Json report = Json.parse(run.out());
      assertTrue(report.number("duration_ms") >= 1_000, run.out());
      assertNotEquals("not-linearizable", report.text("verdict"), run.out());
      assertTrue(run.err().contains(proxy.url() + " answered no read"), run.err());
    }
    assertNoKeys(endpoint);
  }

  @Test
  void optionsOutOfRangeAreRefused() {
    assertTrue(CliRun.of(endpoint, "check", "--duration=13h").failed(2).contains("1s to 12h"));
    assertTrue(CliRun.of(endpoint, "check", "--rate=0").failed(2).contains("10 to 10000"));
  }

  @InGroup(Group.CLIENT_FAULTS)
  @Test
  void killedLeaderCausesErrorsAndNoViolation(@TempDir Path folder) throws Exception {
    try (Cluster cluster = ClientCluster.start(folder, 3)) {
      String all = cluster.endpoints().stream().map(URI::toString).collect(Collectors.joining(","));
      try (Job check = start(folder, all)) {
        awaitWrites(all);
        int leader = cluster.leader();
        cluster.kill(leader);
        awaitWrites(all);
        Json killed = interrupt(check, "linearizable").list("endpoints").get(leader);
        assertFalse(killed.get("errors").fields().isEmpty(), killed.toString());
      }
      assertNoKeys(all);
    }
  }

  private static void awaitWrites(String endpoints) {
    long before = revision(endpoints);
    Job.until("the check writes", () -> revision(endpoints) > before + 100);
  }

  private static long revision(String endpoints) {
    return CliRun.of(endpoints, "kv", "put", "probe", "", "--timeout=1m", "-o=json")
        .json()
        .number("revision");
  }

  private static Job start(Path folder, String endpoints, String... options) throws Exception {
    String program = Job.HOME.resolve("bin/lockstep-cli").toString();
    return new Job(
        folder,
        Map.of("LOCKSTEP_ENDPOINTS", endpoints, "LOCKSTEP_TIMEOUT", "1m"),
        Stream.concat(Stream.of(program, "check", "--duration=1h", "-o=json"), Stream.of(options))
            .toList());
  }

  /** Sends Ctrl-C to a check that must pass, and returns its report. */
  private static Json interrupt(Job check, String verdict) throws Exception {
    check.signal("INT");
    check.assertStatus(0);
    Json report =
        Json.parse(check.output().lines().filter(line -> line.startsWith("{")).findAny().get());
    assertEquals(verdict, report.text("verdict"));
    return report;
  }

  private static void assertNoKeys(String endpoints) {
    assertEquals("", CliRun.of(endpoints, "kv", "list", "lockstep-check/", "--keys-only").ok());
  }

  /** Forwards requests to a node. If the filter returns null, the client gets no response. */
  private static final class Proxy implements AutoCloseable {
    private final HttpClient http =
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String node;
    private final BiFunction<HttpRequest, HttpResponse<byte[]>, HttpResponse<byte[]>> filter;
    private final HttpServer server;

    Proxy(String node, BiFunction<HttpRequest, HttpResponse<byte[]>, HttpResponse<byte[]>> filter)
        throws IOException {
      this.node = node;
      this.filter = filter;
      server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
      server.setExecutor(Thread::startVirtualThread);
      server.createContext("/", this::forward);
      server.start();
    }

    String url() {
      return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private void forward(HttpExchange exchange) throws IOException {
      try (exchange) {
        byte[] body = exchange.getRequestBody().readAllBytes();
        HttpRequest.Builder builder =
            HttpRequest.newBuilder(URI.create(node + exchange.getRequestURI()))
                .method(exchange.getRequestMethod(), HttpRequest.BodyPublishers.ofByteArray(body));
        for (String name : List.of("If-Match", "If-None-Match")) {
          exchange
              .getRequestHeaders()
              .getOrDefault(name, List.of())
              .forEach(value -> builder.header(name, value));
        }
        HttpRequest request = builder.build();
        HttpResponse<byte[]> response =
            filter.apply(
                request, http.sendAsync(request, HttpResponse.BodyHandlers.ofByteArray()).join());
        if (response != null) {
          response
              .headers()
              .map()
              .forEach((name, values) -> {
                if (name.matches("(?i)lockstep-.*")) {
                  exchange.getResponseHeaders().put(name, values);
                }
              });
          exchange.sendResponseHeaders(response.statusCode(), response.body().length);
          exchange.getResponseBody().write(response.body());
        }
      }
    }

    @Override
    public void close() {
      server.stop(0);
      http.shutdownNow();
    }
  }
}

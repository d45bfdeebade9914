package io.lockstep.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.lockstep.cli.common.Invocation;
import io.lockstep.client.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Runs {@code lockstep status} against servers that answer as nodes of several clusters. */
class StatusOfTwoClustersTest {
  private static final String OLD = "a".repeat(16) + "b".repeat(16);
  private static final String RECOVERED = "c".repeat(16) + "a".repeat(16);
  private static final String OTHER = "d".repeat(32);
  private static final String VIEW =
      """
      {"node":"n1","leader":"n1","term":1,"revision":1,"oldest_revision":1,"warnings":[],
       "level":10,"level_possible":10,
       "state":{"keys":0,"leases":0,"locks_held":0,"used_bytes":0},
       "members":[{"id":"n2","role":"observer","connected":false}]}
      """;

  private final List<HttpServer> servers = new ArrayList<>();
  private final List<String> endpoints = new ArrayList<>();
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private volatile boolean tokenUnknown;

  @AfterEach
  void stop() {
    servers.forEach(server -> server.stop(0));
  }

  private void node(String id, String cluster, int epoch) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          boolean refuses = tokenUnknown && exchange.getRequestURI().getPath().startsWith("/v1/");
          byte[] body = (refuses ? "{\"code\":\"unauthenticated\"}" : VIEW).getBytes(UTF_8);
          exchange.getResponseHeaders().add("Content-Type", "application/json");
          exchange.getResponseHeaders().add("Lockstep-Node", id);
          exchange.getResponseHeaders().add("Lockstep-Cluster", cluster);
          exchange.getResponseHeaders().add("Lockstep-Epoch", Integer.toString(epoch));
          exchange.sendResponseHeaders(refuses ? 401 : 200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
    servers.add(server);
    endpoints.add("http://127.0.0.1:" + server.getAddress().getPort());
  }

  private String status(int expected, String format) {
    Map<String, String> environment = Map.of("LOCKSTEP_ENDPOINTS", String.join(",", endpoints));
    Invocation invocation =
        new Invocation(environment, InputStream.nullInputStream(), out, err, false, false);
    int status = Main.run(invocation, new String[] {"status", "-o", format});
    String said = out.toString(UTF_8) + err.toString(UTF_8);
    assertEquals(expected, status, said);
    return said;
  }

  @Test
  void twoClustersFailAndNameTheSuccessorInsteadOfAMemberToStart() throws IOException {
    node("n1", OLD, 0);
    node("n2", RECOVERED, 2);
    node("n3", OLD, 0);
    String said = status(1, "table");
    assertTrue(said.contains("Cluster " + RECOVERED + " is the successor"), said);
    assertTrue(said.contains("lockstep@n1', 'sudo systemctl disable --now lockstep@n3'"), said);
    assertFalse(said.matches("(?s).*(Start it|No warnings|lockstep@n2|unrelated).*"), said);
  }

  @Test
  void jsonHasTheRoleOfEachEndpoint() throws IOException {
    node("n1", OLD, 4);
    node("n2", RECOVERED, 2);
    status(1, "json");
    Json view = Json.parse(out.toByteArray());
    List<String> roles = view.list("endpoints").stream().map(each -> each.text("role")).toList();
    assertEquals(List.of("replaced", "successor"), roles, "the ids count more than the epochs");
    assertEquals(1, view.list("warnings").size());
  }

  @Test
  void laterEpochIsTheSuccessorAlsoIfTheTokenIsRefused() throws IOException {
    tokenUnknown = true;
    node("n1", OLD, 0);
    node("n2", OTHER, 2);
    String said = status(1, "table");
    assertTrue(said.contains(OTHER + " is the successor") && said.contains("unrelated"), said);
  }

  @Test
  void unrelatedClustersGetNoAdviceToStopANode() throws IOException {
    node("n1", OLD, 0);
    node("n2", OTHER, 0);
    String said = status(1, "table");
    assertTrue(said.contains("None is known to be the successor"), said);
    assertFalse(said.contains("systemctl"), said);
  }

  @Test
  void endpointsThatAreDownOrNoNodesDoNotCount() throws IOException {
    node("n1", OLD, 0);
    node("n2; reboot", OTHER, 2);
    node("n3", RECOVERED, 2);
    servers.remove(2).stop(0);
    assertTrue(status(0, "table").contains("No warnings."));
  }
}

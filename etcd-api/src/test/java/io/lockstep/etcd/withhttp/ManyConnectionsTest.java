package io.lockstep.etcd.withhttp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that clients above the connection limit get status 429, and that monitoring requests are
 * still served.
 */
class ManyConnectionsTest {
  private static final int PER_ADDRESS = 40;

  @Test
  void connectionsPerAddressAreLimited() throws IOException {
    HttpOptions options = HttpOptions.listen("127.0.0.1", 0).withConnections(1_000, PER_ADDRESS);
    try (HttpTestNode node = HttpTestNode.lone(options)) {
      exceedLimit(node, node.client());
    }
  }

  private static void exceedLimit(HttpTestNode node, RawHttpClient http) throws IOException {
    List<RawHttpClient.Connection> connections = new ArrayList<>();
    try {
      for (int i = 0; i < PER_ADDRESS; i++) {
        RawHttpClient.Connection connection = http.connect();
        connections.add(connection);
        connection.send("GET", "/livez", new byte[0]);
        assertEquals(200, connection.answer(false).status());
      }
      for (int i = 0; i < 600; i++) {
        RawHttpClient.Connection excess = http.connect();
        connections.add(excess);
      }
      Response refused = http.get("/v1/cluster");
      assertEquals(429, refused.status());
      assertEquals("too-many-connections", refused.json().get("code").asText());
      assertEquals(PER_ADDRESS, refused.json().get("limit").asInt());
      assertTrue(refused.json().get("retryable").asBoolean());
      assertTrue(Integer.parseInt(refused.header("Retry-After")) >= 1);
      for (String path : List.of("/livez", "/readyz", "/metrics", "/health")) {
        Response served = http.get(path);
        assertEquals(200, served.status(), path);
        assertEquals("close", served.header("Connection"));
      }
      assertEquals(PER_ADDRESS, node.http.stats().connections());
    } finally {
      for (RawHttpClient.Connection connection : connections) {
        connection.close();
      }
    }
    Waiting.until("all connections are closed", () -> node.http.stats().connections() == 0);
    assertEquals(200, http.get("/livez").status());
  }
}

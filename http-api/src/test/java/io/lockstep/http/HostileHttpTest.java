package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.testing.RecordCopy;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that malformed and endless requests are refused or disconnected, and affect no other
 * client.
 */
class HostileHttpTest {
  private static final int BODY_MILLIS = 600;
  private static final int FIRST_REQUEST_MILLIS = 800;
  private static final int IDLE_MILLIS = 1_200;
  private static HttpTestNode node;
  private static RawHttpClient http;

  @BeforeAll
  static void start() {
    HttpOptions.Sizes sizes = HttpOptions.Sizes.DEFAULT;
    node =
        HttpTestNode.lone(
            new HttpOptions(
                "127.0.0.1",
                0,
                1,
                RecordCopy.of(sizes)
                    .with(HttpOptions.Sizes::bodiesBytesMax, 3 << 20)
                    .with(HttpOptions.Sizes::connectionsMax, 1_000)
                    .with(HttpOptions.Sizes::connectionsPerAddressMax, 1_000)
                    .build(),
                new HttpOptions.Times(
                    /* bodyMillisMax= */ BODY_MILLIS,
                    /* firstRequestMillisMax= */ FIRST_REQUEST_MILLIS,
                    /* idleMillisMax= */ IDLE_MILLIS,
                    /* streamStalledMillisMax= */ 60_000,
                    /* progressMillis= */ 5_000,
                    /* slowWriteMillis= */ 1_000),
                List.of()));
    node.clock.stop();
    http = node.client();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static String request(String... lines) {
    return String.join("\r\n", lines);
  }

  static List<String> malformed() {
    return List.of(
        request(
            "PUT /v1/kv/h HTTP/1.1",
            "Host: localhost",
            "Content-Length: 1",
            "Content-Length: 2",
            "",
            "ab"),
        request("PUT /v1/kv/h HTTP/1.1", "Host: localhost", "Content-Length: 1, 2", "", "ab"),
        request("PUT /v1/kv/h HTTP/1.1", "Host: localhost", "Content-Length: +1", "", "a"),
        request("PUT /v1/kv/h HTTP/1.1", "Host: localhost", "Content-Length: -1", "", "a"),
        request(
            "PUT /v1/kv/h HTTP/1.1",
            "Host: localhost",
            "Content-Length: 1",
            "Transfer-Encoding: chunked",
            "",
            "1",
            "a",
            "0",
            "",
            ""),
        request(
            "PUT /v1/kv/h HTTP/1.1",
            "Host: localhost",
            "Transfer-Encoding: gzip",
            "",
            "1",
            "a",
            "0",
            "",
            ""),
        request(
            "PUT /v1/kv/h HTTP/1.1",
            "Host: localhost",
            "Transfer-Encoding: chunked",
            "",
            "zz",
            "a",
            "0",
            "",
            ""),
        "PUT /v1/kv/h HTTP/1.1\nHost: localhost\nContent-Length: 1\n\na",
        request("PUT /v1/kv/h HTTP/1.1", "Host: localhost\nContent-Length: 1", "", "a"),
        request("GET /v1/kv/h HTTP/1.1", "Host: localhost", "X\u0000Y: b", "", ""),
        request("GET /v1/kv/h HTTP/1.1", "Host: localhost", "X: b\u0000c", "", ""),
        request("GET /v1/kv/h HTTP/1.1", "Host : a", "", ""),
        request("GET /v1/kv/h HTTP/1.1", " Host: localhost", "", ""),
        request("GET  /v1/kv/h HTTP/1.1 x", "Host: localhost", "", ""),
        request("GET /v1/kv/h", "Host: localhost", "", ""),
        request("GET /v1/kv/h HTTP/1.1", "", ""),
        request("GET /v1/kv/h HTTP/1.1", "Host: localhost", "Host: b", "", ""),
        request("what is this", "", ""));
  }

  @ParameterizedTest
  @MethodSource("malformed")
  void malformedRequestIsRefusedAndItsConnectionClosed(String bytes) throws Exception {
    long before = node.coordinator.view().revision();
    try (RawHttpClient.Connection connection = http.connect()) {
      connection.write(bytes);
      Response response = connection.answer(false);
      assertEquals(400, response.status(), response.text());
      assertTrue(connection.closedByPeer(), "the connection is closed");
    }
    assertEquals(before, node.coordinator.view().revision(), "nothing was applied");
  }

  @Test
  void endlessBodyIsRefusedAfterATimeout() throws Exception {
    try (RawHttpClient.Connection connection = http.connect()) {
      connection.write(
          "PUT /v1/kv/slow HTTP/1.1\r\nHost: localhost\r\nContent-Length: 10\r\n\r\nabc");
      Response response = node.clock.runDuring(() -> connection.answer(false));
      assertEquals(408, response.status());
      assertEquals("body-timeout", response.json().get("code").asText());
      assertTrue(connection.closedByPeer(), "the connection is closed");
    }
    assertEquals(404, http.get("/v1/kv/slow").status());
  }

  @Test
  void endlessChunkedBodyIsRefusedAtTheSizeLimit() throws Exception {
    try (RawHttpClient.Connection connection = http.connect()) {
      connection.write(
          "PUT /v1/kv/endless HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n");
      String chunk = "4000\r\n" + "x".repeat(0x4000) + "\r\n";
      try {
        for (int i = 0; i < 40; i++) {
          connection.write(chunk);
        }
      } catch (IOException e) {
        // The node may respond and close the connection before all is sent.
      }
      assertEquals(413, connection.answer(false).status());
    }
    assertEquals(404, http.get("/v1/kv/endless").status());
  }

  @Test
  void unfinishedBodiesShareAMemoryLimit() throws Exception {
    List<RawHttpClient.Connection> connections = new ArrayList<>();
    int refused = 0;
    try {
      for (int i = 0; i < 12; i++) {
        RawHttpClient.Connection connection = http.connect();
        connections.add(connection);
        connection.write(
            request("PUT /v1/kv/held HTTP/1.1", "Host: localhost", "Content-Length: 500000", "", "")
                + "x".repeat(400_000));
      }
      Waiting.until("the bodies that exceed the limit are refused", () -> responses(503) >= 4);
      for (RawHttpClient.Connection connection : connections) {
        int status = node.clock.runDuring(() -> connection.answer(false)).status();
        assertTrue(status == 503 || status == 408, "status " + status);
        refused += status == 503 ? 1 : 0;
      }
    } finally {
      for (RawHttpClient.Connection connection : connections) {
        connection.close();
      }
    }
    assertTrue(refused >= 4, refused + " were refused for lack of memory");
    assertEquals(201, http.put("/v1/kv/after", "v".repeat(300_000)).status());
  }

  @Test
  void slowClientWithATooLargeBodyGetsTheRefusal() throws Exception {
    byte[] part = new byte[1 << 20];
    int parts = 15;
    long refusedBefore = responses(413);
    try (RawHttpClient.Connection connection = http.connect()) {
      String head = "PUT /v1/kv/large HTTP/1.1\r\nHost: localhost\r\nContent-Length: ";
      connection.write(head + (parts + 1) * part.length + "\r\n\r\n");
      connection.write(part);
      Waiting.until("the node has answered", () -> responses(413) > refusedBefore);
      long started = System.nanoTime();
      node.clock.advance(2 * IDLE_MILLIS);
      Waiting.until(
          "the node has read the slow body for longer than it lingers",
          () -> {
            connection.write("x");
            return System.nanoTime() - started > TimeUnit.MILLISECONDS.toNanos(1_300);
          });
      for (int i = 1; i < parts; i++) {
        connection.write(part);
      }
      Response refused = connection.answer(false);
      assertEquals(413, refused.status());
      assertEquals("value-too-large", refused.json().get("code").asText());
    }
  }

  @Test
  void tooLargeBodyIsRefusedBeforeItIsSent() throws Exception {
    try (RawHttpClient.Connection connection = http.connect()) {
      connection.write(
          request(
              "PUT /v1/kv/large HTTP/1.1",
              "Host: localhost",
              "Expect: 100-continue",
              "Content-Length: 50000000",
              "",
              ""));
      assertEquals(
          413,
          connection.answer(false).status(),
          "the refusal comes without a status 100 before it");
    }
  }

  @Test
  void validChunkedBodyIsAccepted() throws Exception {
    Response response =
        http.raw(
            request(
                "PUT /v1/kv/chunked HTTP/1.1",
                "Host: localhost",
                "Transfer-Encoding: chunked",
                "",
                "3",
                "abc",
                "2;ext=1",
                "de",
                "0",
                "",
                ""));
    assertEquals(201, response.status());
    assertEquals("abcde", http.get("/v1/kv/chunked?raw").text());
  }

  @Test
  void expectContinueGetsStatus100() throws Exception {
    try (RawHttpClient.Connection connection = http.connect()) {
      connection.write(
          request(
              "PUT /v1/kv/continued HTTP/1.1",
              "Host: localhost",
              "Expect: 100-continue",
              "Content-Length: 2",
              "",
              ""));
      assertEquals(100, connection.head().status());
      connection.write("ok");
      assertEquals(201, connection.answer(false).status());
    }
  }

  @Test
  void clientWithAnEndlessHeadIsDisconnected() throws Exception {
    try (RawHttpClient.Connection connection = http.connect()) {
      connection.write("GET /livez HTTP/1.1\r\nHost: localhost\r\nX-Slow: ");
      assertTrue(node.clock.runDuring(connection::closedByPeer), "the connection is closed");
    }
  }

  @Test
  void clientWithoutHttpIsDisconnected() throws Exception {
    try (RawHttpClient.Connection connection = http.connect()) {
      connection.write("\u0016\u0003\u0001\u0002\u0000\u0001\u0000\u0001\u00fc\u0003\u0003");
      assertTrue(node.clock.runDuring(connection::closedByPeer), "the connection is closed");
    }
  }

  @Test
  void onlyIdleConnectionsAreClosed() throws Exception {
    try (RawHttpClient.Connection connection = http.connect()) {
      for (int i = 0; i < 3; i++) {
        connection.send("GET", "/livez", new byte[0]);
        assertEquals(200, connection.answer(false).status());
      }
      assertTrue(node.clock.runDuring(connection::closedByPeer), "the connection is closed");
    }
  }

  @Test
  void pipelinedRequestsAreAnsweredInOrder() throws Exception {
    try (RawHttpClient.Connection connection = http.connect()) {
      StringBuilder requests = new StringBuilder();
      for (int i = 0; i < 20; i++) {
        requests
            .append("PUT /v1/kv/pipe HTTP/1.1\r\nHost: localhost\r\nContent-Length: 2\r\n\r\n")
            .append(10 + i);
      }
      connection.write(requests.toString());
      for (int i = 1; i <= 20; i++) {
        assertEquals(i, connection.answer(false).json().get("version").asInt());
      }
    }
    assertEquals("29", http.get("/v1/kv/pipe?raw").text());
  }

  @Test
  void connectionServesMoreRequestsAfterARefusedOne() throws Exception {
    try (RawHttpClient.Connection connection = http.connect()) {
      connection.send("GET", "/v1/kv/a%zz", new byte[0]);
      assertEquals(400, connection.answer(false).status());
      connection.send("GET", "/livez", new byte[0]);
      assertEquals(200, connection.answer(false).status());
    }
  }

  private static long responses(int status) {
    return node.responses.stream().filter(("PUT /v1/kv " + status)::equals).count();
  }
}

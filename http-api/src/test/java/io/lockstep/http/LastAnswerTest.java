package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a node processes no request after a response with {@code Connection: close}. */
class LastAnswerTest {
  private static HttpTestNode node;
  private static RawHttpClient http;

  @BeforeAll
  static void start() {
    node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0));
    http = node.client();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  /**
   * After {@code Connection: close}, a client repeats its other requests on a new connection, so
   * the node must not process them here.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "GET /v1/kv/a HTTP/1.1\r\nHost: localhost\r\nHost: b\r\n\r\n",
        "PUT /v1/ids/a HTTP/1.1\r\nHost: localhost\r\nContent-Length: 3\r\n\r\nabc"
      })
  void requestAfterTheLastResponseIsNotProcessed(String refused) throws Exception {
    String key = "/v1/kv/behind" + refused.length();
    try (RawHttpClient.Connection connection = http.connect()) {
      connection.write(
          refused + "PUT " + key + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1\r\n\r\nx");
      RawHttpClient.Response last = connection.answer(false);
      assertTrue(last.status() >= 400, last.text());
      assertEquals("close", last.header("connection"));
      assertTrue(connection.closedByPeer());
    }
    assertEquals(404, http.get(key).status());
  }

  @Test
  void streamToAnHttp10ClientEndsWithItsConnection() throws Exception {
    http.put("/v1/kv/old/a", "1");
    try (RawHttpClient.Connection connection = http.connect()) {
      connection.timeout(5_000);
      connection.write(
          String.join(
              "\r\n",
              "GET /v1/kv/old/?prefix HTTP/1.0",
              "Connection: keep-alive",
              "Accept: application/x-ndjson",
              "",
              ""));
      RawHttpClient.Response head = connection.head();
      assertEquals(200, head.status());
      assertEquals("close", head.header("connection"));
      assertTrue(connection.closedByPeer(), "the connection closes at the end of the stream");
    }
  }
}

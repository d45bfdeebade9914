package io.lockstep.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockstep.etcd.fixture.EtcdNodes;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Connection;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.TestNode;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests responses that are sent in chunks. */
@Timeout(60)
class EtcdLargeRangeTest {
  private static final int REFUSED = 429;

  private TestNode node;
  private RawHttpClient http;

  @BeforeEach
  void start() {
    node = EtcdNodes.lone(HttpOptions.listen("127.0.0.1", 0));
    http = node.client();
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private static String allKeys(int limit) {
    return "{\"key\":\"AA==\",\"range_end\":\"AA==\",\"limit\":" + limit + "}";
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }

  private static String textOf(JsonNode base64) {
    return new String(Base64.getDecoder().decode(base64.asText()), UTF_8);
  }

  private void put(String key, String value, int lease) throws IOException {
    String body =
        "{\"key\":\"%s\",\"value\":\"%s\",\"lease\":%d}"
            .formatted(base64(key), base64(value), lease);
    assertEquals(200, http.post("/v3/kv/put", body).status());
  }

  @Test
  void rangeOfLongAndShortValuesIsComplete() throws IOException {
    http.post("/v3/lease/grant", "{\"TTL\":600,\"ID\":5}");
    // Try lengths near the size of a part.
    int part = MessageParts.PART_BYTES;
    int[] lengths = {0, 1, part - 1, part, part + 1, 2 * part, 2 * part + 1, 500_000, 7, 120_000};
    List<String> values = new ArrayList<>();
    for (int length : lengths) {
      String value = "%07d".formatted(length).repeat(length / 7 + 1).substring(0, length);
      put("r" + values.size(), value, values.size() % 2 == 0 ? 5 : 0);
      values.add(value);
    }
    Response response = http.post("/v3/kv/range", allKeys(9));
    assertEquals("chunked", response.header("Transfer-Encoding"));
    JsonNode range = response.json();
    assertEquals("11", range.at("/header/revision").asText());
    assertEquals("true 10", range.get("more").asText() + " " + range.get("count").asText());
    assertEquals(9, range.get("kvs").size());
    for (int i = 0; i < 9; i++) {
      JsonNode record = range.get("kvs").get(i);
      assertEquals("r" + i, textOf(record.get("key")));
      assertEquals(values.get(i), textOf(record.path("value")));
      assertEquals(i % 2 == 0 ? "5" : "", record.path("lease").asText());
    }
  }

  @Test
  void rangeOfManyKeysIsCompleteInEachOrder() throws IOException {
    int count = 2_500;
    for (int first = 0; first < count; first += 125) {
      StringJoiner puts = new StringJoiner(",", "{\"success\":[", "]}");
      for (int i = first; i < first + 125; i++) {
        puts.add(
            "{\"request_put\":{\"key\":\"%s\",\"value\":\"MQ==\"}}"
                .formatted(base64("k%04d".formatted(i))));
      }
      assertEquals(200, http.post("/v3/kv/txn", puts.toString()).status());
    }
    String reversed =
        allKeys(count - 1).replace("}", ",\"sort_order\":\"DESCEND\",\"keys_only\":true}");

    JsonNode ascending = http.post("/v3/kv/range", allKeys(0)).json();
    JsonNode descending = http.post("/v3/kv/range", reversed).json();

    assertEquals(count, ascending.get("kvs").size());
    assertFalse(ascending.has("more"));
    assertEquals(count - 1, descending.get("kvs").size());
    assertEquals(
        "true 2500", descending.get("more").asText() + " " + descending.get("count").asText());
    for (int i = 0; i < count - 1; i++) {
      JsonNode record = descending.get("kvs").get(i);
      assertEquals("k%04d".formatted(count - 1 - i), textOf(record.get("key")));
      assertFalse(record.has("value"));
      assertEquals("k%04d".formatted(i), textOf(ascending.get("kvs").get(i).get("key")));
    }
  }

  @Test
  void largeRevisionOfAWatchIsOneLine() throws IOException {
    String value = "v".repeat(500_000);
    for (int i = 0; i < 10; i++) {
      put("k" + i, value, 0);
    }
    http.post("/v3/kv/deleterange", allKeys(0));
    String create =
        "{\"create_request\":"
            + allKeys(0).replace("}", ",\"start_revision\":12,\"prev_kv\":true}}");
    try (Connection watch = http.connect()) {
      watch.send("POST", "/v3/watch", create.getBytes(UTF_8));
      assertEquals(200, watch.head().status());
      assertTrue(new String(watch.chunk(), UTF_8).contains("\"created\":true"));
      StringBuilder line = new StringBuilder();
      while (line.isEmpty() || line.charAt(line.length() - 1) != '\n') {
        line.append(new String(watch.chunk(), UTF_8));
      }
      JsonNode result = new ObjectMapper().readTree(line.toString()).get("result");
      assertEquals("12", result.at("/header/revision").asText());
      assertEquals(10, result.get("events").size());
      assertEquals(value, textOf(result.at("/events/9/prev_kv/value")));
    }
  }

  @Test
  void largeResponsesToStalledClientsAreLimited() throws IOException {
    String value = "v".repeat(500_000);
    for (int i = 0; i < 60; i++) {
      put("k" + i, value, 0);
    }
    List<Connection> slow = new ArrayList<>();
    try {
      while (startRange(slow)) {
        assertTrue(slow.size() < 100, "the number of large responses is limited");
      }
      assertTrue(slow.size() > 2, "several large responses are sent at once");
      assertEquals(
          200, http.post("/v3/kv/range", allKeys(1)).status(), "small responses are not limited");
      try (Connection waiting = http.connect()) {
        waiting.send("POST", "/v3/kv/range", allKeys(0).getBytes(UTF_8), "Request-Timeout: 60s");
        slow.removeFirst().close();
        assertEquals(
            200, waiting.head().status(), "the request waited until another response ended");
      }
    } finally {
      for (Connection connection : slow) {
        connection.close();
      }
    }
    Waiting.until("large responses are possible again", () -> startRange(new ArrayList<>()));
  }

  @Test
  void requestThatStartsAfterItsDeadlineIsRefused() throws IOException {
    try (Connection late = http.connect()) {
      late.write(
          String.join(
              "\r\n",
              "POST /v3/maintenance/hash HTTP/1.1",
              "Host: localhost",
              "Content-Length: 2",
              "Expect: 100-continue",
              "Request-Timeout: 100ms",
              "",
              ""));
      assertEquals(100, late.head().status());
      long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(100);
      Waiting.until("the deadline has passed", () -> System.nanoTime() - deadline > 0);
      late.write("{}");
      Response response = late.answer(false);
      assertEquals("etcdserver: request timed out", response.json().path("error").asText());
    }
  }

  /**
   * Requests all keys and reads only the head of the response. Returns false if the request is
   * refused.
   */
  private boolean startRange(List<Connection> connections) throws IOException {
    Connection connection = http.connect();
    connections.add(connection);
    byte[] body = allKeys(0).getBytes(UTF_8);
    connection.send("POST", "/v3/kv/range", body, "Request-Timeout: 100ms");
    int status = connection.head().status();
    assertTrue(status == 200 || status == REFUSED, "status " + status);
    return status == 200;
  }
}

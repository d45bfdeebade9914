package io.lockstep.http.watches;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.RawHttpClient.Stream;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.LoneNode;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests the end of a lease that has the maximum number of keys. All deletions have one revision and
 * form one frame, which is sent in chunks.
 */
@Timeout(120)
class ChunkedFrameTest {
  private static final int KEYS = 10_000;
  private static final int KEYS_PER_TXN = 250;

  /** With this suffix in each key, the frame exceeds the buffers of the stream and the sockets. */
  private static final String LONG_SUFFIX = "n".repeat(900);

  private final ObjectMapper mapper = new ObjectMapper();

  @RegisterExtension
  static final LoneNode LONE = LoneNode.withSmallBuffers(HttpOptions.Times.DEFAULT).perTest();

  private String putKeysOnLease(int keys, String suffix) throws Exception {
    String lease = LONE.http().post("/v1/leases", "{\"ttl\":\"1h\"}").json().get("id").asText();
    for (int from = 0; from < keys; from += KEYS_PER_TXN) {
      StringBuilder body = new StringBuilder("{\"then\":[");
      for (int i = from; i < from + KEYS_PER_TXN; i++) {
        body.append(i == from ? "" : ",")
            .append(
                "{\"put\":\"p/%05d%s\",\"value\":\"\",\"lease\":\"%s\"}"
                    .formatted(i, suffix, lease));
      }
      Response put = LONE.http().post("/v1/txn", body.append("]}").toString());
      assertEquals(200, put.status(), put.text());
    }
    return lease;
  }

  private void checkFrame(JsonNode change, long revision, int keys) {
    assertEquals(revision, change.get("revision").asLong());
    JsonNode events = change.get("events");
    assertEquals(keys, events.size());
    for (int i = 0; i < keys; i++) {
      assertEquals("delete", events.get(i).get("type").asText());
      assertTrue(events.get(i).get("key").asText().startsWith("p/%05d".formatted(i)));
    }
  }

  @Test
  void endOfALeaseWithTenThousandKeysIsOneFrame() throws Exception {
    String lease = putKeysOnLease(KEYS, "");
    try (Stream lines =
            new Stream(
                LONE.http().connect(), "/v1/watch/p/?prefix", "Accept: application/x-ndjson");
        Stream events = new Stream(LONE.http().connect(), "/v1/watch/p/?prefix")) {
      lines.nextJson();
      events.next();
      Response ended = LONE.http().delete("/v1/leases/" + lease);
      assertEquals(200, ended.status(), ended.text());
      assertEquals(KEYS, ended.json().get("keys_deleted").asInt());
      long revision = ended.json().get("revision").asLong();
      LONE.http().put("/v1/kv/p/after", "x");
      checkFrame(lines.nextJson(), revision, KEYS);
      assertEquals(revision + 1, lines.nextJson().get("revision").asLong());
      String frame = events.next();
      List<String> parts = frame.lines().toList();
      assertEquals("id: " + revision, parts.get(0));
      assertEquals("event: change", parts.get(1));
      checkFrame(mapper.readTree(parts.get(2).substring("data: ".length())), revision, KEYS);
      assertTrue(events.next().contains("\"revision\":" + (revision + 1)));
    }
    assertEquals(0, LONE.http().get("/v1/kv/p/0?prefix").json().get("count").asInt());
  }

  @Test
  void clientThatStopsReadingDelaysNoOtherAndGetsTheFrameLater() throws Exception {
    String lease = putKeysOnLease(KEYS, LONG_SUFFIX);
    try (Stream slow =
        new Stream(LONE.http().connect(), "/v1/watch/p/?prefix", "Accept: application/x-ndjson")) {
      slow.nextJson();
      long revision = LONE.http().delete("/v1/leases/" + lease).json().get("revision").asLong();
      for (int i = 0; i < 20; i++) {
        assertTrue(LONE.http().put("/v1/kv/other", "x" + i).status() < 300);
      }
      LONE.http().put("/v1/kv/p/after", "x");
      checkFrame(slow.nextJson(), revision, KEYS);
      assertEquals(revision + 21, slow.nextJson().get("revision").asLong());
    }
  }

  @Test
  void frameInterruptedByAShutdownEndsWithAnError() throws Exception {
    String lease = putKeysOnLease(KEYS, LONG_SUFFIX);
    try (Stream slow =
        new Stream(LONE.http().connect(), "/v1/watch/p/?prefix", "Accept: application/x-ndjson")) {
      slow.nextJson();
      LONE.http().delete("/v1/leases/" + lease);
      Waiting.until(
          "the lease has ended", () -> LONE.http().get("/v1/leases/" + lease).status() == 410);
      LONE.node().closeHttp();
      assertThrows(
          IOException.class, slow::nextJson, "an interrupted frame must not look complete");
    }
  }
}

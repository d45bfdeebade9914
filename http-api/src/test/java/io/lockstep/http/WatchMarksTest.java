package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Stream;
import io.lockstep.frontend.port.HttpService;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.Trio;
import io.lockstep.testing.RecordCopy;
import java.net.SocketTimeoutException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests progress messages. They show that no change is missing, and that the node is connected to a
 * majority.
 */
@Timeout(120)
class WatchMarksTest {
  private static final String LINES = "Accept: application/x-ndjson";
  private static final int PROGRESS_MILLIS = 300;
  private static final HttpOptions FREQUENT_PROGRESS =
      new HttpOptions(
          "127.0.0.1",
          0,
          1,
          HttpOptions.Sizes.DEFAULT,
          RecordCopy.of(HttpOptions.Times.DEFAULT)
              .with(HttpOptions.Times::idleMillisMax, 60_000)
              .with(HttpOptions.Times::streamStalledMillisMax, 10_000)
              .with(HttpOptions.Times::progressMillis, PROGRESS_MILLIS)
              .build(),
          List.of());

  @Test
  void intervalIsLessThanFiveSeconds() {
    long interval = HttpOptions.Times.DEFAULT.progressMillis() + HttpService.SWEEP_MILLIS;
    assertTrue(interval <= 4_500, () -> interval + " ms, plus the delays of a busy node");
  }

  @Test
  void busyWatchesGetProgressMessages() throws Exception {
    try (HttpTestNode node = HttpTestNode.lone(FREQUENT_PROGRESS)) {
      RawHttpClient http = node.client();
      String watches = "{\"id\":\"busy\",\"key\":\"busy\"},{\"id\":\"quiet\",\"key\":\"quiet\"}";
      try (Stream single = new Stream(http.connect(), "/v1/watch/bu?prefix", LINES);
          Stream several =
              new Stream(
                  http.connect(),
                  "POST",
                  "/v1/watch",
                  "{\"watches\":[" + watches + "]}",
                  new String[] {LINES})) {
        awaitProgress(http, single);
        awaitProgress(http, several);
      }
    }
  }

  /** Changes a watched key without a pause, until the stream has sent three progress messages. */
  private static void awaitProgress(RawHttpClient http, Stream stream) throws Exception {
    long firstRevision = 0;
    int progressMessages = 0;
    for (int i = 0; progressMessages < 3; i++) {
      assertTrue(i < 20_000, "no progress messages among so many changes");
      long revision = http.put("/v1/kv/busy", "v" + i).json().get("revision").asLong();
      firstRevision = firstRevision == 0 ? revision : firstRevision;
      JsonNode frame = stream.nextJson();
      while (!frame.get("event").asText().equals("change")
          || frame.get("revision").asLong() < revision) {
        boolean progress = frame.get("event").asText().equals("progress");
        if (progress && frame.get("revision").asLong() >= firstRevision) {
          progressMessages++;
        }
        frame = stream.nextJson();
      }
    }
  }

  @Test
  void disconnectedNodeSendsNoProgressMessages() throws Exception {
    try (Trio trio = new Trio(FREQUENT_PROGRESS)) {
      try (RawHttpClient.Connection connection = trio.follower.client().connect();
          Stream stream = new Stream(connection, "/v1/watch/k", LINES)) {
        assertEquals("progress", stream.nextJson().get("event").asText());
        trio.network.disconnect(trio.follower.id);
        long last = readUntilSilent(connection, stream);
        long missed = put(trio, "k");
        assertTrue(missed > last, "the node has not received the change");
        trio.network.reconnect(trio.follower.id);
        connection.timeout(20_000);
        JsonNode frame = stream.nextJson();
        while (frame.get("event").asText().equals("progress")) {
          frame = stream.nextJson();
        }
        assertEquals(missed, frame.get("revision").asLong());
        assertEquals("progress", stream.nextJson().get("event").asText());
      }
    }
  }

  @Test
  void removedNodeSendsNoProgressMessages() throws Exception {
    try (Trio trio = new Trio(FREQUENT_PROGRESS)) {
      try (RawHttpClient.Connection connection = trio.follower.client().connect();
          Stream stream = new Stream(connection, "/v1/watch/k", LINES)) {
        assertEquals("progress", stream.nextJson().get("event").asText());
        RawHttpClient leader = trio.leader.client();
        assertEquals(200, leader.delete("/v1/cluster/members/" + trio.follower.id).status());
        readUntilSilent(connection, stream);
        long last = trio.follower.coordinator.view().revision();
        try (RawHttpClient.Connection newConnection = trio.follower.client().connect();
            Stream newStream =
                new Stream(
                    newConnection, "/v1/watch/k", new String[] {LINES, "Last-Event-ID: " + last})) {
          assertEquals(200, newStream.head().status());
          newConnection.timeout(5 * PROGRESS_MILLIS);
          assertThrows(
              SocketTimeoutException.class,
              newStream::next,
              "a new watch gets no progress messages either");
        }
      }
    }
  }

  private static long put(Trio trio, String key) throws Exception {
    return trio.leader.client().put("/v1/kv/" + key, "x").json().get("revision").asLong();
  }

  /**
   * Reads progress messages until none arrives for some time, and returns the revision of the last
   * one.
   */
  private static long readUntilSilent(RawHttpClient.Connection connection, Stream stream)
      throws Exception {
    connection.timeout(5 * PROGRESS_MILLIS);
    long last = 0;
    for (int i = 0; i < 50; i++) {
      try {
        JsonNode frame = stream.nextJson();
        assertEquals("progress", frame.get("event").asText());
        last = frame.get("revision").asLong();
      } catch (SocketTimeoutException silence) {
        return last;
      }
    }
    throw new AssertionError("progress messages still arrive");
  }
}

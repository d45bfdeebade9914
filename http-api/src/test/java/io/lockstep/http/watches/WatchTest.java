package io.lockstep.http.watches;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lockstep.frontend.fixture.Compaction;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.RawHttpClient.Stream;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.LoneNode;
import io.lockstep.testing.RecordCopy;
import io.lockstep.testing.Waiting;
import java.io.EOFException;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests watches over HTTP, on one node. */
class WatchTest {
  private static final String LINES = "Accept: application/x-ndjson";

  @RegisterExtension
  static final LoneNode LONE =
      LoneNode.withSmallBuffers(
              RecordCopy.of(HttpOptions.Times.DEFAULT)
                  .with(HttpOptions.Times::idleMillisMax, 60_000)
                  .with(HttpOptions.Times::streamStalledMillisMax, 1_500)
                  .with(HttpOptions.Times::progressMillis, 300)
                  .build())
          .perTest();

  private Stream watch(String target, String... headers) throws Exception {
    return new Stream(LONE.http().connect(), target, headers);
  }

  private long put(String key, String value) throws Exception {
    return LONE.http().put("/v1/kv/" + key, value).json().get("revision").asLong();
  }

  /** Returns the next line that is not a progress message. */
  private static JsonNode nextChange(Stream stream) throws Exception {
    JsonNode line = stream.nextJson();
    while (line.get("event").asText().equals("progress")) {
      line = stream.nextJson();
    }
    return line;
  }

  @Test
  void changesSinceARevisionAreSentAsEvents() throws Exception {
    long first = put("app/a", "1");
    String time = LONE.http().get("/v1/kv/app/a").json().get("time").asText();
    put("other", "x");
    long second = put("app/b", "2");
    LONE.http().delete("/v1/kv/app/a");
    try (Stream stream = watch("/v1/watch/app/?prefix&from=" + first)) {
      assertEquals(200, stream.head().status());
      assertEquals("text/event-stream", stream.head().header("Content-Type"));
      assertEquals("no", stream.head().header("X-Accel-Buffering"));
      assertEquals("Accept", stream.head().header("Vary"), "the format depends on it");
      String event = stream.next();
      // A progress event comes first if the state was confirmed a moment ago.
      if (event.contains("event: progress")) {
        event = stream.next();
      }
      assertEquals(
          """
          id: %d
          event: change
          data: {"revision":%d,"time":"%s","author":"anonymous",\
          "events":[{"type":"put","key":"app/a","value":"1",\
          "create_revision":%d,"mod_revision":%d,"version":1}]}\
          """
              .formatted(first, first, time, first, first),
          event);
      assertTrue(stream.next().startsWith("id: " + second + "\nevent: change\ndata: {"));
      assertTrue(stream.next().contains("{\"type\":\"delete\",\"key\":\"app/a\"}"));
    }
  }

  @Test
  void openWatchContinuesAfterTheRevisionIsRaised() throws Exception {
    long first = put("a", "1");
    try (Stream stream = watch("/v1/watch/a?from=" + first, LINES)) {
      assertEquals(first, nextChange(stream).path("revision").asLong());
      put("other", "1");
      assertEquals(200, LONE.http().post("/v1/cluster/revision", "{\"at_least\":5000}").status());
      for (int i = 0; i < 2; i++) {
        long revision = put("a", "2");
        assertEquals(revision, nextChange(stream).path("revision").asLong());
      }
    }
    assertEquals(410, LONE.http().get("/v1/watch/a?from=" + first).status());
  }

  @Test
  void putEventHasTheFieldsOfTheKey() throws Exception {
    LONE.http().put("/v1/kv/c", "{}", "Content-Type: application/json");
    JsonNode shown = LONE.http().get("/v1/kv/c").json();
    assertEquals("application/json", shown.get("content_type").asText());
    long revision = shown.get("mod_revision").asLong();
    try (Stream stream = watch("/v1/watch/c?from=" + revision, LINES)) {
      JsonNode change = nextChange(stream);
      ObjectNode event = (ObjectNode) change.get("events").get(0);
      assertEquals("put", event.remove("type").asText());
      event.set("time", change.get("time"));
      event.set("author", change.get("author"));
      assertEquals(shown, event);
    }
  }

  @Test
  void watchResumesAfterTheLastEventId() throws Exception {
    put("k", "1");
    long second = put("k", "2");
    long third = put("k", "3");
    try (Stream stream =
        watch("/v1/watch/k?from=1&initial=false", LINES, "Last-Event-ID: " + second)) {
      JsonNode change = nextChange(stream);
      assertEquals(third, change.get("revision").asLong());
      long fourth = put("k", "4");
      assertEquals(fourth, nextChange(stream).get("revision").asLong());
    }
  }

  @Test
  void initialSendsTheStateThenSyncedThenChanges() throws Exception {
    put("s/a", "1");
    put("s/b", "2");
    long last = put("t", "9");
    try (Stream stream = watch("/v1/watch/s/?prefix&initial=true", LINES)) {
      JsonNode state = stream.nextJson();
      assertEquals("state", state.get("event").asText());
      assertEquals(2, state.get("items").size());
      assertEquals("s/b", state.get("items").get(1).get("key").asText());
      JsonNode synced = stream.nextJson();
      assertEquals("synced", synced.get("event").asText());
      assertEquals(last, synced.get("revision").asLong());
      long next = put("s/c", "3");
      assertEquals(next, nextChange(stream).get("revision").asLong());
    }
  }

  @Test
  void initialStateOfALargeRangeHasEachKeyOnce() throws Exception {
    for (int i = 0; i < 700; i++) {
      put("large/" + (1000 + i), "v".repeat(200));
    }
    try (Stream stream = watch("/v1/watch/large/?prefix&initial", LINES)) {
      int seen = 0;
      JsonNode line = stream.nextJson();
      while (line.get("event").asText().equals("state")) {
        for (JsonNode item : line.get("items")) {
          assertEquals("large/" + (1000 + seen), item.get("key").asText());
          seen++;
        }
        line = stream.nextJson();
      }
      assertEquals(700, seen);
      assertEquals("synced", line.get("event").asText());
    }
  }

  @Test
  void changesOfOneRevisionAreInOneMessage() throws Exception {
    for (int i = 0; i < 5; i++) {
      put("d/" + i, "x");
    }
    try (Stream stream = watch("/v1/watch/d/?prefix", LINES)) {
      assertEquals("progress", stream.nextJson().get("event").asText());
      long revision = LONE.http().delete("/v1/kv/d/?prefix").json().get("revision").asLong();
      JsonNode change = nextChange(stream);
      assertEquals(revision, change.get("revision").asLong());
      assertEquals(5, change.get("events").size());
    }
  }

  @Test
  void idleWatchGetsProgressMessages() throws Exception {
    try (Stream stream = watch("/v1/watch/quiet", LINES)) {
      long opened = stream.nextJson().get("revision").asLong();
      long latest = put("noise", "1");
      JsonNode progress = stream.nextJson();
      while (progress.get("revision").asLong() == opened) {
        progress = stream.nextJson();
      }
      assertEquals("progress", progress.get("event").asText());
      assertEquals(latest, progress.get("revision").asLong());
    }
  }

  @Test
  void watchFromACompactedRevisionIsRefused() throws Exception {
    long first = put("g", "1");
    for (int i = 0; i < 10; i++) {
      put("g", "x");
    }
    Compaction.keepRevisions(LONE.node(), 6);
    Compaction.compactTo(LONE.node(), first + 4);
    Response refused = LONE.http().get("/v1/watch/g?from=" + first);
    assertEquals(410, refused.status());
    assertEquals("compacted", refused.json().get("code").asText());
    long oldest = refused.json().get("oldest_revision").asLong();
    assertEquals(first + 5, oldest);
    assertEquals(410, LONE.http().get("/v1/kv/g?at_revision=" + first).status());
    assertEquals(200, LONE.http().get("/v1/kv/g?at_revision=" + oldest).status());
    try (Stream stream = watch("/v1/watch/g?from=" + oldest, LINES)) {
      assertEquals(oldest, nextChange(stream).get("revision").asLong());
    }
  }

  @Test
  void watchBeginsAtMostAtTheNextRevision() throws Exception {
    long now = put("f", "1");
    assertEquals(410, LONE.http().get("/v1/watch/f?from=" + (now + 2)).status());
    try (Stream stream = watch("/v1/watch/f?from=" + (now + 1), LINES)) {
      put("f", "2");
      assertEquals(now + 1, nextChange(stream).get("revision").asLong());
    }
  }

  @Test
  void locksCanBeWatched() throws Exception {
    try (Stream stream = watch("/v1/watch/backup?kind=lock", LINES)) {
      assertEquals("progress", stream.nextJson().get("event").asText());
      long token =
          LONE.http()
              .post("/v1/locks/backup:acquire", "{\"owner\":\"me\"}")
              .json()
              .get("token")
              .asLong();
      JsonNode acquired = nextChange(stream).get("events").get(0);
      assertEquals("acquired", acquired.get("type").asText());
      assertEquals("backup", acquired.get("lock").asText());
      assertEquals(token, acquired.get("token").asLong());
      assertEquals("me", acquired.get("owner").asText());
      LONE.http().post("/v1/locks/backup:release", "{\"token\":" + token + "}");
      assertEquals("released", nextChange(stream).get("events").get(0).get("type").asText());
    }
  }

  @Test
  void manyWatchesGetEachChangeOnce() throws Exception {
    Stream[] streams = new Stream[50];
    for (int i = 0; i < streams.length; i++) {
      streams[i] = watch(i % 2 == 0 ? "/v1/watch/m/1" : "/v1/watch/m/?prefix", LINES);
      assertEquals("progress", streams[i].nextJson().get("event").asText());
    }
    assertEquals(50, LONE.node().http.stats().watches());
    for (int i = 0; i < 20; i++) {
      put("m/1", "v" + i);
    }
    for (Stream stream : streams) {
      for (int i = 0; i < 20; i++) {
        JsonNode event = nextChange(stream).get("events").get(0);
        assertEquals("v" + i, event.get("value").asText());
      }
      stream.close();
    }
    Waiting.until("all watches have ended", () -> LONE.node().http.stats().watches() == 0);
  }

  @Test
  void stalledClientIsDisconnectedAndDelaysNoOther() throws Exception {
    try (RawHttpClient.Connection slow = LONE.http().connect();
        Stream reading = watch("/v1/watch/flood", LINES)) {
      slow.send("GET", "/v1/watch/flood", new byte[0], LINES);
      assertEquals(200, slow.head().status());
      reading.nextJson();
      String value = "v".repeat(100 << 10);
      for (int i = 0; i < 80; i++) {
        put("flood", i + value);
        String seen = nextChange(reading).get("events").get(0).get("value").asText();
        assertTrue(seen.startsWith(i + "v"), "the other client gets change " + i);
      }
      Waiting.until(
          "the stalled client is disconnected", () -> LONE.node().http.stats().watches() == 1);
      assertTrue(slow.cutByPeer(), "the connection was reset");
    }
  }

  /**
   * The node received the request before it began to stop, and opens the watch when its state is
   * confirmed.
   */
  @Test
  void watchThatOpensWhileTheNodeStopsGetsGoodbye() throws Exception {
    put("late", "1");
    try (Stream early = watch("/v1/watch/late");
        RawHttpClient.Connection write = LONE.http().connect();
        RawHttpClient.Connection late = LONE.http().connect()) {
      early.next();
      Runnable resume = LONE.node().pauseApplying();
      write.send("PUT", "/v1/kv/waits", new byte[1]);
      Waiting.until(
          "the write is in progress", () -> LONE.node().raft.stats().proposalsInflight() > 0);
      late.send("GET", "/v1/watch/late?initial", new byte[0]);
      Waiting.until("the read waits", () -> LONE.node().coordinator.openRequests().reads() > 0);
      Thread closing = Thread.ofVirtual().start(LONE.node()::closeHttp);
      while (!early.next().contains("event: goodbye")) {}
      resume.run();
      RawHttpClient.Response head = late.head();
      assertEquals(200, head.status());
      StringBuilder body = new StringBuilder();
      for (byte[] chunk = late.chunk(); chunk.length > 0; chunk = late.chunk()) {
        body.append(new String(chunk, StandardCharsets.UTF_8));
      }
      assertTrue(body.toString().contains("event: goodbye"), body.toString());
      closing.join();
    }
  }

  @Test
  void stoppingNodeRefusesConnectionsBeforeItSendsGoodbye() throws Exception {
    put("bye", "1");
    try (Stream events = watch("/v1/watch/bye");
        RawHttpClient.Connection write = LONE.http().connect()) {
      Runnable resume = LONE.node().pauseApplying();
      // The node cannot stop completely while this write is in progress.
      write.send("PUT", "/v1/kv/waits", new byte[1]);
      Waiting.until(
          "the write is in progress", () -> LONE.node().raft.stats().proposalsInflight() > 0);
      Thread closing = Thread.ofVirtual().start(LONE.node()::closeHttp);
      while (!events.next().contains("event: goodbye")) {}
      assertThrows(ConnectException.class, LONE.http()::connect);
      resume.run();
      assertEquals(201, write.answer(false).status());
      closing.join();
    }
  }

  @Test
  void stoppingNodeSendsGoodbye() throws Exception {
    long revision = put("bye", "1");
    try (Stream events = watch("/v1/watch/bye");
        Stream lines = watch("/v1/watch/bye", LINES)) {
      events.next();
      lines.next();
      LONE.node().closeHttp();
      String last = events.next();
      while (last.contains("event: progress")) {
        last = events.next();
      }
      assertTrue(last.matches("(?s)retry: \\d+\nid: " + revision + "\nevent: goodbye\n.*"), last);
      JsonNode goodbye = nextChange(lines);
      assertEquals("goodbye", goodbye.get("event").asText());
      int retry = goodbye.get("retry_ms").asInt();
      assertTrue(retry >= 500 && retry < 1_500, () -> "retry after " + retry);
      assertFalse(
          last.contains("\"retry_ms\":" + retry + "}"), "clients reconnect at different times");
      assertThrows(EOFException.class, lines::next);
    }
    assertFalse(LONE.node().http.stats().watches() > 0);
  }
}

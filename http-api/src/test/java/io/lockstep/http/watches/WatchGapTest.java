package io.lockstep.http.watches;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockstep.frontend.fixture.Compaction;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.RawHttpClient.Stream;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.LoneNode;
import io.lockstep.testing.Waiting;
import java.io.EOFException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests a watch whose client reads so slowly that the next revision is compacted: it gets the
 * changes that were sent before, then a gap message, and then the stream ends.
 */
@Timeout(120)
class WatchGapTest {
  private static final String LINES = "Accept: application/x-ndjson";
  private static final int CHANGES = 80;
  private static final int REVISIONS_KEPT = 6;

  /** Together the values exceed the buffers of a socket. */
  private static final String VALUE = "v".repeat(100 << 10);

  private final ObjectMapper mapper = new ObjectMapper();

  @RegisterExtension
  static final LoneNode LONE = LoneNode.withSmallBuffers(HttpOptions.Times.DEFAULT).perTest();

  /** A message of the stream, in either format. */
  private record Frame(String event, String id, JsonNode data) {}

  @Test
  void eventStreamEndsWithOneGap() throws Exception {
    checkGap("Accept: text/event-stream");
  }

  @Test
  void jsonLinesEndWithOneGap() throws Exception {
    checkGap(LINES);
  }

  private void checkGap(String accept) throws Exception {
    long first = put("g", "first");
    Compaction.keepRevisions(LONE.node(), REVISIONS_KEPT);
    try (Stream slow = new Stream(LONE.http().connect(), "/v1/watch/g?from=" + first, accept)) {
      long last = first;
      for (int i = 0; i < CHANGES; i++) {
        last = put("g", i + VALUE);
      }
      assertEquals(first + CHANGES, last, "no other request has changed the state");
      long compacted = last - REVISIONS_KEPT;
      Compaction.compactTo(LONE.node(), compacted);
      List<Frame> frames = readToTheGap(slow, accept, last);
      Frame gap = frames.removeLast();
      assertEquals("gap", gap.event());
      assertEquals("", gap.id(), "a client cannot resume from a gap");
      assertEquals("compacted", gap.data().get("code").asText());
      assertEquals(compacted + 1, gap.data().get("oldest_revision").asLong());
      assertTrue(frames.size() < CHANGES, "the client has missed changes");
      assertFalse(frames.isEmpty(), "the client gets the changes that were sent before");
      for (int i = 0; i < frames.size(); i++) {
        assertEquals("change", frames.get(i).event());
        assertEquals(first + i, frames.get(i).data().get("revision").asLong());
      }
      checkResumption(first + frames.size() - 1, compacted + 1, last);
      Waiting.until("the watch has ended", () -> LONE.node().http.stats().watches() == 0);
    }
  }

  @Test
  void watchOfLocksCanBeginAtTheOldestCompleteRevision() throws Exception {
    try (HttpTestNode node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0))) {
      RawHttpClient http = node.client();
      Compaction.lowerRevisionsMin(node, 1);
      http.put("/v1/kv/k", "v");
      for (int i = 0; i < 10; i++) {
        http.post("/v1/locks/l" + i + ":acquire", "{}");
      }
      Compaction.compactGrantsTo(node, 6);

      JsonNode cluster = http.get("/v1/cluster").json();

      long complete = cluster.get("oldest_complete_revision").asLong();
      assertTrue(cluster.get("oldest_revision").asLong() < complete, cluster::toString);
      String watch = "/v1/watch/l?prefix&kind=lock&from=";
      assertEquals(410, http.get(watch + (complete - 1), LINES).status());
      try (Stream locks = new Stream(http.connect(), watch + complete, LINES)) {
        Frame frame = frame(locks.next(), LINES);
        while (frame.event().equals("progress")) {
          frame = frame(locks.next(), LINES);
        }
        assertEquals(complete, frame.data().get("revision").asLong());
      }
    }
  }

  /**
   * Checks that after a gap, a client can resume from the revision in the gap message, but not from
   * the revision where it stopped.
   */
  private void checkResumption(long lastSeen, long oldest, long newest) throws Exception {
    Response refused = LONE.http().get("/v1/watch/g", LINES, "Last-Event-ID: " + lastSeen);
    assertEquals(410, refused.status());
    assertEquals(oldest, refused.json().get("oldest_revision").asLong());
    try (Stream resumed = new Stream(LONE.http().connect(), "/v1/watch/g?from=" + oldest, LINES)) {
      for (long revision = oldest; revision <= newest; revision++) {
        Frame frame = frame(resumed.next(), LINES);
        while (frame.event().equals("progress")) {
          frame = frame(resumed.next(), LINES);
        }
        assertEquals(revision, frame.data().get("revision").asLong());
      }
    }
  }

  /**
   * Reads up to the gap, after which the stream must end. Returns all messages except progress
   * messages.
   */
  private List<Frame> readToTheGap(Stream stream, String accept, long last) throws Exception {
    List<Frame> frames = new ArrayList<>();
    while (frames.isEmpty() || !frames.getLast().event().equals("gap")) {
      Frame frame = frame(stream.next(), accept);
      if (!frame.event().equals("progress")) {
        frames.add(frame);
      }
      JsonNode revision = frame.data().get("revision");
      assertTrue(
          revision == null || revision.asLong() < last, () -> "a gap must come before " + revision);
    }
    assertThrows(EOFException.class, stream::next, "the stream ends after a gap");
    return frames;
  }

  private Frame frame(String text, String accept) throws Exception {
    if (accept.equals(LINES)) {
      JsonNode line = mapper.readTree(text);
      return new Frame(line.get("event").asText(), "", line);
    }
    return new Frame(
        field(text, "event: "), field(text, "id: "), mapper.readTree(field(text, "data: ")));
  }

  private static String field(String frame, String name) {
    return frame
        .lines()
        .filter(line -> line.startsWith(name))
        .map(line -> line.substring(name.length()))
        .findFirst()
        .orElse("");
  }

  private long put(String key, String value) throws Exception {
    return LONE.http().put("/v1/kv/" + key, value).json().get("revision").asLong();
  }
}

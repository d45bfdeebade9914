package io.lockstep.http.watches;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.Compaction;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Stream;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.testing.RecordCopy;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests progress messages on a stream with three watches: one has ended, one began with the current
 * state, and one gets no events.
 */
@Timeout(60)
class GroupMarksTest {
  private static final HttpOptions FREQUENT_PROGRESS =
      new HttpOptions(
          "127.0.0.1",
          0,
          1,
          HttpOptions.Sizes.DEFAULT,
          RecordCopy.of(HttpOptions.Times.DEFAULT)
              .with(HttpOptions.Times::idleMillisMax, 60_000)
              .with(HttpOptions.Times::streamStalledMillisMax, 10_000)
              .with(HttpOptions.Times::progressMillis, 300)
              .build(),
          List.of());

  @Test
  void progressContinuesWhenOneWatchHasEnded() throws Exception {
    try (HttpTestNode node = HttpTestNode.lone(FREQUENT_PROGRESS)) {
      RawHttpClient http = node.client();
      long first = put(http, "g");
      for (int i = 0; i < 10; i++) {
        put(http, "g");
      }
      Compaction.keepRevisions(node, 6);
      Compaction.compactTo(node, first + 4);
      String compacted = "{\"id\":\"gone\",\"key\":\"g\",\"from\":" + first + "}";
      String present = "{\"id\":\"state\",\"key\":\"g\",\"initial\":true}";
      String idle = "{\"id\":\"idle\",\"key\":\"i\"}";
      String watches = "{\"watches\":[" + compacted + "," + present + "," + idle + "]}";
      try (Stream stream =
          new Stream(
              http.connect(),
              "POST",
              "/v1/watch",
              watches,
              new String[] {"Accept: application/x-ndjson"})) {
        awaitProgress(stream, put(http, "noise"));
        long middle = put(http, "noise");
        for (int i = 0; i < 10; i++) {
          put(http, "noise");
        }
        Compaction.compactTo(node, middle + 2);
        awaitProgress(stream, put(http, "noise"));
        assertEquals(2, node.http.stats().watches());
      }
    }
  }

  private static void awaitProgress(Stream stream, long revision) throws Exception {
    long reported = 0;
    while (reported < revision) {
      JsonNode frame = stream.nextJson();
      if (frame.get("event").asText().equals("progress")) {
        reported = frame.get("revision").asLong();
        assertTrue(reported <= revision, "progress does not exceed the newest revision");
      }
    }
  }

  private static long put(RawHttpClient http, String key) throws Exception {
    return http.put("/v1/kv/" + key, "x").json().get("revision").asLong();
  }
}

package io.lockstep.http.watches;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.RawHttpClient.Stream;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.LoneNode;
import io.lockstep.testing.Waiting;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Contract (Watches): a watch with {@code initial} sends the present state, then {@code synced},
 * and then the changes. This holds for everything that can be watched.
 */
@Timeout(120)
class WatchStateTest {
  private static final String LINES = "Accept: application/x-ndjson";
  private static final int LOCKS_PER_REQUEST = 32;

  @RegisterExtension
  static final LoneNode LONE = LoneNode.withSmallBuffers(HttpOptions.Times.DEFAULT).perTest();

  private static Stream watch(String target, String... headers) throws Exception {
    return new Stream(LONE.http().connect(), "/v1/watch/" + target, headers);
  }

  private static Response post(String target, String body) throws Exception {
    Response response = LONE.http().post("/v1/" + target, body);
    assertTrue(response.status() < 300, response.text());
    return response;
  }

  private static long revision() {
    return LONE.node().coordinator.view().revision();
  }

  private static JsonNode next(Stream stream) throws Exception {
    JsonNode line = stream.nextJson();
    while (line.get("event").asText().equals("progress")) {
      line = stream.nextJson();
    }
    return line;
  }

  /** Returns all items before {@code synced}, and checks that it reports {@code revision}. */
  private static List<String> readState(Stream stream, long revision) throws Exception {
    List<String> items = new ArrayList<>();
    JsonNode line = stream.nextJson();
    while (line.get("event").asText().equals("state")) {
      assertEquals(revision, line.get("revision").asLong());
      line.get("items").forEach(item -> items.add(item.toString()));
      line = stream.nextJson();
    }
    assertEquals("{\"event\":\"synced\",\"revision\":" + revision + "}", line.toString());
    return items;
  }

  /** Returns the events of the next change. */
  private static List<String> nextChange(Stream stream, long revision) throws Exception {
    JsonNode line = next(stream);
    assertEquals(revision, line.get("revision").asLong(), line.toString());
    List<String> events = new ArrayList<>();
    line.get("events").forEach(event -> events.add(event.toString()));
    return events;
  }

  /** Checks that an item of the state has the same text as the event that created it. */
  private static void checkStateEqualsEvent(String kind, String name, long since) throws Exception {
    String change;
    try (Stream past = watch(name + "?kind=" + kind + "&from=" + since, LINES)) {
      change = nextChange(past, since).getFirst();
    }
    for (String target :
        List.of(name + "?kind=", "?prefix&kind=", name.substring(0, 1) + "?prefix&kind=")) {
      try (Stream stream = watch(target + kind + "&initial", LINES)) {
        assertEquals(List.of(change), readState(stream, revision()), target);
      }
    }
  }

  @Test
  void stateHasTheSameFormAsItsEvents() throws Exception {
    post("locks/lock:acquire", "{\"ttl\":\"1h\",\"owner\":\"me\"}");
    checkStateEqualsEvent("lock", "lock", revision());
    post("elections/office:campaign", "{\"ttl\":\"1h\",\"owner\":\"n1\",\"value\":\"http://a\"}");
    checkStateEqualsEvent("election", "office", revision());
    post("semaphores/api:acquire", "{\"ttl\":\"1h\",\"permits\":2,\"limit\":5}");
    checkStateEqualsEvent("semaphore", "api", revision());
    post("fences/s3:advance", "{\"token\":47}");
    checkStateEqualsEvent("fence", "s3", revision());
    post("ids/order:next", "");
    checkStateEqualsEvent("sequence", "order", revision());
    post("once/nightly:claim", "{\"period\":\"21\",\"ttl\":\"1h\"}");
    checkStateEqualsEvent("once", "nightly", revision());
  }

  @Test
  void changesFollowTheState() throws Exception {
    String campaign = "{\"ttl\":\"1h\",\"value\":\"a\",\"owner\":\"n1\"}";
    long token = post("elections/e:campaign", campaign).json().get("token").asLong();
    post("elections/e:proclaim", "{\"token\":" + token + ",\"value\":\"b\"}");
    long stateRevision = revision();
    try (Stream single = watch("e?kind=election&initial=true", LINES);
        Stream prefix = watch("?prefix&kind=election&initial=true", LINES)) {
      for (Stream stream : List.of(single, prefix)) {
        String winner = readState(stream, stateRevision).getFirst();
        assertTrue(winner.startsWith("{\"type\":\"elected\",\"election\":\"e\""), winner);
        assertTrue(winner.endsWith("\"value\":\"b\"}"), "the present value: " + winner);
      }
      post("elections/e:resign", "{\"token\":" + token + "}");
      for (Stream stream : List.of(single, prefix)) {
        assertTrue(
            nextChange(stream, stateRevision + 1).getFirst().startsWith("{\"type\":\"vacant\""));
      }
    }
  }

  @Test
  void stateWithoutAHolderIsSentOnlyForAName() throws Exception {
    String free = "{\"type\":\"queue\",\"lock\":\"a\",\"queue_length\":0}";
    long token = post("locks/a:acquire", "{\"ttl\":\"1h\"}").json().get("token").asLong();
    post("locks/a:release", "{\"token\":" + token + "}");
    TreeMap<String, List<String>> expected = new TreeMap<>();
    expected.put("a?kind=lock", List.of(free));
    expected.put("never?kind=lock", List.of(free.replace("\"a\"", "\"never\"")));
    expected.put("e?kind=election", List.of("{\"type\":\"vacant\",\"election\":\"e\"}"));
    expected.put(
        "s?kind=semaphore",
        List.of("{\"type\":\"queue\",\"semaphore\":\"s\",\"permits_held\":0,\"queue_length\":0}"));
    expected.put("f?kind=fence", List.of("{\"type\":\"advanced\",\"fence\":\"f\",\"token\":0}"));
    expected.put(
        "i?kind=sequence", List.of("{\"type\":\"reserved\",\"sequence\":\"i\",\"next\":\"1\"}"));
    for (String kind : List.of("lock", "election", "semaphore", "fence", "sequence", "once")) {
      expected.put("?prefix&kind=" + kind, List.of());
    }
    expected.put("n9?kind=member", List.of());
    expected.put("0123?kind=lease", List.of());
    expected.put("o?kind=once", List.of());
    for (var entry : expected.entrySet()) {
      try (Stream stream = watch(entry.getKey() + "&initial", LINES)) {
        assertEquals(entry.getValue(), readState(stream, revision()), entry.getKey());
      }
    }
  }

  @Test
  void stateOfASharedLockHasAllHolders() throws Exception {
    for (int i = 0; i < 3; i++) {
      post("locks/read:acquire", "{\"ttl\":\"1h\",\"mode\":\"shared\",\"owner\":\"r" + i + "\"}");
    }
    try (Stream stream = watch("read?kind=lock&initial", LINES)) {
      List<String> holders = readState(stream, revision());
      assertEquals(3, holders.size());
      for (int i = 0; i < 3; i++) {
        assertTrue(holders.get(i).contains("\"owner\":\"r" + i + "\""), holders.get(i));
      }
    }
  }

  /** The initial state lists only the leases that would produce an event if they ended now. */
  @Test
  void stateContainsLeasesWithKeys() throws Exception {
    String lease = post("leases", "{\"ttl\":\"1h\"}").json().get("id").asText();
    String idle = post("leases", "{\"ttl\":\"1h\"}").json().get("id").asText();
    LONE.http().put("/v1/kv/nodes/1?lease=" + lease, "up");
    try (Stream single = watch(lease + "?kind=lease&initial", LINES);
        Stream prefix = watch("?prefix&kind=lease&initial", LINES);
        Stream withoutKeys = watch(idle + "?kind=lease&initial", LINES)) {
      String running = "{\"type\":\"running\",\"lease\":\"" + lease + "\"}";
      assertEquals(List.of(running), readState(single, revision()));
      assertEquals(List.of(running), readState(prefix, revision()));
      assertEquals(List.of(), readState(withoutKeys, revision()));
      long stateRevision = revision();
      LONE.http().delete("/v1/leases/" + lease);
      assertEquals(
          List.of(running.replace("running", "revoked")), nextChange(single, stateRevision + 1));
      assertEquals(
          List.of(running.replace("running", "revoked")), nextChange(prefix, stateRevision + 1));
    }
  }

  @Test
  void stateContainsTheFounders() throws Exception {
    Waiting.until(
        "the node has announced its address",
        () -> LONE.node().coordinator.view().members().address(LONE.node().id) != null);
    String founder =
        "{\"type\":\"added\",\"member\":\"n1\",\"role\":\"voter\",\"client\":\"http://n1\"}";
    try (Stream stream = watch("?prefix&kind=member&initial", LINES);
        Stream single = watch("n1?kind=member&initial", LINES)) {
      assertEquals(List.of(founder), readState(stream, revision()));
      assertEquals(List.of(founder), readState(single, revision()));
      long stateRevision = revision();
      post(
          "cluster/members",
          "{\"id\":\"n4\",\"peer\":\"127.0.0.1:9000\",\"client\":\"http://h:1\","
              + "\"storage_id\":\"0123456789abcdef0123456789abcdef\"}");
      List<String> added = nextChange(stream, stateRevision + 1);
      try (Stream later = watch("?prefix&kind=member&initial", LINES)) {
        assertEquals(List.of(founder, added.getFirst()), readState(later, stateRevision + 1));
      }
    }
  }

  @Test
  void watchResumesFromTheIdOfSynced() throws Exception {
    post("locks/a:acquire", "{\"ttl\":\"1h\"}");
    long stateRevision = revision();
    String synced;
    try (Stream stream = watch("?prefix&kind=lock&initial")) {
      assertTrue(
          stream
              .next()
              .startsWith("event: state\ndata: {\"revision\":" + stateRevision + ",\"items\":"));
      synced = stream.next();
      assertEquals(
          "id: " + stateRevision + "\nevent: synced\ndata: {\"revision\":" + stateRevision + "}",
          synced,
          "synced has an id");
    }
    post("locks/b:acquire", "{\"ttl\":\"1h\"}");
    post("locks/c:acquire", "{\"ttl\":\"1h\"}");
    try (Stream stream =
        watch("?prefix&kind=lock&initial", LINES, "Last-Event-ID: " + stateRevision)) {
      assertTrue(
          nextChange(stream, stateRevision + 1).getFirst().contains("\"lock\":\"b\""),
          "a resumed watch does not repeat the state");
      assertTrue(nextChange(stream, stateRevision + 2).getFirst().contains("\"lock\":\"c\""));
    }
  }

  @Test
  void eachWatchOfAStreamBeginsWithItsState() throws Exception {
    post("locks/a:acquire", "{\"ttl\":\"1h\"}");
    long token =
        post("elections/e:campaign", "{\"ttl\":\"1h\",\"value\":\"x\"}")
            .json()
            .get("token")
            .asLong();
    long stateRevision = revision();
    String watches =
        "{\"watches\":[{\"id\":\"l\",\"kind\":\"lock\",\"prefix\":\"\",\"initial\":true},"
            + "{\"id\":\"e\",\"kind\":\"election\",\"name\":\"e\",\"initial\":true},"
            + "{\"id\":\"m\",\"kind\":\"member\",\"prefix\":\"\",\"initial\":true}]}";
    try (Stream stream =
        new Stream(LONE.http().connect(), "POST", "/v1/watch", watches, new String[] {LINES})) {
      List<String> messages = new ArrayList<>();
      for (int i = 0; i < 6; i++) {
        JsonNode line = next(stream);
        assertEquals(stateRevision, line.get("revision").asLong());
        messages.add(
            line.get("watch").asText()
                + " "
                + line.get("event").asText()
                + " "
                + line.at("/items/0/type").asText());
      }
      assertEquals(
          new TreeSet<>(
              List.of(
                  "l state acquired",
                  "l synced ",
                  "e state elected",
                  "e synced ",
                  "m state added",
                  "m synced ")),
          new TreeSet<>(messages));
      post("elections/e:resign", "{\"token\":" + token + "}");
      JsonNode resigned = next(stream);
      assertEquals("e", resigned.get("watch").asText());
      assertEquals(stateRevision + 1, resigned.get("revision").asLong());
    }
  }

  /** There are more free locks than the node examines in one step. */
  @Test
  void heldLockIsFoundAmongManyFreeOnes() throws Exception {
    for (int i = 0; i < 140 * LOCKS_PER_REQUEST; i += LOCKS_PER_REQUEST) {
      long token = acquire(i, "");
      post("locks/%06d:release".formatted(i), "{\"token\":" + token + "}");
    }
    post("locks/z:acquire", "{\"ttl\":\"1h\"}");
    try (Stream stream = watch("?prefix&kind=lock&initial", LINES)) {
      List<String> held = readState(stream, revision());
      assertEquals(1, held.size());
      assertTrue(held.getFirst().contains("\"lock\":\"z\""), held.getFirst());
    }
  }

  private static long acquire(int from, String suffix) throws Exception {
    StringBuilder names = new StringBuilder();
    for (int i = from; i < from + LOCKS_PER_REQUEST; i++) {
      names.append(i == from ? "" : ",").append("\"%06d%s\"".formatted(i, suffix));
    }
    return post("locks:acquire", "{\"ttl\":\"1h\",\"names\":[" + names + "]}")
        .json()
        .get("token")
        .asLong();
  }

  /**
   * The state exceeds the buffers of the connection, and the client does not read. So the changes
   * happen before {@code synced} is sent.
   */
  @Test
  void changesDuringTheStateAreSentOnceAfterIt() throws Exception {
    String suffix = "n".repeat(900);
    int locks = 320 * LOCKS_PER_REQUEST;
    for (int i = 0; i < locks; i += LOCKS_PER_REQUEST) {
      acquire(i, suffix);
    }
    long stateRevision = revision();
    try (Stream slow = watch("0?prefix&kind=lock&initial", LINES)) {
      JsonNode line = slow.nextJson();
      acquire(locks, "");
      String last = "%06d%s".formatted(locks - 1, suffix);
      assertEquals(
          200, LONE.http().force("/v1/locks/" + last + "?force=true&reason=test").status());
      long after = revision();
      int seen = 0;
      int frames = 0;
      for (; line.get("event").asText().equals("state"); line = slow.nextJson()) {
        assertEquals(stateRevision, line.get("revision").asLong());
        assertTrue(line.get("items").size() <= 256, "a message has at most 256 items");
        for (JsonNode item : line.get("items")) {
          assertEquals("acquired", item.get("type").asText());
          assertEquals("%06d%s".formatted(seen, suffix), item.get("lock").asText());
          seen++;
        }
        frames++;
      }
      assertEquals(locks, seen);
      assertTrue(frames > 40, "several messages: " + frames);
      assertEquals("{\"event\":\"synced\",\"revision\":" + stateRevision + "}", line.toString());
      assertEquals(LOCKS_PER_REQUEST, nextChange(slow, stateRevision + 1).size());
      assertTrue(nextChange(slow, after).toString().contains("\"type\":\"forced\""));
      assertEquals(stateRevision + 2, after);
    }
  }
}

package io.lockstep.http.keys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.Compaction;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.RawHttpClient.Stream;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.openapi.Contract;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Contract (Times and authors), over HTTP. Each test uses keys of its own. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ChangesTest {
  private static final String LINES = "Accept: application/x-ndjson";

  private final Contract contract = new Contract();
  private final HttpTestNode node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0));
  private final RawHttpClient http = node.client();
  private String boss = "";
  private String ann = "";

  @BeforeAll
  void enforcePermissions() {
    TestUsers users = new TestUsers(node);
    boss = users.administrator();
    KeyRange team = KeyRange.prefix(Bytes.utf8("team/"));
    ann = users.user("ann", new Permission(ObjectKind.KEY, team, true, true, false));
    users.mode(AuthMode.ENFORCE);
  }

  @AfterEach
  void responsesAreAsDocumented() {
    assertEquals(List.of(), contract.faults());
  }

  @AfterAll
  void stop() {
    node.close();
  }

  private JsonNode get(int status, String target, String user) throws IOException {
    Response response = http.get(target, user);
    assertEquals(status, response.status(), response.text());
    contract.check("GET", target, response);
    return response.json();
  }

  private JsonNode get(String target) throws IOException {
    return get(200, target, boss);
  }

  private JsonNode post(String target, String body) throws IOException {
    Response response = http.post(target, body.replace('\'', '"'), boss);
    assertEquals(2, response.status() / 100, response.text());
    return response.json();
  }

  /** Puts a key, and returns it. Later revisions have later times. */
  private JsonNode put(String key, String value, String user) throws IOException {
    assertEquals(2, http.put("/v1/kv/" + key, value, user).status() / 100);
    JsonNode written = get("/v1/kv/" + key);
    Waiting.until(
        "the clock has advanced", () -> Instant.now().minusMillis(1).isAfter(timeOf(written)));
    return written;
  }

  private static Instant timeOf(JsonNode json) {
    return Instant.parse(json.get("time").asText());
  }

  /** The changes on all pages, each as its key and its type. */
  private List<String> changes(String target, String user) throws IOException {
    List<String> all = new ArrayList<>();
    String after = "";
    JsonNode page;
    do {
      page = get(200, target + after, user);
      page.get("changes")
          .forEach(c -> all.add(c.get("key").asText() + " " + c.get("type").asText()));
      after = "&after=" + page.path("next").asText();
    } while (page.get("more").asBoolean());
    return all;
  }

  @Test
  void historyOfAKeyNamesEachAuthorAndThePreviousValue() throws IOException {
    JsonNode first = put("team/a", "1", boss);
    put("team/ab", "other", boss);
    JsonNode second = put("team/a", "2", ann);
    http.delete("/v1/kv/team/a", boss);
    assertEquals("ann", second.get("author").asText());
    JsonNode changes = get(200, "/v1/changes/team/a?order=newest", ann).get("changes");
    assertEquals(3, changes.size());
    assertEquals("delete", changes.at("/0/type").asText());
    assertEquals("boss", changes.at("/0/author").asText());
    assertEquals("ann", changes.at("/0/previous/author").asText());
    assertEquals(second.get("time"), changes.at("/1/time"));
    assertEquals("1", changes.at("/1/previous/value").asText());
    assertEquals(first.get("time"), changes.at("/1/previous/time"));
    assertFalse(changes.get(2).has("previous"));
  }

  @Test
  void userGetsOnlyTheChangesThatItMayRead() throws IOException {
    long since = put("secret", "1", boss).get("mod_revision").asLong() - 1;
    put("team/open", "1", boss);
    String all = "/v1/changes/?prefix&since=" + since;
    assertEquals(List.of("secret put", "team/open put"), changes(all, boss));
    assertEquals(List.of("team/open put"), changes(all, ann));
    get(403, "/v1/changes/secret", ann);
    get(401, all, "Authorization: Bearer lockstep_0123_wrong");
  }

  @Test
  void timeInAnySpellingSelectsTheSameRevision() throws IOException {
    Instant time = timeOf(put("at/a", "1", boss));
    put("at/a", "2", boss);
    put("at/b", "2", boss);
    String offset = time.atOffset(ZoneOffset.ofHours(2)).toString();
    String spaced = time.toString().replace("T", "%20").replace('Z', 'z');
    for (String text : List.of(time.toString(), offset, offset.replace("+", "%2B"), spaced)) {
      assertEquals("1", get("/v1/kv/at/a?at_time=" + text).get("value").asText(), text);
    }
    assertEquals(1, get("/v1/kv/at/?prefix&at_time=" + time).get("count").asInt());
    assertEquals(1, get("/v1/kv/at/?keys&at_time=" + time).get("keys").size());
    assertEquals("2", get("/v1/kv/at/a?at_time=0s").get("value").asText());
    get(404, "/v1/kv/at/b?at_time=" + time, boss);
    assertEquals(
        List.of("at/a put", "at/b put"),
        changes("/v1/changes/at/?prefix&since_time=" + time, boss));
  }

  @Test
  void wrongParameterIsRefusedByName() throws IOException {
    for (String target :
        List.of(
            "/v1/kv/a?at_time=2026-12-26T03:00:00",
            "/v1/kv/a?at_time=2026-13-26T03:00:00Z",
            "/v1/kv/a?at_time=15",
            "/v1/kv/a?at_time=",
            "/v1/kv/a?at_revision=1&at_time=1m",
            "/v1/kv/a?since=1&at_time=1m",
            "/v1/changes/a?since=1&since_time=1m",
            "/v1/changes/a?order=up",
            "/v1/changes/a?after=7",
            "/v1/changes/a?after=7.",
            "/v1/watch/a?kind=lock&previous=1")) {
      String last = target.replaceAll(".*[?&]|=[^=]*$", "");
      assertEquals(last, get(400, target, boss).get("parameter").asText(), target);
    }
  }

  @Test
  void timeBeforeTheHistoryFailsAReadAndMakesAListIncomplete() throws IOException {
    JsonNode old = put("old", "1", boss);
    put("newer", "1", boss);
    JsonNode latest = put("newer", "2", boss);
    Compaction.keepRevisions(node, 1);
    Compaction.compactTo(node, latest.get("mod_revision").asLong() - 1);
    assertEquals(old, get("/v1/kv/old"));
    JsonNode problem = get(410, "/v1/kv/old?at_time=" + timeOf(old), boss);
    assertEquals(latest.get("time"), problem.get("oldest_time"));
    JsonNode page = get("/v1/changes/?prefix&since_time=1d");
    assertFalse(page.get("complete").asBoolean());
    assertEquals("1", page.at("/changes/0/previous/value").asText());
    assertTrue(get("/v1/changes/?prefix&since_time=" + timeOf(latest)).get("complete").asBoolean());
  }

  @Test
  void pagesContinueInsideARevisionInBothOrders() throws IOException {
    List<String> keys = IntStream.range(1_000, 3_500).mapToObj(i -> "many/" + i).toList();
    for (int i = 0; i < keys.size(); i += 100) {
      post(
          "/v1/txn",
          keys.subList(i, i + 100).stream()
              .map(key -> "{'put':'" + key + "','value':'v'}")
              .collect(Collectors.joining(",", "{'then':[", "]}")));
    }
    assertEquals(200, http.delete("/v1/kv/many/?prefix", boss).status());
    List<String> all = new ArrayList<>();
    List.of(" put", " delete").forEach(type -> keys.forEach(key -> all.add(key + type)));
    String target = "/v1/changes/many/?prefix&limit=777";
    assertEquals(all, changes(target, boss));
    assertEquals(all.reversed(), changes(target + "&order=newest", boss));
    List<String> ofOne = List.of("many/1001 put", "many/1001 delete");
    assertEquals(ofOne, changes("/v1/changes/many/1001?limit=1", boss));
    assertEquals(ofOne.reversed(), changes("/v1/changes/many/1001?order=newest", boss));
  }

  @Test
  void largePreviousValuesEndAPageAndArriveWholeInAWatch() throws IOException {
    String large = "x".repeat(400_000);
    for (int i = 0; i < 3; i++) {
      put("large/" + i, large, boss);
    }
    long revision = http.delete("/v1/kv/large/?prefix", boss).json().get("revision").asLong();
    JsonNode page = get("/v1/changes/large/?prefix&since=" + (revision - 1));
    assertEquals(2, page.get("changes").size());
    assertTrue(page.get("more").asBoolean());
    String target = "/v1/watch/large/?prefix&previous&from=" + revision;
    try (Stream watch = new Stream(http.connect(), target, new String[] {LINES, boss})) {
      assertEquals(large, nextChange(watch).at("/events/2/previous/value").asText());
    }
  }

  @Test
  void watchShowsTimeAndAuthorAndOnRequestThePreviousValue() throws IOException {
    put("team/w", "1", boss);
    JsonNode second = put("team/w", "2", ann);
    String watch =
        "{'id':'%s','key':'team/w','previous':%s,'from':" + second.get("mod_revision") + "}";
    String body =
        "{'watches':[" + watch.formatted("a", true) + "," + watch.formatted("b", false) + "]}";
    String json = body.replace('\'', '"');
    try (Stream both =
        new Stream(http.connect(), "POST", "/v1/watch", json, new String[] {LINES, ann})) {
      for (JsonNode change : List.of(nextChange(both), nextChange(both))) {
        assertEquals(second.get("time"), change.get("time"));
        assertEquals("ann", change.get("author").asText());
        String expected = change.get("watch").asText().equals("a") ? "1" : "";
        assertEquals(expected, change.at("/events/0/previous/value").asText());
      }
    }
  }

  private static JsonNode nextChange(Stream watch) throws IOException {
    JsonNode frame = watch.nextJson();
    while (frame.get("event").asText().equals("progress")) {
      frame = watch.nextJson();
    }
    return frame;
  }

  @Test
  void holdersWaitersAndLastHoldersHaveTheirUser() throws IOException {
    JsonNode grant = post("/v1/locks/l:acquire", "{'ttl':'1h','mode':'shared'}");
    post("/v1/locks/l:acquire", "{'ttl':'1h','keep':true,'queue_ttl':'1h'}");
    JsonNode lock = get("/v1/locks/l");
    assertEquals("boss", lock.at("/holders/0/user").asText());
    assertTrue(lock.at("/holders/0").has("held_for_ms"));
    assertEquals("boss", lock.at("/queue/0/user").asText());
    post("/v1/locks/l:release", "{'token':" + grant.get("token") + "}");
    assertEquals("boss", get("/v1/locks/l").get("user").asText());
    assertEquals("boss", get("/v1/locks/l?history").at("/history/0/user").asText());

    JsonNode permit = post("/v1/semaphores/s:acquire", "{'ttl':'1h','limit':2}");
    assertEquals("boss", get("/v1/semaphores/s").at("/holders/0/user").asText());
    http.delete("/v1/leases/" + permit.get("lease").asText(), boss);
    assertEquals("boss", get("/v1/semaphores/s?history").at("/history/0/user").asText());

    post("/v1/elections/e:campaign", "{'ttl':'1h'}");
    assertEquals("boss", get("/v1/elections/e").get("user").asText());
    assertEquals(0, get("/v1/elections/e?history").get("history").size());
  }
}

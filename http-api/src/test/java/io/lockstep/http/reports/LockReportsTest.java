package io.lockstep.http.reports;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.kv.watch.LockTimes;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LockReportsTest {
  private static final String FAIL = "Lockstep-On-Deadlock:  Fail";

  @AutoClose
  private final HttpTestNode node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0));

  private final RawHttpClient http = node.client();
  private final TestUsers users = new TestUsers(node);

  private JsonNode get(String target, String... headers) throws IOException {
    Response response = http.get(target, headers);
    assertEquals(200, response.status(), response.text());
    return response.json();
  }

  private JsonNode acquire(String name, String owner, String... headers) throws IOException {
    Response response =
        http.post(
            "/v1/locks/" + name + ":acquire",
            "{\"ttl\":\"1h\",\"keep\":true,\"queue_ttl\":\"1h\",\"owner\":\"" + owner + "\"}",
            headers);
    assertEquals(2, response.status() / 100, response.text());
    return response.json();
  }

  private static String holding(JsonNode grant) {
    return "Lockstep-Holding: " + grant.get("lease").asText() + " : " + grant.get("token") + ", ";
  }

  private String user(String name, String prefix) {
    return users.user(
        name,
        new Permission(ObjectKind.LOCK, KeyRange.prefix(Bytes.utf8(prefix)), true, true, false));
  }

  private List<String> problems(String... headers) throws IOException {
    return get("/v1/lock-reports/problems", headers).findValuesAsText("text");
  }

  @Test
  void reportsShowOnlyTheNamesThatTheUserMayRead() throws IOException {
    String all = user("all", "");
    String some = user("some", "stock");
    String none = user("none", "other");
    users.mode(AuthMode.ENFORCE);
    JsonNode stock = acquire("stock", "billing@a", all);
    acquire("stock", "shop@b", all, holding(acquire("orders", "shop@b", all)));
    acquire("orders", "billing@a", all, holding(stock));
    Waiting.until("the report", () -> !problems(all).isEmpty());
    String text =
        "Deadlock: billing@a holds stock and waits for orders;"
            + " shop@b holds orders and waits for stock";
    assertEquals(List.of(text), problems(all));
    assertEquals(List.of(text.replace("orders", "another lock")), problems(some));
    assertEquals(List.of(), problems(none));
    assertEquals(List.of("stock"), get("/v1/lock-reports/top", some).findValuesAsText("name"));
    assertEquals(
        List.of("stock"), get("/v1/changes/?prefix&kind=lock", some).findValuesAsText("name"));
    assertEquals(2, get("/v1/lock-reports/timeline", some).get("lanes").size());
    assertEquals(0, get("/v1/lock-reports/timeline", none).get("lanes").size());
  }

  @Test
  void namingTheGrantOfAnotherUserEndsNoWait() throws IOException {
    String ann = user("ann", "");
    String eve = user("eve", "");
    users.mode(AuthMode.ENFORCE);
    JsonNode busy = acquire("b", "ann2", ann);
    JsonNode wait = acquire("b", "ann1", ann, FAIL, holding(acquire("a", "ann1", ann)));
    acquire("a", "eve", eve, holding(busy));
    // This later deadlock shows that a search has seen the false one.
    acquire("own", "eve", eve, holding(acquire("own", "eve", eve)));
    Waiting.until("the report", () -> !problems(ann).isEmpty());
    assertEquals(List.of(), node.coordinator.deadlocks().breakable());
    assertEquals(202, http.get("/v1/locks/b?ticket=" + wait.get("ticket").asText(), ann).status());
  }

  @Test
  void retryOfAFailedWaitGetsTheCycleAgain() throws IOException {
    users.mode(AuthMode.OFF);
    String holding = holding(acquire("l", "me"));
    for (int attempt = 0; attempt < 2; attempt++) {
      JsonNode problem =
          http.post(
                  "/v1/locks/l:acquire",
                  "{\"wait\":\"30s\",\"owner\":\"me\"}",
                  holding,
                  FAIL,
                  "Idempotency-Key: k")
              .json();
      assertTrue(
          problem.get("detail").asText().contains("me holds l and waits for l"), problem::toString);
      assertEquals("not_applied", problem.get("outcome").asText());
    }
    assertEquals(
        List.of("granted", "deadlock"), get("/v1/changes/l?kind=lock").findValuesAsText("type"));
  }

  @Test
  void overdueHolderIsReportedAndHistoryListsEachGrantOnce() throws IOException {
    users.mode(AuthMode.OFF);
    acquire("l", "hung", "Lockstep-Max-Hold: 20ms");
    acquire("l", "next");
    assertEquals(
        423, http.post("/v1/locks/l:acquire", "{\"wait\":\"50ms\",\"owner\":\"hasty\"}").status());
    Waiting.until("the report", () -> problems().toString().contains("hung has held the lock l"));
    assertEquals(200, http.force("/v1/locks/l?force&reason=stuck").status());
    assertEquals(List.of(), problems());
    JsonNode history = get("/v1/changes/l?kind=lock");
    assertEquals(List.of("hasty", "hung", "next"), history.findValuesAsText("owner"));
    assertEquals(List.of("gave_up", "forced", "granted"), history.findValuesAsText("type"));
    assertEquals(
        history.findValues("waited_ms").stream().mapToLong(JsonNode::asLong).sum(),
        get("/v1/lock-reports/top").at("/items/0/waited_ms").asLong());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Holding: x",
        "Holding: :",
        "Holding: 00000000000000001:0",
        "On-Deadlock: yes",
        "Max-Hold: 5",
        "Job: 5",
        "Owner: %",
        "Waiting: no",
        "Result: expired"
      })
  void wrongHeaderIsNamed(String header) throws IOException {
    Response response = http.post("/v1/locks/l:acquire", "{}", "Lockstep-" + header);
    assertEquals(400, response.status());
    assertTrue(response.text().contains(header.substring(0, header.indexOf(':'))), response.text());
  }

  @Test
  void reportsOfVeryManyGrantsStaySmallAndKeepTheOneThatMatters() throws IOException {
    List<SpanScan.Report> reports =
        List.of(
            new Timeline(1, 1_000_001, 40, false), new WaitRanking(1, Long.MAX_VALUE, 1, false));
    JsonWriter json = new JsonWriter(1_000).begin();
    for (SpanScan.Report report : reports) {
      for (int i = 0; i < 100_000; i++) {
        boolean matters = i == 50_000;
        report.add(
            new SpanScan.Span(
                Bytes.utf8("l" + i),
                "o" + i,
                matters ? LockTimes.Outcome.EXPIRED : LockTimes.Outcome.RELEASED,
                matters ? 900 : 2,
                3,
                10L * i + 10));
      }
      report.write(json);
    }
    assertTrue(json.end().size() < 10_000);
    JsonNode both = new ObjectMapper().readTree(json.toArray());
    assertEquals("[[300,301]]", both.at("/lanes/40/expired").toString());
    assertEquals("l50000", both.at("/items/0/name").asText());
    assertFalse(both.get("exact").asBoolean());
  }

  @Test
  void deadlockThatAClientEndsLeavesOneMark() throws IOException {
    users.mode(AuthMode.OFF);
    JsonNode a = acquire("a", "ann");
    JsonNode first = acquire("a", "bob", holding(acquire("b", "bob")));
    JsonNode second = acquire("b", "ann", holding(a));
    Waiting.until("the marks", () -> node.coordinator.view().contention().deadlocked().size() == 2);

    assertEquals(200, http.delete("/v1/locks/a?ticket=" + first.get("ticket").asText()).status());
    assertEquals(200, http.delete("/v1/locks/b?ticket=" + second.get("ticket").asText()).status());

    assertEquals(
        List.of("deadlock"),
        get("/v1/changes/?prefix&kind=lock").findValuesAsText("result_detail"));
    JsonNode timeline = get("/v1/lock-reports/timeline?by_name");
    assertEquals(List.of("a", "b"), timeline.findValuesAsText("name"));
    assertEquals(
        List.of(1, 0), timeline.findValues("deadlocks").stream().map(JsonNode::size).toList());
  }

  @Test
  void standbyOfAnElectionRanksBelowAShorterWaitThatHasEnded() throws IOException {
    users.mode(AuthMode.OFF);
    for (String name : List.of("calm", "calm", "hot")) {
      String body = "{\"ttl\":\"1h\",\"keep\":true,\"queue_ttl\":\"1h\"}";
      assertEquals(2, http.post("/v1/elections/" + name + ":campaign", body).status() / 100);
    }
    assertEquals(423, http.post("/v1/elections/hot:campaign", "{\"wait\":\"20ms\"}").status());

    String top = "/v1/lock-reports/top?kind=election";
    assertEquals(List.of("hot", "calm"), get(top).findValuesAsText("name"));
    assertEquals(0, get(top + "&until_time=1h").get("items").size());
  }

  @Test
  void waitersBehindAHungHolderRankAboveShortWaitsThatHaveEnded() throws IOException {
    users.mode(AuthMode.OFF);
    for (int i = 0; i <= 30; i++) {
      acquire("jam", "o" + i);
    }
    for (int i = 0; i < 25; i++) {
      acquire("l" + i, "holder");
      assertEquals(423, http.post("/v1/locks/l" + i + ":acquire", "{\"wait\":\"5ms\"}").status());
    }

    JsonNode first = get("/v1/lock-reports/top?limit=20").at("/items/0");

    assertEquals("jam", first.get("name").asText());
    assertEquals(30, first.get("waiting").asInt());
  }

  @Test
  void historyAndRankingIncludeAnOutage() throws IOException {
    users.mode(AuthMode.OFF);
    JsonNode first = acquire("l", "first");
    acquire("l", "second");
    acquire("kept", "third");
    long before = get("/v1/cluster").get("cluster_time_ms").asLong();
    Waiting.until(
        "cluster time advances", () -> get("/v1/cluster").get("cluster_time_ms").asLong() > before);

    node.skipWallTime(Duration.ofMinutes(20));
    http.post("/v1/locks/l:release", "{\"token\":" + first.get("token") + "}");

    JsonNode changes = get("/v1/changes/l?kind=lock").get("changes");
    assertEquals(20, minutes(changes.at("/0/held_ms")), changes::toString);
    assertEquals(20, minutes(changes.at("/1/waited_ms")), changes::toString);
    assertEquals(0, minutes(changes.at("/1/held_ms")), changes::toString);
    assertEquals(20, minutes(get("/v1/changes/kept?kind=lock").at("/changes/0/held_ms")));
    assertEquals(20, minutes(get("/v1/lock-reports/top").at("/items/0/waited_ms")));
  }

  /** Rounds to ten minutes, which hides the time that the test itself takes. */
  private static long minutes(JsonNode millis) {
    return Math.round(millis.longValue() / 600_000.0) * 10;
  }
}

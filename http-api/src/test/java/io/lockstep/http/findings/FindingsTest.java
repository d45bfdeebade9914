package io.lockstep.http.findings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.Trio;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.bytes.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** {@code GET /v1/findings}: its texts, its bounds, and what each user may see. */
class FindingsTest {
  private static final String PATH = "/v1/findings";

  @AutoClose
  private final HttpTestNode node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0));

  private final RawHttpClient http = node.client();

  private JsonNode post(String target, String body) throws IOException {
    Response response = http.post("/v1/" + target, body.replace('\'', '"'));
    assertEquals(2, response.status() / 100, response.text());
    return response.json();
  }

  private List<String> field(String name, String... headers) throws IOException {
    Response response = http.get(PATH, headers);
    assertEquals(200, response.status(), response.text());
    return response.json().findValuesAsText(name);
  }

  private void exhaust(String sequence) throws IOException {
    post("ids/" + sequence + ":set", "{'max':10}");
    post("ids/" + sequence + ":next?count=10", "");
  }

  private void abandon(String group) throws IOException {
    JsonNode joined = post("shards/" + group + ":join", "{'count':2,'worker':'w','ttl':'1h'}");
    http.delete("/v1/leases/" + joined.get("lease").asText());
  }

  @Test
  void healthyNodeHasNone() throws IOException {
    assertEquals("{\"node\":\"n1\",\"findings\":[]}", http.get(PATH).text().strip());
  }

  @Test
  void findingHasItsCodeSeveritySubjectAndTextAndTheWorstIsFirst() throws IOException {
    abandon("mail");
    exhaust("orders");

    assertEquals(List.of("sequence-exhausted", "shards-unserved"), field("code"));
    assertEquals(List.of("critical", "warning"), field("severity"));
    assertEquals(List.of("sequence", "shard"), field("kind"));
    assertEquals(List.of("orders", "mail"), field("name"));
    assertEquals(
        "The group 'mail' has 2 unowned shards. It has no worker: start one, or delete the"
            + " group with 'lockstep shards delete'.",
        field("text").getLast());
    assertEquals(0, http.get("/v1/cluster").json().get("warnings").size());
  }

  @Test
  void manyGroupsGiveTenFindingsAndSayThatThereAreMore() throws IOException {
    for (int i = 0; i < 30; i++) {
      abandon("g" + i);
    }
    List<String> codes = field("code");
    assertEquals(Collections.nCopies(10, "shards-unserved"), codes.subList(0, codes.size() - 1));
    assertEquals("check-incomplete", codes.getLast());
  }

  @Test
  void exhaustedSequenceIsNamedBeforeManyThatAreNearlyExhausted() throws IOException {
    for (int i = 0; i < 15; i++) {
      post("ids/a" + i + ":set", "{'next':95,'max':100}");
    }
    exhaust("z");

    assertEquals("z", field("name").getFirst());
    assertEquals(10, field("name").size());
    assertTrue(field("text").getLast().startsWith("6 other sequences reached 90 %"));
  }

  @Test
  void userLearnsOnlyOfWhatItMayRead() throws IOException {
    for (String name : List.of("mine", "secret")) {
      exhaust(name);
      abandon(name);
      http.put("/v1/quotas/prefixes/" + name, "{\"keys\":1}");
      http.put("/v1/kv/" + name, "");
    }
    TestUsers users = new TestUsers(node);
    users.administrator();
    String team =
        users.user(
            "team",
            read(ObjectKind.SEQUENCE, "mine"),
            read(ObjectKind.SHARD, "mine"),
            read(ObjectKind.KEY, "mine"));
    String monitor = users.user("monitor", read(ObjectKind.CLUSTER, ""));
    String nobody = users.user("nobody");
    users.mode(AuthMode.ENFORCE);

    assertEquals(
        List.of("sequence-exhausted", "shards-unserved", "team-quota"), field("code", team));
    assertEquals(List.of("mine", "mine", "mine"), field("name", team));
    assertEquals(List.of("cluster", "prefix", "prefix"), field("kind", monitor));
    assertEquals(List.of(), field("code", nobody));
    assertEquals(401, http.get(PATH, "Authorization: Bearer unknown").status());
  }

  private static Permission read(ObjectKind kind, String prefix) {
    KeyRange names = prefix.isEmpty() ? Permission.ALL_NAMES : KeyRange.prefix(Bytes.utf8(prefix));
    return new Permission(kind, names, /* read= */ true, /* write= */ false, /* admin= */ false);
  }

  @Test
  void nodeThatLoadsASnapshotSaysSo() throws IOException {
    http.put("/v1/kv/k", "v");
    Runnable end = node.beginLoad();
    try {
      assertTrue(field("code").contains("node-not-ready"));
    } finally {
      end.run();
    }
  }

  @Test
  void followerThatHasLostItsLeaderSaysSoBeforeItsTimeout() throws IOException {
    try (Trio trio = new Trio()) {
      trio.follower.status = trio.follower.raft.status();
      trio.network.disconnect(trio.leader.id);

      JsonNode found = trio.follower.client().get(PATH).json();

      assertEquals(
          List.of("no-leader", "no-spare-voter", "member-disconnected"),
          found.findValuesAsText("code"));
      assertTrue(found.at("/findings/0/text").asText().contains("cannot reach its leader"));
    }
  }

  @Test
  void electionAmongAMajorityDoesNotAdviseARecovery() throws IOException {
    try (Trio trio = new Trio()) {
      HttpTestNode electing = trio.follower;
      electing.status = RaftStatus.beforeStart(electing.id, electing.raft.status().membership());

      List<String> codes = electing.client().get(PATH).json().findValuesAsText("code");

      assertEquals(List.of("no-leader"), codes);
    }
  }

  @Test
  void groupThatWaitsForItsFirstWorkersIsNoProblem() throws IOException {
    post("shards/new:join", "{'count':8,'worker':'w','ttl':'1h','initial_delay':'10m'}");
    assertEquals(8, http.get("/v1/shards/new").json().get("unowned").asInt());
    assertEquals(List.of(), field("code"));
  }

  @Test
  void manualListsEachCodeWithItsSeverity() throws IOException {
    String page = Files.readString(Path.of("../docs/reference/findings.md"));
    String critical = page.substring(page.indexOf("## Critical"), page.indexOf("## Warnings"));
    for (FindingCode code : FindingCode.values()) {
      String row = "| `" + code.text() + "` |";
      assertTrue(page.contains(row), row);
      assertEquals(code.severity() == FindingCode.Severity.CRITICAL, critical.contains(row), row);
    }
  }
}

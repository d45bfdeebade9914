package io.lockstep.http.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.raft.bytes.Bytes;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class JobsTest {
  private static final String JOB = "Lockstep-Job: True";

  @AutoClose
  private final HttpTestNode node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0));

  private final RawHttpClient http = node.client();
  private final TestUsers users = new TestUsers(node);

  @BeforeEach
  void raiseLevel() {
    users.mode(AuthMode.OFF);
  }

  private JsonNode post(int status, String path, String body, String... headers)
      throws IOException {
    var response = http.post("/v1/" + path, body.replace('\'', '"'), headers);
    assertEquals(status, response.status(), response.text());
    return response.json();
  }

  private JsonNode acquire(int status, String name, String... headers) throws IOException {
    return post(status, "locks/" + name + ":acquire", "{'ttl':'1h'}", headers);
  }

  private JsonNode get(String path, String... headers) throws IOException {
    return http.get("/v1/" + path, headers).json();
  }

  @Test
  void releaseGivesItsResultToTheRunAndTheHistory() throws IOException {
    String token = "{'token':" + acquire(200, "a", JOB).get("token") + "}";
    acquire(423, "a");
    acquire(423, "a", "Lockstep-Waiting: true");
    assertEquals(1, get("locks/a").get("refused").asInt());

    post(200, "locks/a:release", token, "Lockstep-Result: Failure ; exit status 3");
    post(200, "locks/a:release", token, "Lockstep-Result: success");

    JsonNode job = get("jobs/a");
    assertEquals("failing", job.get("state").asText());
    assertEquals(1, job.at("/run/refused").asInt());
    assertEquals(
        "exit status 3", get("changes/a?kind=lock").at("/changes/0/result_detail").asText());
    assertFalse(get("locks/a").has("refused"));
  }

  @Test
  void delayedReleaseEndsTheRunAtOnce() throws IOException {
    post(
        200,
        "locks/a:release",
        "{'after':'1h','token':" + acquire(200, "a", JOB).get("token") + "}");
    assertEquals("unknown", get("jobs/a").get("state").asText());
  }

  @Test
  void hungRunAndLastSuccessOutlastFiftyFailures() throws IOException {
    post(200, "once/a:claim", "{'period':'hung','ttl':'1h'}", "Lockstep-Owner: 7%40h+%C3%BC");
    String claim = "{'period':'good','ttl':'1h'}";
    post(200, "once/a:done", "{'token':" + post(200, "once/a:claim", claim).get("token") + "}");
    post(409, "once/a:claim", claim);
    for (int i = 0; i < 55; i++) {
      http.delete(
          "/v1/leases/" + post(200, "once/a:claim", "{'period':'bad'}").get("lease").asText());
    }

    JsonNode job = get("jobs/a");
    assertEquals(50, job.get("runs").size());
    assertEquals("7@h+ü", job.at("/run/owner").asText());
    assertEquals("7@h+ü", get("once/a?period=hung").get("owner").asText());
    assertEquals("good", job.at("/last_success/period").asText());
    assertEquals(0, job.at("/last_success/refused").asInt());
    assertTrue(job.get("failing").asBoolean());
  }

  @Test
  void userSeesAndFillsOnlyItsOwnPartOfTheTable() throws IOException {
    assertEquals(200, http.post("/v1/cluster/limits", "{\"quota_bytes\":33554432}").status());
    String ann = user("ann");
    String bob = user("bob");
    users.mode(AuthMode.ENFORCE);
    for (int i = 0; i < 20; i++) {
      acquire(200, "ann" + i, ann, JOB);
    }
    acquire(200, "ann-nightly", ann, "Lockstep-Job: 24h");
    acquire(200, "bob", bob, JOB);

    JsonNode page = get("jobs?limit=10", ann);
    assertTrue(page.get("full").asBoolean());
    assertEquals(3, get("jobs?after=" + page.get("next").asText(), ann).get("items").size());
    assertEquals(List.of("bob"), get("jobs?limit=1", bob).findValuesAsText("name"));
    assertEquals(404, http.get("/v1/jobs/bob", ann).status());
    assertEquals(403, http.delete("/v1/jobs/bob?kind=lock", ann).status());
    assertEquals(200, http.delete("/v1/jobs/bob?kind=lock", bob).status());
    assertEquals(0, get("jobs", bob).get("items").size());
  }

  private String user(String name) {
    return users.user(
        name, new Permission(ObjectKind.LOCK, KeyRange.prefix(Bytes.utf8(name)), true, true, true));
  }
}

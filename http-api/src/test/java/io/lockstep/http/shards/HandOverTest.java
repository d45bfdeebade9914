package io.lockstep.http.shards;

import static io.lockstep.http.shards.Groups.fieldOfEach;
import static io.lockstep.http.shards.Groups.ok;
import static io.lockstep.http.shards.Groups.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.http.fixture.LoneNode;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests giving back, draining, the delays of a join, and how the status shows them. */
class HandOverTest {
  @RegisterExtension static final LoneNode NODE = LoneNode.standard().perTest();

  private final Groups groups = new Groups(NODE);

  private JsonNode giveBack(String lease, int shard, String reason) throws IOException {
    String body =
        "{'lease':'%s','shards':[{'shard':%d,'token':%d,'reason':'%s'}]}"
            .formatted(lease, shard, groups.token("g", shard), reason);
    return ok(groups.post("g:give-back", body));
  }

  private String groupsWithProblems() throws IOException {
    return fieldOfEach(ok(NODE.http().get("/v1/shards?problems")).get("items"), "name");
  }

  private String history(String... fields) throws IOException {
    return fieldOfEach(ok(NODE.http().get("/v1/changes/g?kind=shard")).get("changes"), fields);
  }

  @Test
  void givenBackShardShowsInTheStatusTheListAndTheHistory() throws Exception {
    groups.join("healthy", 1, "a");
    String a = groups.join("g", 2, "a");
    String b = groups.join("g", 2, "b");
    ok(groups.release("g", a, 1, groups.token("g", 1)));
    assertEquals("", groupsWithProblems());

    assertEquals("1", fieldOfEach(giveBack(a, 0, "disk full"), "moving"));
    ok(groups.release("g", a, 0, groups.token("g", 0)));
    JsonNode group = groups.show("g");
    assertEquals("0 1 false", fieldOfEach(group, "failing", "given_back", "balanced"));
    assertEquals(
        "a 1 disk full, b 0",
        fieldOfEach(group.get("workers"), "worker", "given_back", "last_error"));
    assertEquals(
        "b false disk full a, b",
        fieldOfEach(group.get("shards"), "worker", "failing", "last_error", "failed_worker"));
    assertEquals("g", groupsWithProblems());

    assertEquals("0", fieldOfEach(giveBack(b, 0, "bad record"), "moving"));
    assertEquals("1 0", fieldOfEach(groups.show("g?summary"), "failing", "given_back"));
    assertTrue(history("type", "worker", "reason").endsWith("given_back b bad record"));
  }

  @Test
  void longReasonIsCutBetweenCharacters() throws Exception {
    giveBack(groups.join("g", 1, "a"), 0, "x" + "\\uD83D\\uDE00".repeat(100));
    assertEquals(
        "x" + Character.toString(0x1F600).repeat(49),
        groups.show("g").at("/shards/0/last_error").asText());
  }

  @Test
  void drainAndItsCancellationShowInTheStatusAndTheHistory() throws Exception {
    groups.join("g", 2, "a");
    assertEquals(
        "g 2", fieldOfEach(ok(groups.post("g:drain", "{'workers':['a','a']}")), "name", "owned"));
    assertEquals("1 0", fieldOfEach(groups.show("g?summary"), "draining", "moving"));
    assertEquals("active true", fieldOfEach(groups.show("g").get("workers"), "state", "draining"));
    ok(groups.post("g:drain", "{'workers':['a'],'cancel':true}"));
    assertTrue(history("type", "worker").endsWith("draining a, drain_cancelled a"));
    refused("worker-not-found", groups.post("g:drain", "{'workers':['a','b']}"));
    for (String names : List.of("[]", "['']", "['" + "w".repeat(257) + "']", "'a'", "[1]")) {
      assertEquals(400, groups.post("g:drain", "{'workers':" + names + "}").status(), names);
    }
  }

  @Test
  void groupInItsInitialDelayHasNoProblemButOneWithoutWorkersHas() throws Exception {
    String join =
        "{'count':2,'worker':'a','ttl':'1h','initial_delay':'10m','rebalance_delay':'10m'}";
    ok(groups.post("g:join", join));
    JsonNode group = groups.show("g");
    assertEquals("2 false", fieldOfEach(group, "unowned", "balanced"));
    assertTrue(group.get("starts_in_ms").asLong() > 0);
    assertTrue(group.at("/workers/0/waits_ms").asLong() > 0);
    ok(NODE.http().delete("/v1/leases/" + groups.join("empty", 1, "a")));
    assertFalse(groups.show("empty").get("balanced").asBoolean());
    assertEquals("empty", groupsWithProblems());
    for (String delay : List.of("initial_delay", "rebalance_delay")) {
      refused(
          "duration-out-of-range", groups.post("g:join", "{'worker':'b','" + delay + "':'11m'}"));
    }
  }
}

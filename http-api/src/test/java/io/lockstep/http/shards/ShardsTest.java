package io.lockstep.http.shards;

import static io.lockstep.http.shards.Groups.fieldOfEach;
import static io.lockstep.http.shards.Groups.ok;
import static io.lockstep.http.shards.Groups.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.http.fixture.GrantVerifier;
import io.lockstep.http.fixture.LoneNode;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the routes under {@code /v1/shards}, and guards with shards. */
class ShardsTest {
  @RegisterExtension static final LoneNode NODE = LoneNode.standard().perTest();

  private final Groups groups = new Groups(NODE);
  private RawHttpClient http;

  @BeforeEach
  void connect() {
    http = NODE.http();
  }

  private String shards(String target) throws IOException {
    return fieldOfEach(groups.show(target).get("shards"), "shard", "state", "worker");
  }

  @Test
  void shardMovesOnlyAfterItsReleaseAndGetsALargerToken() throws Exception {
    String lease = groups.join("move", 2, "a");
    long token = groups.token("move", 1);
    groups.join("move", 2, "b");
    assertEquals("0 owned a, 1 moving a", shards("move"));
    assertEquals(
        "2 2 1 false",
        fieldOfEach(groups.show("move"), "worker_count", "owned", "moving", "balanced"));
    assertEquals(
        "0",
        fieldOfEach(refused("shard-not-moving", groups.release("move", lease, 0, token)), "shard"));

    assertEquals("1", fieldOfEach(ok(groups.release("move", lease, 1, token)), "released"));
    assertEquals("0", fieldOfEach(ok(groups.release("move", lease, 1, token)), "released"));

    assertEquals("0 owned a, 1 owned b", shards("move"));
    assertTrue(groups.token("move", 1) > token);
    assertEquals("1 owned b", shards("move?worker=b"));
    assertEquals(
        "b active 1 1",
        fieldOfEach(
            groups.show("move?worker=b").get("workers"), "worker", "state", "target", "owned"));
    assertEquals("[] []", fieldOfEach(groups.show("move?worker=none"), "workers", "shards"));
    assertEquals("true", fieldOfEach(groups.show("move?summary"), "balanced", "workers", "shards"));
  }

  @Test
  void eachFormOfGuardHoldsUntilTheRelease() throws Exception {
    String lease = groups.join("team/guard", 2, "a");
    long token = groups.token("team/guard", 1);
    String other = groups.join("team/guard", 2, "b");
    String guard = "If-Shard: team/guard/1;token=" + token;
    List<String> guards =
        List.of(
            guard,
            guard + ";lease=" + lease,
            "If-Lock: team%2Fguard%2F1;kind=shard;token=" + token);
    String txn =
        "{\"if\":[{\"shard\":\"team/guard/1\",\"token\":"
            + token
            + "}],\"then\":[{\"get\":\"a\"}]}";
    for (String header : guards) {
      ok(http.put("/v1/kv/offset", "1", header));
    }
    ok(http.post("/v1/txn", txn));
    refused("stale-token", http.put("/v1/kv/offset", "1", guard + ";lease=" + other));

    ok(groups.release("team/guard", lease, 1, token));

    for (String header : guards) {
      assertEquals(
          "team/guard/1",
          fieldOfEach(refused("stale-token", http.put("/v1/kv/offset", "2", header)), "shard"));
    }
    refused("conditions-false", http.post("/v1/txn", txn));
  }

  @Test
  void guardWithoutAShardNumberIsRefusedAsMalformed() throws Exception {
    for (String name :
        List.of("orders", "orders/", "/7", "orders/-1", "orders/07", "orders/99999999999")) {
      refused("bad-header", http.put("/v1/kv/a", "", "If-Shard: " + name + ";token=1"));
      refused(
          "bad-field",
          http.post("/v1/txn", "{\"if\":[{\"shard\":\"" + name + "\",\"token\":1}],\"then\":[]}"));
    }
  }

  @Test
  void retriedJoinReturnsTheFirstLeaseUntilItEnds() throws Exception {
    String key = "Idempotency-Key: join";
    String lease = groups.join("retry", 2, "a", key);
    String respelled = "{'ttl':'60m', 'worker':'a', 'count':2.0}";
    assertEquals(lease, fieldOfEach(ok(groups.post("retry:join", respelled, key)), "lease"));
    assertTrue(
        refused("worker-exists", groups.post("retry:join", respelled)).get("expires_in_ms").asLong()
            > 0);
    ok(http.delete("/v1/leases/" + lease));
    assertEquals(
        "applied",
        fieldOfEach(
            refused("lease-expired", groups.post("retry:join", respelled, key)), "outcome"));
  }

  @Test
  void resizeShowsThePreviousCountUntilAllShardsAreReleased() throws Exception {
    String lease = groups.join("all", 1, "a");
    ok(groups.post("all:resize", "{'count':2}"));
    assertEquals("0 moving a, 1 unowned", shards("all").strip());
    assertEquals("2 1", fieldOfEach(groups.show("all"), "count", "previous_count"));

    ok(groups.release("all", lease, 0, groups.token("all", 0)));
    assertEquals("0 owned a, 1 owned a", shards("all"));
    assertFalse(groups.show("all").has("previous_count"));
    refused("bad-field", groups.post("all:resize", "{'count':3,'keep_tasks':'yes'}"));
  }

  @Test
  void resizeChangesTheCountThatJoinsNeed() throws Exception {
    String lease = groups.join("size", 2, "a");
    ok(groups.post("size:resize", "{'count':1,'keep_tasks':true}"));
    assertEquals("0 owned a, 1 moving a", shards("size"));
    ok(groups.release("size", lease, 1, groups.token("size", 1)));
    assertEquals("0 owned a", shards("size"));
    Response old = groups.post("size:join", "{'worker':'b','count':2}");
    assertEquals("2 1", fieldOfEach(refused("count-differs", old), "given", "count"));
    assertEquals(
        "size b 1",
        fieldOfEach(ok(groups.post("size:join", "{'worker':'b'}")), "name", "worker", "count"));
  }

  @Test
  void shardsOfAnAwayWorkerAreReservedUntilItIsRemoved() throws Exception {
    JsonNode joined =
        ok(
            groups.post(
                "away:join",
                "{'worker':'a','count':2,'max':1,'weight':3,'grace':'1h','ttl':'1h'}"));
    refused("name-in-use", http.delete("/v1/shards/away"));
    ok(http.delete("/v1/leases/" + fieldOfEach(joined, "lease")));
    assertEquals("0 reserved a, 1 unowned", shards("away"));
    assertEquals(
        "away 3 1 3600000 1",
        fieldOfEach(
            groups.show("away").get("workers"),
            "state",
            "lease",
            "weight",
            "max",
            "grace_ms",
            "reserved"));

    assertEquals(
        "0", fieldOfEach(ok(groups.post("away:remove", "{'worker':'a'}")), "expires_in_ms"));

    assertEquals("0 unowned, 1 unowned", shards("away"));
    ok(http.delete("/v1/shards/away"));
    refused("group-not-found", http.get("/v1/shards/away"));
  }

  @Test
  void shardThatMovesForLongerThanTheTtlIsOverdue() throws Exception {
    groups.join("late", 2, "a");
    groups.join("late", 2, "b");
    // This advances the time of reads, but not that of the log, so no lease expires.
    NODE.node().clock.advance(2 * 3_600_000);

    JsonNode group = groups.show("late?consistency=stale");

    assertEquals("owned, overdue", fieldOfEach(group.get("shards"), "state"));
    assertEquals("1 1", fieldOfEach(group, "moving", "overdue"));
    assertEquals("1, 0", fieldOfEach(group.get("workers"), "overdue"));
  }

  @Test
  void signedGrantNamesTheShardAndItsWorker() throws Exception {
    String lease = groups.join("sign", 1, "a");
    String other = groups.join("sign", 1, "b");
    Waiting.until(
        "the key is published",
        () -> !http.get("/.well-known/jwks.json").json().get("keys").isEmpty());
    Response signed = groups.post("sign:sign", "{'shard':0,'lease':'" + lease + "'}");
    JsonNode claims =
        new GrantVerifier(
                http.get("/.well-known/jwks.json").json(), signed.header("Lockstep-Cluster"))
            .verify(fieldOfEach(ok(signed), "grant"), 0);
    assertEquals(
        "shard sign/0 a " + lease + " " + groups.token("sign", 0),
        fieldOfEach(claims, "kind", "name", "owner", "lease", "token"));
    for (String body :
        List.of("{'shard':0,'lease':'" + other + "'}", "{'shard':1,'lease':'" + lease + "'}")) {
      assertEquals(
          "null not-held",
          fieldOfEach(ok(groups.post("sign:sign", body)), "grant", "grant_missing"));
    }
  }

  @Test
  void leaseOfAWorkerShowsItsGroup() throws Exception {
    JsonNode lease = ok(http.get("/v1/leases/" + groups.join("leased", 3, "a")));
    assertEquals("shard leased", fieldOfEach(lease.get("preview"), "kind", "name"));
    assertEquals("a", fieldOfEach(lease, "owner"));
  }

  @Test
  void listHasPagesOfSummaries() throws Exception {
    groups.join("list/a", 1, "a");
    groups.join("list/b", 2, "a");
    JsonNode first = ok(http.get("/v1/shards?prefix=list/&limit=1"));
    JsonNode second = ok(http.get("/v1/shards?prefix=list/&after=" + fieldOfEach(first, "next")));
    assertEquals("list/a 1", fieldOfEach(first.get("items"), "name", "owned", "shards"));
    assertEquals("list/b 2", fieldOfEach(second.get("items"), "name", "owned", "shards"));
  }

  @Test
  void largeGroupIsSentInPieces() throws Exception {
    groups.join("g".repeat(255), 10_000, "w".repeat(256));
    Waiting.until(
        "all shards are granted",
        () -> groups.show("g".repeat(255) + "?summary").get("balanced").asBoolean());
    Response response = http.get("/v1/shards/" + "g".repeat(255));
    assertEquals("chunked", response.header("Transfer-Encoding"));
    assertEquals(
        "9999 owned", fieldOfEach(ok(response).get("shards").get(9_999), "shard", "state"));
  }

  @Test
  void badInputIsRefusedAndCreatesNothing() throws Exception {
    for (String field :
        List.of(
            "'count':0",
            "'count':10001",
            "'count':4294967297",
            "'count':'two'",
            "'weight':0",
            "'weight':1001",
            "'max':0",
            "'max':10001")) {
      refused("bad-field", groups.post("bad:join", "{'worker':'a'," + field + "}"));
    }
    refused("bad-field", groups.post("bad:join", "{'count':1}"));
    refused(
        "not-allowed",
        groups.post("bad:join", "{'count':1,'worker':'" + "\\u00e4".repeat(129) + "'}"));
    refused(
        "duration-out-of-range", groups.post("bad:join", "{'count':1,'worker':'a','grace':'61m'}"));
    refused("ttl-out-of-range", groups.post("bad:join", "{'count':1,'worker':'a','ttl':'0s'}"));
    refused("name-length", groups.post("g".repeat(256) + ":join", "{'count':1,'worker':'a'}"));
    refused("unknown-verb", groups.post("bad:leave", "{}"));
    String lease = groups.join("good", 1, "a");
    refused("bad-field", groups.release("good", "x", 0, 1));
    refused("bad-field", groups.release("good", lease, 10_000, 1));
    refused("bad-field", groups.release("good", lease, 0, 0));
    refused("bad-field", groups.post("good:release", "{'lease':'" + lease + "','shards':[]}"));
    refused("bad-header", groups.post("good:resize", "{'count':2}", "If-Shard: good/0;token=1"));
    refused("bad-parameter", http.get("/v1/shards/good?summary&worker=a"));
    refused("group-not-found", http.get("/v1/shards/bad"));
  }

  @Test
  void releaseAcceptsShardsInAnyOrderAndTwice() throws Exception {
    String lease = groups.join("order", 2, "a");
    ok(groups.post("order:remove", "{'worker':'a'}"));
    String grants =
        "[{'shard':1,T},{'shard':0,T},{'shard':1,T}]"
            .replace("T", "'token':" + groups.token("order", 0));
    assertEquals(
        "2",
        fieldOfEach(
            ok(groups.post("order:release", "{'lease':'" + lease + "','shards':" + grants + "}")),
            "released"));
  }
}

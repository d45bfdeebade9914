package io.lockstep.http.openapi;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.Compaction;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.kv.command.Level;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Makes a single node return each problem code that shares its status with other codes. */
final class CodeScript {
  private static final String NO_BODY = "";
  private static final String TOO_LONG = "k".repeat(1_025);

  private final Contract contract;
  private final HttpTestNode node;
  private final RawHttpClient http;

  CodeScript(Contract contract, HttpTestNode node) {
    this.contract = contract;
    this.node = node;
    this.http = node.client();
  }

  void run() throws Exception {
    keys("/v1/kv/held", "/v1/kv/gone");
    keys("/v1/kv?key_b64=aGVsZA", "/v1/kv?key_b64=Z29uZQ");
    counters();
    transactions();
    leases();
    lostGrants();
    leaseWithLostGrant();
    conflictingRequests();
    forgottenGrants();
    movedEnds();
    deadlocks();
    leaderZone();
    watches();
    canceledTickets();
    lowLimits();
    new RevertScript(contract, node).exceedLowLimits();
    expectProblem(
        "member-too-old",
        "POST",
        "/v1/cluster/members",
        "{\"id\":\"n9\",\"peer\":\"127.0.0.1:9000\","
            + "\"storage_id\":\"9123456789abcdef0123456789abcdef\"}",
        "User-Agent: lockstep-node/" + (Level.OLDEST_SERVED - 1));
  }

  /** Sends a request that must be refused with this code. */
  private Response expectProblem(
      String code, String method, String target, String body, String... headers)
      throws IOException {
    Response response = http.call(method, target, body, headers);
    contract.check(method, target, response);
    String actual = response.json().path("code").asText();
    assertEquals(code, actual, () -> method + " " + target + " " + response.text());
    return response;
  }

  /** Sends a request that must succeed. */
  private Response expectSuccess(String method, String target, String body, String... headers)
      throws IOException {
    Response response = http.call(method, target, body, headers);
    contract.check(method, target, response);
    assertEquals(2, response.status() / 100, () -> method + " " + target + " " + response.text());
    return response;
  }

  private void keys(String existing, String missing) throws IOException {
    expectSuccess("PUT", existing, "x");
    expectProblem("key-exists", "DELETE", existing, "", "If-None-Match: *");
    expectProblem("key-missing", "DELETE", missing, "", "If-Match: *");
    expectProblem("stale-token", "DELETE", existing, "", "If-Lock: none;token=7");
    expectProblem(
        "key-not-found", "PUT", missing + (missing.contains("?") ? "&" : "?") + "keep_lease", "x");
    expectProblem("prefix-is-everything", "DELETE", "/v1/kv/?prefix", "");
  }

  private void counters() throws IOException {
    String add = "/v1/counters/count:add";
    expectSuccess("POST", add, "{\"delta\":1}");
    expectProblem("out-of-bounds", "POST", add, "{\"delta\":-2,\"min\":0}");
    expectProblem("bad-field", "POST", add, "{\"delta\":1,\"min\":1,\"max\":0}");
    txn("out-of-bounds", "{\"add\":\"count\",\"delta\":1,\"max\":1}");
    expectProblem("key-exists", "POST", add, "{\"delta\":1}", "If-None-Match: *");
    expectProblem("key-missing", "POST", "/v1/counters/none:add", "{\"delta\":1}", "If-Match: *");
    expectProblem("stale-token", "POST", add, "{\"delta\":1}", "If-Lock: none;token=7");
  }

  private void leaderZone() throws IOException {
    String path = "/v1/cluster:configure";
    expectProblem("bad-field", "POST", path, "{\"leader_zone\":\"two words\"}");
    expectProblem("bad-field", "POST", path, "{\"leader_zone\":\"a\",\"lease_reads\":false}");
    expectSuccess("POST", path, "{\"leader_zone\":\" EU-1 \"}");
    assertEquals(
        "eu-1", expectSuccess("GET", "/v1/cluster", "").json().get("leader_zone").asText());
    expectSuccess("POST", path, "{\"leader_zone\":\"\"}");
  }

  private void deadlocks() throws IOException {
    waitForItself("/v1/locks/self:acquire", "");
    waitForItself("/v1/elections/self:campaign", "");
    waitForItself("/v1/semaphores/self:acquire", "\"limit\":1,");
    waitForItself("/v1/locks:acquire", "\"names\":[\"self1\",\"self2\"],");
    for (String report : List.of("problems", "top", "timeline")) {
      expectSuccess("GET", "/v1/lock-reports/" + report, "");
      String future = "/v1/lock-reports/" + report + "?min_revision=99999";
      expectProblem("revision-not-reached", "GET", future, "", "Request-Timeout: 100ms");
    }
    expectSuccess("GET", "/v1/findings", "");
    expectSuccess("GET", "/v1/changes/?prefix&kind=lock", "");
  }

  private void waitForItself(String path, String fields) throws IOException {
    JsonNode grant =
        expectSuccess("POST", path, "{" + fields + "\"ttl\":\"1h\"}", "Lockstep-Max-Hold: 1ms")
            .json();
    String[] headers = {
      "Lockstep-Holding: " + grant.get("lease").asText() + ":" + grant.get("token"),
      "Lockstep-On-Deadlock: fail"
    };
    Response queued = expectSuccess("POST", path, "{" + fields + "\"keep\":true}", headers);
    expectProblem("deadlock", "GET", queued.header("Location") + "&wait=30s", "");
    expectProblem("deadlock", "POST", path, "{" + fields + "\"wait\":\"30s\"}", headers);
  }

  private void movedEnds() throws IOException {
    String path = "/v1/locks/fixed";
    Response own = expectSuccess("POST", path + ":acquire", "{\"ttl\":\"1h\"}");
    expectSuccess("POST", path + ":renew", token(own) + ",\"ttl\":\"2h\"}");
    expectProblem("ttl-out-of-range", "POST", path + ":renew", token(own) + ",\"ttl\":\"2d\"}");
    String lease = "{\"lease\":\"" + own.json().get("lease").asText() + "\"}";
    Response second = expectSuccess("POST", path + "2:acquire", lease);
    expectProblem("separate-lease", "POST", path + "2:renew", token(second) + ",\"ttl\":\"2h\"}");
    expectProblem(
        "separate-lease", "POST", path + "2:release", token(second) + ",\"after\":\"1h\"}");
    expectSuccess("POST", path + ":release", token(own) + ",\"after\":\"1h\"}");
  }

  private void txn(String code, String steps) throws IOException {
    expectProblem(code, "POST", "/v1/txn", "{\"then\":[" + steps + "]}");
  }

  private void transactions() throws IOException {
    expectSuccess("PUT", "/v1/kv/most", Long.toString(Long.MAX_VALUE));
    txn("counter-overflow", "{\"add\":\"most\",\"delta\":1}");
    txn("key-not-found", "{\"put\":\"absent\",\"value\":\"x\",\"keep_lease\":true}");
    txn("key-length", "{\"put\":\"\",\"value\":\"x\"}");
    txn("prefix-is-everything", "{\"delete\":\"\",\"prefix\":true}");
    txn("ttl-out-of-range", "{\"put\":\"a\",\"value\":\"x\",\"ttl\":\"1ms\"}");
    txn("value-too-large", "{\"put\":\"a\",\"value\":\"" + "x".repeat((512 << 10) + 1) + "\"}");
    txn("too-many-items", list(257, i -> "{\"get\":\"k" + i + "\"}"));
    String lock = "{\"if\":[{\"lock\":\"" + TOO_LONG + "\",\"token\":7}],\"then\":[]}";
    expectProblem("name-length", "POST", "/v1/txn", lock);
    for (int i = 0; i < 3; i++) {
      expectSuccess("PUT", "/v1/kv/large/" + i, "x".repeat(400 << 10));
    }
    txn("transaction-too-large", list(3, i -> "{\"get\":\"large/" + i + "\"}"));
  }

  private static String list(int count, java.util.function.IntFunction<String> item) {
    return IntStream.range(0, count).mapToObj(item).collect(Collectors.joining(","));
  }

  private void leases() throws IOException {
    String labels = "{\"labels\":{";
    expectProblem(
        "not-allowed", "POST", "/v1/leases", labels + "\"" + "n".repeat(65) + "\":\"x\"}}");
    String many = list(17, i -> "\"l" + i + "\":\"x\"");
    expectProblem("too-many-items", "POST", "/v1/leases", labels + many + "}}");
    String ids = list(10_001, i -> "\"0000000000000001ffff\"");
    expectProblem("too-many-items", "POST", "/v1/leases:renew", "{\"ids\":[" + ids + "]}");
    expectProblem("not-allowed", "POST", "/v1/worker-ids/pool:lease", "{\"bits\":17}");
  }

  /** Loses a lock, an election and permits: a forced release of the lock ends their lease. */
  private void lostGrants() throws IOException {
    Response grant = expectSuccess("POST", "/v1/locks/lost:acquire", "{\"ttl\":\"1h\"}");
    String lease = "{\"lease\":" + grant.json().get("lease");
    Response election = expectSuccess("POST", "/v1/elections/lost:campaign", lease + "}");
    Response permits =
        expectSuccess("POST", "/v1/semaphores/lost:acquire", lease + ",\"limit\":1}");
    expectSuccess(
        "DELETE",
        "/v1/locks/lost?force=true&reason=test",
        NO_BODY,
        RawHttpClient.newIdempotencyKey());
    for (String kinds : new String[] {"locks", "elections", "semaphores"}) {
      String tooLong = "/v1/" + kinds + "/lost?force=true&reason=" + "r".repeat(257);
      expectProblem("not-allowed", "DELETE", tooLong, NO_BODY);
    }
    for (String verb : new String[] {"renew", "release"}) {
      expectProblem("grant-lost", "POST", "/v1/locks/lost:" + verb, token(grant) + "}");
      expectProblem("grant-lost", "POST", "/v1/semaphores/lost:" + verb, token(permits) + "}");
    }
    String path = "/v1/elections/lost:";
    expectProblem("grant-lost", "POST", path + "renew", token(election) + "}");
    expectProblem("grant-lost", "POST", path + "resign", token(election) + "}");
    expectProblem("grant-lost", "POST", path + "proclaim", token(election) + ",\"value\":\"v\"}");
    expectProblem("grant-lost", "POST", path + "transfer", token(election) + ",\"to\":\"n2\"}");
  }

  /** Checks both renewals against the description while a lease has a lost grant. */
  private void leaseWithLostGrant() throws IOException {
    JsonNode lease = expectSuccess("POST", "/v1/leases", "{\"ttl\":\"1h\"}").json().get("id");
    expectSuccess("POST", "/v1/locks/taken:acquire", "{\"lease\":" + lease + "}");
    expectSuccess(
        "DELETE",
        "/v1/locks/taken?force=true&reason=test",
        NO_BODY,
        RawHttpClient.newIdempotencyKey());
    expectSuccess("POST", "/v1/leases/" + lease.asText() + ":renew", NO_BODY);
    expectSuccess("POST", "/v1/leases:renew", "{\"ids\":[" + lease + "]}");
  }

  /** Ends so many grants that the state forgets the oldest ones. */
  private void forgottenGrants() throws IOException {
    forgottenGrants("/v1/locks/many", "acquire", "release", "{}");
    forgottenGrants("/v1/semaphores/many", "acquire", "release", "{\"limit\":1}");
    forgottenGrants("/v1/elections/many", "campaign", "resign", "{}");
  }

  private void forgottenGrants(String path, String acquire, String release, String body)
      throws IOException {
    Response first = expectSuccess("POST", path + ":" + acquire, body);
    expectSuccess("POST", path + ":" + release, token(first) + "}");
    for (int i = 0; i < 16; i++) {
      expectSuccess(
          "POST",
          path + ":" + release,
          token(expectSuccess("POST", path + ":" + acquire, body)) + "}");
    }
    expectProblem("grant-forgotten", "POST", path + ":" + release, token(first) + "}");
  }

  private static String token(Response grant) throws IOException {
    return "{\"token\":" + grant.json().get("token");
  }

  private void conflictingRequests() throws IOException {
    String acquire = "/v1/locks:acquire";
    Response both = expectSuccess("POST", acquire, "{\"names\":[\"p\",\"q\"],\"ttl\":\"1h\"}");
    String lease = "{\"lease\":" + both.json().get("lease");
    expectProblem("locks-differ", "POST", "/v1/locks/p:acquire", lease + "}");
    Response shared =
        expectSuccess("POST", "/v1/locks/shared:acquire", "{\"mode\":\"shared\",\"ttl\":\"1h\"}");
    String other = "{\"lease\":" + shared.json().get("lease");
    expectProblem("mode-conflict", "POST", acquire, other + ",\"names\":[\"shared\"]}");
    expectProblem("name-length", "POST", acquire, "{\"names\":[\"x\",\"" + TOO_LONG + "\"]}");
    Response permit =
        expectSuccess("POST", "/v1/semaphores/s:acquire", "{\"limit\":2,\"ttl\":\"1h\"}");
    String twoPermits = "{\"lease\":" + permit.json().get("lease") + ",\"limit\":2,\"permits\":2}";
    expectProblem("permits-differ", "POST", "/v1/semaphores/s:acquire", twoPermits);
  }

  private void watches() throws IOException {
    expectProblem("name-length", "GET", "/v1/watch/" + TOO_LONG + "?kind=lock", NO_BODY);
    String base64 = "a2tr".repeat(2_731);
    expectProblem("name-length", "GET", "/v1/watch?kind=lock&key_b64=" + base64, NO_BODY);
    String lock = "{\"watches\":[{\"id\":\"a\",\"kind\":\"lock\",\"name\":\"" + TOO_LONG + "\"}]}";
    expectProblem("name-length", "POST", "/v1/watch", lock);
    String many = list(1_001, i -> "{\"id\":\"w" + i + "\",\"key\":\"a\"}");
    expectProblem("too-many-items", "POST", "/v1/watch", "{\"watches\":[" + many + "]}");
  }

  /** A retried request does not create a new waiter when its ticket was canceled. */
  private void canceledTickets() throws IOException {
    expectSuccess("POST", "/v1/locks/busy:acquire", "{\"ttl\":\"1h\"}");
    expectSuccess("POST", "/v1/elections/busy:campaign", "{\"ttl\":\"1h\"}");
    canceledTicket("/v1/locks/busy:acquire", "{\"keep\":true}");
    canceledTicket("/v1/elections/busy:campaign", "{\"keep\":true}");
    canceledTicket("/v1/locks:acquire", "{\"names\":[\"busy\",\"idle\"],\"keep\":true}");
    expectSuccess("POST", "/v1/semaphores/busy:acquire", "{\"limit\":1,\"ttl\":\"1h\"}");
    canceledTicket("/v1/semaphores/busy:acquire", "{\"limit\":1,\"keep\":true}");
  }

  private void canceledTicket(String target, String body) throws IOException {
    String key = "Idempotency-Key: place" + target;
    String ticket = expectSuccess("POST", target, body, key).header("Location");
    expectSuccess("DELETE", ticket, NO_BODY);
    expectProblem("ticket-ended", "POST", target, body, key);
  }

  private int queueLength(String target) throws IOException {
    return http.get(target).json().get("queue_length").asInt();
  }

  /** Sets limits so low that a lone node can exceed them. */
  private void lowLimits() throws Exception {
    Compaction.limitToOne(node);
    String lease =
        expectSuccess("POST", "/v1/leases", "{\"ttl\":\"1h\"}").json().get("id").toString();
    String leaseId = lease.replace("\"", "");
    expectSuccess("PUT", "/v1/kv/few/1?lease=" + leaseId, "x");
    expectSuccess("PUT", "/v1/kv/few/2", "x");
    expectProblem("too-many-keys-on-lease", "PUT", "/v1/kv/few/3?lease=" + leaseId, "x");
    expectProblem("too-many-keys-on-lease", "PUT", "/v1/kv?key_b64=YQ&lease=" + leaseId, "x");
    txn("too-many-keys-on-lease", "{\"put\":\"b\",\"value\":\"x\",\"lease\":" + lease + "}");
    expectProblem("too-many-keys", "DELETE", "/v1/kv/few/?prefix", NO_BODY);
    expectProblem("too-many-keys", "DELETE", "/v1/kv?key_b64=ZmV3Lw&prefix", NO_BODY);
    expectSuccess("POST", "/v1/locks/full:acquire", "{\"ttl\":\"1h\"}");
    expectSuccess("POST", "/v1/elections/full:campaign", "{\"ttl\":\"1h\"}");
    expectSuccess("POST", "/v1/semaphores/full:acquire", "{\"limit\":1,\"ttl\":\"1h\"}");
    try (RawHttpClient.Connection waiter = http.connect()) {
      byte[] body = "{\"limit\":1,\"wait\":\"10s\"}".getBytes(UTF_8);
      waiter.send("POST", "/v1/semaphores/full:acquire", body);
      Waiting.until("the request waits", () -> queueLength("/v1/semaphores/full") == 1);
      String another = "{\"limit\":1,\"wait\":\"1s\"}";
      expectProblem("queue-full", "POST", "/v1/semaphores/full:acquire", another);
    }
    expectSuccess("POST", "/v1/locks/full:acquire", "{\"keep\":true}");
    expectSuccess("POST", "/v1/elections/full:campaign", "{\"keep\":true}");
    expectProblem("queue-full", "POST", "/v1/locks/full:acquire", "{\"keep\":true}");
    expectProblem(
        "queue-full", "POST", "/v1/locks:acquire", "{\"names\":[\"full\",\"a\"],\"keep\":true}");
    expectProblem("queue-full", "POST", "/v1/elections/full:campaign", "{\"keep\":true}");
  }
}

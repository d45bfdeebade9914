package io.lockstep.system.upgrade;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import org.awaitility.Awaitility;

/**
 * Writes every kind of state under a prefix, and records the requests that read it. The leases last
 * for a day, except for those that must expire.
 */
public final class EveryState {
  private static final String DAY = "\"ttl\":\"24h\"";

  private final Client client;
  private final String prefix;
  private final SequencedSet<String> reads = new LinkedHashSet<>();

  EveryState(Client client, String prefix) {
    this.client = client;
    this.prefix = prefix;
  }

  /** Writes all state under a prefix through the node with this client port. */
  public static void write(int port, String prefix) {
    try (Client client = new Client(port)) {
      new EveryState(client, prefix).write();
    }
  }

  /** Waits until the cluster has removed the waiter whose connection has ended. */
  static void awaitEndOfConnectedWaiter(Client client, String prefix) {
    String lock = "/v1/locks/" + prefix + "exclusive";
    Awaitility.await()
        .atMost(Duration.ofMinutes(2))
        .until(() -> client.expect(200, "GET", lock, "").number("queue_length") < 3);
  }

  /** Writes all state. Returns the targets of the requests that read it. */
  SequencedSet<String> write() {
    String expiring = expiringLock();
    keys();
    leases();
    locks();
    semaphores();
    elections();
    latchesAndPeriods();
    ids();
    answers();
    awaitExpiry(expiring);
    return reads;
  }

  private String at(String kind, String name) {
    String target = "/v1/" + kind + "/" + prefix + name;
    reads.add(target);
    return target;
  }

  private String lease(String more) {
    return client
        .expect(201, "POST", "/v1/leases", "{" + DAY + more + "}")
        .json()
        .get("id")
        .asText();
  }

  private void keys() {
    client.expect(201, "PUT", at("kv", "text"), "blue");
    client.expect(200, "PUT", at("kv", "text"), "green", "Content-Type", "text/plain");
    client.expect(201, "PUT", at("kv", "%ff%00%fe"), "\u0000\u0001binary");
    client.expect(201, "PUT", at("kv", "empty"), "");
    client.expect(201, "PUT", at("kv", "own-ttl") + "?ttl=24h", "x");
    client.expect(201, "PUT", at("kv", "deleted"), "x");
    client.expect(200, "DELETE", at("kv", "deleted"), "");
    client.expect(201, "PUT", at("kv", "large"), "0123456789abcdef".repeat(64));
    client.post("/v1/counters/" + prefix + "counter:add", "{\"delta\":41}");
    client.post("/v1/counters/" + prefix + "counter:add", "{\"delta\":1}");
    client.post(
        "/v1/txn",
        "{\"then\":[{\"put\":\"%1$st/a\",\"value\":\"x\"},".formatted(prefix)
            + "{\"put\":\"%1$st/b\",\"value\":\"y\",%2$s}]}".formatted(prefix, DAY));
  }

  private void leases() {
    String lease = lease(",\"labels\":{\"host\":\"" + prefix + "db1\",\"zone\":\"a\"}");
    client.expect(201, "PUT", at("kv", "on-lease") + "?lease=" + lease, "x");
    client.post("/v1/locks/" + prefix + "on-lease:acquire", "{\"lease\":\"" + lease + "\"}");
    reads.add("/v1/leases/" + lease + "?attached");
    String ended = lease("");
    client.expect(201, "PUT", at("kv", "on-ended-lease") + "?lease=" + ended, "x");
    client.expect(200, "DELETE", "/v1/leases/" + ended, "");
    reads.add("/v1/leases/" + ended);
  }

  private void locks() {
    String held = at("locks", "exclusive");
    long released = client.post(held + ":acquire", "{" + DAY + "}").get("token").asLong();
    client.post(held + ":release", "{\"token\":" + released + "}");
    client.post(held + ":acquire", "{" + DAY + ",\"owner\":\"a\",\"lock_delay\":\"1h\"}");
    keep(held + ":acquire", ",\"owner\":\"b\"");
    keep(held + ":acquire", ",\"mode\":\"shared\"");
    client.leave("POST", held + ":acquire", "{" + DAY + ",\"wait\":\"60s\",\"owner\":\"c\"}");
    Awaitility.await()
        .until(() -> client.send("GET", held, "").json().get("queue_length").asInt() == 3);
    reads.add(held + "?history");
    String shared = at("locks", "shared");
    client.post(shared + ":acquire", "{" + DAY + ",\"mode\":\"shared\",\"owner\":\"a\"}");
    client.post(shared + ":acquire", "{" + DAY + ",\"mode\":\"shared\",\"owner\":\"b\"}");
    String forced = at("locks", "forced");
    client.post(forced + ":acquire", "{" + DAY + "}");
    client.expect(
        200,
        "DELETE",
        forced + "?force=true&reason=it+hangs",
        "",
        "Idempotency-Key",
        prefix + "force");
    reads.add(forced + "?history");
    String names = "{" + DAY + ",\"names\":[\"%1$sx\",\"%1$sy\"]".formatted(prefix);
    client.post("/v1/locks:acquire", names + ",\"owner\":\"several\"}");
    keep("/v1/locks:acquire", ",\"names\":[\"%1$sw\",\"%1$sx\"]".formatted(prefix));
    at("locks", "w");
    at("locks", "x");
    at("locks", "y");
  }

  /** Creates a waiter that outlives its connection. */
  private void keep(String target, String more) {
    String body = "{" + DAY + ",\"keep\":true,\"queue_ttl\":\"24h\"" + more + "}";
    client.expect(202, "POST", target, body);
  }

  /** Acquires a lock with a short lease. The lock delay keeps it closed after the lease expires. */
  private String expiringLock() {
    String closed = at("locks", "closed");
    client.post(closed + ":acquire", "{\"ttl\":\"1s\",\"lock_delay\":\"1h\",\"owner\":\"lost\"}");
    reads.add(closed + "?history");
    return closed;
  }

  private void awaitExpiry(String closed) {
    Awaitility.await()
        .atMost(Duration.ofSeconds(20))
        .until(
            () -> client.send("GET", closed, "").json().path("state").asText(),
            "lock-delay"::equals);
  }

  private void semaphores() {
    String semaphore = at("semaphores", "api");
    client.post(semaphore + ":acquire", "{" + DAY + ",\"permits\":2,\"limit\":3,\"owner\":\"a\"}");
    client.post(semaphore + ":acquire", "{" + DAY + ",\"permits\":1,\"limit\":3,\"owner\":\"b\"}");
    keep(semaphore + ":acquire", ",\"permits\":3,\"limit\":3");
  }

  private void elections() {
    String election = at("elections", "leader");
    String first = "{" + DAY + ",\"value\":\"http://a\",\"owner\":\"a\",\"priority\":1}";
    long token = client.post(election + ":campaign", first).get("token").asLong();
    keep(election + ":campaign", ",\"owner\":\"b\",\"value\":\"http://b\",\"priority\":-1");
    keep(election + ":campaign", ",\"owner\":\"c\",\"value_base64\":\"AP8=\",\"priority\":7");
    client.post(election + ":proclaim", "{\"token\":" + token + ",\"value\":\"http://a2\"}");
  }

  private void latchesAndPeriods() {
    client.post(at("fences", "disk") + ":advance", "{\"token\":47}");
    String latch = at("latches", "begun");
    client.expect(202, "POST", latch + ":arrive", "{\"parties\":3,\"id\":\"a\"}");
    client.expect(202, "POST", latch + ":arrive", "{\"parties\":3,\"id\":\"b\"}");
    client.post(at("latches", "open") + ":arrive", "{\"parties\":1,\"id\":\"a\"}");
    String once = "/v1/once/" + prefix + "nightly";
    long done = claim(once, "monday");
    client.post(once + ":done", "{\"token\":" + done + "}");
    claim(once, "tuesday");
    reads.add(once + "?period=monday");
    reads.add(once + "?period=tuesday");
    reads.add(once + "?period=wednesday");
  }

  private long claim(String once, String period) {
    String body = "{\"period\":\"" + period + "\"," + DAY + "}";
    return client.post(once + ":claim", body).get("token").asLong();
  }

  private void ids() {
    client.post("/v1/ids/" + prefix + "order:next?count=3", "");
    client.post("/v1/ids/" + prefix + "stamped:next?format=hlc", "");
    String lease = "/v1/worker-ids/" + prefix + "pool:lease";
    client.post(lease, "{\"bits\":2," + DAY + "}");
    String lost = client.post(lease, "{\"bits\":2," + DAY + "}").get("lease").asText();
    client.expect(200, "DELETE", "/v1/leases/" + lost, "");
  }

  private void answers() {
    String key = at("kv", "once");
    client.expect(201, "PUT", key, "x", "Idempotency-Key", prefix + "put");
    client.expect(412, "PUT", key + "?if_revision=1", "x", "Idempotency-Key", prefix + "refused");
    String acquire = "/v1/locks/" + prefix + "noted:acquire";
    client.expect(200, "POST", acquire, "{" + DAY + "}", "Idempotency-Key", prefix + "lock");
    client.expect(
        200, "POST", "/v1/ids/" + prefix + "order:next", "", "Idempotency-Key", prefix + "id");
    for (String request : List.of("put", "refused", "lock", "id", "never")) {
      at("requests", request);
    }
  }
}

package io.lockstep.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.kv.command.Level;
import io.lockstep.system.harness.Http;
import java.time.Duration;
import java.util.List;

/**
 * The state that the tenth level added: bounds of sequences, limits of worker ids, counters that
 * expire, a resize that waits, a claim that keeps out other periods, a release by lease, a client
 * at loopback, and a token that ages during a stop.
 */
final class TenthLevelState extends LevelState {
  private static final long FIRST_ID = 5_000;
  private static final long MAX_ID = 1_000_000;
  private static final String TOKEN_LABEL = "aging";
  private static final Duration TOLERANCE = Duration.ofMinutes(10);
  private static final String WORKER = "{" + DAY + ",\"bits\":1}";

  private final String root;

  TenthLevelState(Client administrator, Team team) {
    super(administrator, team);
    root = prefix + "tenth/";
  }

  @Override
  List<String> write() {
    writeSequences();
    writeWorkerIds();
    writeCounters();
    writeWaitingResize();
    claimInterval(200, "366d");
    forceOneOfTwoHoldersOfAToken();
    writeFromLoopback();
    issueAgingToken();
    return List.of(
        at("ids", "bounded"),
        at("ids", "exhausted"),
        "/v1/ids?prefix=" + prefix,
        "/v1/worker-ids?prefix=" + root,
        at("kv", "expiring"),
        at("kv", "padded"),
        at("shards", "resizing"),
        at("locks", "shared"),
        at("locks", "shared") + "?history",
        at("kv", "loopback"));
  }

  private void writeSequences() {
    administrator.post(
        at("ids", "bounded") + ":set", "{\"next\":%s,\"max\":%s}".formatted(FIRST_ID, MAX_ID));
    administrator.post(at("ids", "bounded") + ":next", "");
    administrator.post(at("ids", "exhausted") + ":set", "{\"max\":3}");
    administrator.post(at("ids", "exhausted") + ":next?count=3", "");
  }

  /** Of the two numbers of the pool, one stays leased, and one is returned with a limit ahead. */
  private void writeWorkerIds() {
    administrator.post("/v1/leases/" + leaseFirstWorkerId().text("lease") + ":renew", "");
    put("tenth/returned-limit", leaseAndReturnWorkerId().get("max_timestamp_ms").asText());
  }

  /** A repetition gets the stored answer. */
  private Http.Answer leaseFirstWorkerId() {
    String lease = at("worker-ids", "pool") + ":lease";
    return administrator.expect(200, "POST", lease, WORKER, "Idempotency-Key", root + "worker");
  }

  private JsonNode leaseAndReturnWorkerId() {
    JsonNode worker = administrator.post(at("worker-ids", "pool") + ":lease", WORKER);
    administrator.expect(200, "DELETE", "/v1/leases/" + worker.get("lease").asText(), "");
    return worker;
  }

  /** How far a renewal puts the limit of a worker id ahead. */
  private Duration reachOfLimit() {
    boolean isBounded = read("/v1/cluster").get("level").asInt() >= Level.ELEVENTH;
    return isBounded ? Duration.ofSeconds(30) : Duration.ofDays(1);
  }

  private void writeCounters() {
    administrator.post(at("counters", "expiring") + ":add", "{" + DAY + ",\"delta\":7}");
    put("tenth/padded", " 40\n");
    administrator.post(at("counters", "padded") + ":add", "{\"delta\":1}");
    // As text, 41 would be less than 9.
    administrator.post(
        "/v1/txn",
        """
        {"if":[{"key":"%1$spadded","op":">","value":9}],"then":[{"add":"%1$spadded","delta":1}]}
        """
            .formatted(root));
  }

  private void writeWaitingResize() {
    String group = at("shards", "resizing");
    administrator.post(group + ":join", "{" + DAY + ",\"worker\":\"w1\",\"count\":2}");
    administrator.post(group + ":resize", "{\"count\":4,\"if_count\":2}");
  }

  /** The period is past, so the cluster replaces it by the present one of this length. */
  private Http.Answer claimInterval(int status, String length) {
    String claim = at("once", "interval") + ":claim";
    String body = "{" + DAY + ",\"period\":\"1970-01-01T00:00:00Z\"}";
    return administrator.expect(status, "POST", claim, body, "Lockstep-Period-Length", length);
  }

  /** Readers that wait for a writer get the lock in one step, and so with one token. */
  private void forceOneOfTwoHoldersOfAToken() {
    String lock = at("locks", "shared");
    JsonNode writer = administrator.post(lock + ":acquire", "{" + DAY + "}");
    for (String owner : List.of("forced", "staying")) {
      String reader =
          "{%s,\"mode\":\"shared\",\"keep\":true,\"queue_ttl\":\"24h\",\"owner\":\"%s\"}"
              .formatted(DAY, owner);
      administrator.expect(202, "POST", lock + ":acquire", reader);
    }
    administrator.post(lock + ":release", "{\"token\":" + writer.get("token") + "}");
    JsonNode holder = read(lock).at("/holders/0");
    String force = lock + "?force&reason=it+hangs&token=" + holder.get("token");
    assertCode("ambiguous-token", administrator.send("DELETE", force, ""));
    administrator.expect(200, "DELETE", force + "&lease=" + holder.get("lease").asText(), "");
  }

  private void writeFromLoopback() {
    setMode(administrator, "trust-loopback");
    administrator.with("").expect(201, "PUT", at("kv", "loopback"), "trusted");
    setMode(administrator, "enforce");
  }

  static void setMode(Client administrator, String mode) {
    administrator.post("/v1/auth", "{\"mode\":\"" + mode + "\"}");
  }

  private void issueAgingToken() {
    String body = "{" + Team.LONGEST_TTL + ",\"label\":\"" + TOKEN_LABEL + "\"}";
    administrator.expect(201, "POST", "/v1/users/" + prefix + "bob:issue", body);
    put("tenth/token-expiry", Long.toString(expiryOfAgingToken()));
  }

  /** In milliseconds since 1970. */
  private long expiryOfAgingToken() {
    JsonNode token =
        read("/v1/users/" + prefix + "bob")
            .get("tokens")
            .valueStream()
            .filter(one -> one.get("label").asText().equals(TOKEN_LABEL))
            .findFirst()
            .orElseThrow();
    return System.currentTimeMillis() + token.get("expires_in_ms").asLong();
  }

  @Override
  void assertWorks() {
    assertEquals(MAX_ID, read(at("ids", "bounded")).get("max").asLong());
    assertEquals(42, number("padded"));
    assertEquals("anonymous", read(at("kv", "loopback")).get("author").asText());
    // The write also brings the time of the state up to date.
    administrator.post("/v1/touch/" + root + "expiring", "");
    Duration moved = Duration.ofMillis(expiryOfAgingToken() - number("token-expiry"));
    assertTrue(moved.abs().compareTo(TOLERANCE) <= 0, () -> "the expiry has moved by " + moved);
  }

  @Override
  void assertGrantsWork() {
    long id = administrator.post(at("ids", "bounded") + ":next", "").get("first").asLong();
    assertTrue(id > FIRST_ID && id <= MAX_ID, () -> "the id is " + id);
    assertCode("ids-exhausted", administrator.send("POST", at("ids", "exhausted") + ":next", ""));

    Http.Answer first = leaseFirstWorkerId();
    JsonNode renewed = administrator.post("/v1/leases/" + first.text("lease") + ":renew", "");
    long grantMillis = first.number("max_timestamp_ms") - Duration.ofDays(1).toMillis();
    long renewalMillis = renewed.get("max_timestamp_ms").asLong() - reachOfLimit().toMillis();
    assertTrue(renewalMillis > grantMillis, renewed::toString);
    JsonNode successor = leaseAndReturnWorkerId();
    assertTrue(
        successor.get("min_timestamp_ms").asLong() >= number("returned-limit"),
        successor::toString);

    assertEquals(2, read(at("shards", "resizing")).get("previous_count").asInt());
    assertCode("period-running", claimInterval(423, "1s"));
    assertEquals(List.of("staying"), read(at("locks", "shared")).findValuesAsText("owner"));
  }

  private long number(String name) {
    return Long.parseLong(read(at("kv", name)).get("value").asText());
  }

  private JsonNode read(String target) {
    return administrator.expect(200, "GET", target, "").json();
  }

  private String at(String kind, String name) {
    return "/v1/" + kind + "/" + root + name;
  }
}

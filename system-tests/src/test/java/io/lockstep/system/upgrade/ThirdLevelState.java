package io.lockstep.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.system.harness.Http;
import java.util.List;

/**
 * The state that the third level added. Times and authors need no request: every write has them.
 */
final class ThirdLevelState extends LevelState {
  /** One byte more than lower levels allow. */
  private static final String LARGE_VALUE = "x".repeat((512 << 10) + 1);

  ThirdLevelState(Client administrator, Team team) {
    super(administrator, team);
  }

  @Override
  List<String> write() {
    administrator.post("/v1/counters/" + prefix + "stock:add", "{\"delta\":2,\"min\":0,\"max\":5}");
    writeInSession(1, 201);
    writeInSession(2, 200);
    revert();
    setQuotas();
    loseGrant();
    moveEndsOfLocks();
    writeUnderGuard();
    compactAndWriteLargeValue();
    return List.of(
        "/v1/changes/" + prefix + "config/?prefix",
        "/v1/requests/" + sessionKey(2),
        "/v1/quotas",
        lock("lost") + "?history",
        lock("extended"),
        lock("releasing"),
        lock("team/past") + "?history");
  }

  private void revert() {
    long good = put("config/a", "good");
    administrator.expect(200, "PUT", key("config/a"), "bad");
    long preview = put("config/b", "bad");
    administrator.post(
        "/v1/revert/" + prefix + "config/",
        "{\"to_revision\":%d,\"preview_revision\":%d}".formatted(good, preview));
  }

  private void setQuotas() {
    String user =
        """
        {"leases":50,"locks":40,"stored_answers":30,"watches":20,"requests_per_second":1000}\
        """;
    setQuota("prefixes/" + prefix + "full/", "{\"keys\":1,\"bytes\":\"1MiB\"}");
    setQuota("users/" + prefix + "bob", user);
    setQuota("users/" + prefix + "eve", "{\"leases\":1}");
    put("full/only", "x");
    administrator.with(team.tokens().eve()).expect(201, "POST", "/v1/leases", "{" + DAY + "}");
  }

  /** The key {@code lost} is on the lease, so that a test can find the lease. */
  private void loseGrant() {
    String lease =
        administrator.expect(201, "POST", "/v1/leases", "{" + DAY + "}").json().get("id").asText();
    put("lost?lease=" + lease, "x");
    administrator.post(lock("lost") + ":acquire", "{\"lease\":\"" + lease + "\"}");
    administrator.expect(200, "DELETE", lock("lost") + "?force=true&reason=it+hangs", "");
  }

  private void moveEndsOfLocks() {
    change(administrator, "extended", ":renew", ",\"ttl\":\"12h\"");
    change(administrator, "releasing", ":release", ",\"after\":\"6h\"");
    // The history of a lock names the users of past grants.
    change(administrator.with(team.tokens().alice()), "team/past", ":release", "");
  }

  private void change(Client client, String name, String action, String more) {
    long token = client.post(lock(name) + ":acquire", "{" + DAY + "}").get("token").asLong();
    client.post(lock(name) + action, "{\"token\":" + token + more + "}");
  }

  private void writeUnderGuard() {
    String name = prefix + "guard";
    JsonNode leader =
        administrator.post("/v1/elections/" + name + ":campaign", "{" + DAY + ",\"value\":\"a\"}");
    String guard =
        "%s;token=%s;lease=%s".formatted(name, leader.get("token"), leader.get("lease").asText());
    administrator.expect(201, "PUT", key("guarded"), "x", "If-Leader", guard);
  }

  /** The large key sorts last, so that it does not end a page before the other keys. */
  private void compactAndWriteLargeValue() {
    administrator.post("/v3/kv/compaction", "{\"revision\":" + put("compacted", "x") + "}");
    administrator.post(
        "/v3/kv/put",
        "{\"key\":\"%s\",\"value\":\"%s\"}".formatted(base64("~" + prefix), base64(LARGE_VALUE)));
  }

  @Override
  void assertWorks() {
    assertQuotasAndLostGrantsRemain();
    assertSessionAndCompactionRemain();
  }

  private void assertQuotasAndLostGrantsRemain() {
    assertCode("prefix-quota-exceeded", administrator.send("PUT", key("full/second"), "x"));
    assertCode(
        "user-quota-exceeded",
        administrator.with(team.tokens().eve()).send("POST", "/v1/leases", "{" + DAY + "}"));
    String lease = administrator.expect(200, "GET", key("lost"), "").json().get("lease").asText();
    JsonNode renewed = administrator.post("/v1/leases/" + lease + ":renew", "");
    assertEquals(prefix + "lost", renewed.at("/lost/0/name").asText(), renewed::toString);
  }

  private void assertSessionAndCompactionRemain() {
    assertCode("request-superseded", writeInSession(1, 422));
    assertEquals(2, writeInSession(2, 200).json().get("version").asInt(), "a retry is replayed");
    JsonNode compacted = administrator.expect(200, "GET", key("compacted"), "").json();
    String range =
        "{\"key\":\"%s\",\"revision\":%d}"
            .formatted(base64(prefix), compacted.get("mod_revision").asLong() - 1);
    JsonNode refusal = administrator.expect(400, "POST", "/v3/kv/range", range).json();
    assertEquals(
        "etcdserver: mvcc: required revision has been compacted", refusal.get("message").asText());
  }

  private Http.Answer writeInSession(int number, int status) {
    return administrator.expect(
        status, "PUT", key("in-session"), "x", "Idempotency-Key", sessionKey(number));
  }

  private String sessionKey(int number) {
    return "lockstep-session:" + prefix + "s:" + number;
  }

  private String lock(String name) {
    return "/v1/locks/" + prefix + name;
  }
}

package io.lockstep.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.kv.command.Level;
import io.lockstep.system.harness.Http;
import java.util.List;

/**
 * The state that the fourth level added. The user {@code carol} owns the groups of shards. She gets
 * a new token for each use, because {@link Team.Tokens} has the same fields for all releases.
 */
final class FourthLevelState extends LevelState {
  /** With a prefix, this is longer than lower levels allow. */
  private static final String LONG_NAME = "k".repeat(1_024);

  private static final int YEAR_SECONDS = 365 * 86_400;

  private final Release release;

  FourthLevelState(Release release, Client administrator, Team team) {
    super(administrator, team);
    this.release = release;
  }

  @Override
  List<String> write() {
    createUser();
    Client carol = carol();
    writeBusyGroup(carol);
    writeOtherGroups(carol);
    exhaustBudgets(carol);
    undo();
    writeLongKeyOnLongLease();
    return List.of(
        group("busy"),
        group("reserved"),
        group("removed"),
        group("deleted"),
        "/v1/shards?prefix=" + prefix,
        "/v1/changes/" + prefix + "undone",
        key(LONG_NAME));
  }

  private void undo() {
    put("undone", "good");
    long bad = administrator.expect(200, "PUT", key("undone"), "bad").number("revision");
    administrator.post("/v1/undo/" + bad, "");
  }

  private void createUser() {
    String role =
        """
        {"permissions":[
          {"on":"shard","prefix":"%1$s","may":["read","write","admin"]},
          {"on":"key","prefix":"%1$soffset","may":["read","write"]},
          {"on":"lease","may":["write"]}]}
        """
            .formatted(prefix);
    administrator.expect(201, "PUT", "/v1/roles/" + prefix + "worker", role);
    administrator.expect(
        201,
        "PUT",
        "/v1/users/" + prefix + "carol",
        "{\"roles\":[\"%sworker\"]}".formatted(prefix));
    setQuotaOfCarol("\"1MiB\"");
  }

  private void setQuotaOfCarol(String objectBytes) {
    setQuota(
        "users/" + prefix + "carol",
        "{\"history_bytes\":\"1024GiB\",\"open_requests\":20,\"object_bytes\":%s}"
            .formatted(objectBytes));
  }

  private Client carol() {
    String issue = "/v1/users/" + prefix + "carol:issue";
    return administrator.with(administrator.expect(201, "POST", issue, "{}").text("token"));
  }

  /** In the end {@code w1} has released one shard, and still holds others that must move. */
  private void writeBusyGroup(Client carol) {
    String lease = join(carol, "busy", "w1", "\"count\":6").text("lease");
    joinSecondWorker(carol);
    JsonNode moving = shardOf("w1", "moving");
    carol.post(
        group("busy") + ":release",
        "{\"lease\":\"%s\",\"shards\":[{\"shard\":%s,\"token\":%s}]}"
            .formatted(lease, moving.get("shard"), moving.get("token")));
    // Earlier releases always keep the tasks, and refuse the field.
    String keepTasks = release.level >= Level.TENTH ? ",\"keep_tasks\":true" : "";
    carol.post(group("busy") + ":resize", "{\"count\":8" + keepTasks + "}");
    carol.expect(201, "PUT", key("offset"), "1", "If-Shard", guard(shardOf("w1", "owned"), 0));
  }

  private Http.Answer joinSecondWorker(Client carol) {
    return join(carol, "busy", "w2", "\"weight\":2,\"max\":5", "Idempotency-Key", "join");
  }

  private void writeOtherGroups(Client carol) {
    leave(carol, join(carol, "reserved", "w1", "\"count\":2,\"grace\":\"1h\""));
    join(carol, "removed", "w1", "\"count\":2");
    carol.post(group("removed") + ":remove", "{\"worker\":\"w1\"}");
    leave(carol, join(carol, "deleted", "w1", "\"count\":2"));
    carol.expect(200, "DELETE", group("deleted"), "");
  }

  private Http.Answer join(
      Client client, String name, String worker, String options, String... headers) {
    String body = "{%s,\"worker\":\"%s\",%s}".formatted(DAY, worker, options);
    return client.expect(200, "POST", group(name) + ":join", body, headers);
  }

  private static void leave(Client client, Http.Answer joined) {
    client.expect(200, "DELETE", "/v1/leases/" + joined.text("lease"), "");
  }

  /** An unused budget admits one write. At one byte in ten minutes, it is repaid in weeks. */
  private void exhaustBudgets(Client carol) {
    setQuota("prefixes/" + prefix + "slow/", "{\"history_bytes\":1}");
    put("slow/first", "x");
    setQuotaOfCarol("1");
    assertBudgetsAreExhausted(carol);
  }

  private void writeLongKeyOnLongLease() {
    JsonNode lease = administrator.post("/v3/lease/grant", "{\"TTL\":" + YEAR_SECONDS + "}");
    administrator.post(
        "/v3/kv/put",
        "{\"key\":\"%s\",\"value\":\"%s\",\"lease\":%s}"
            .formatted(base64(prefix + LONG_NAME), base64("x"), lease.get("ID")));
  }

  @Override
  void assertWorks() {
    Client carol = carol();
    assertBudgetsAreExhausted(carol);
    assertEquals(8, carol.expect(200, "GET", group("busy"), "").json().get("count").asInt());
    administrator.with(team.tokens().eve()).expect(403, "GET", group("busy"), "");
    assertEquals("good", administrator.expect(200, "GET", key("undone"), "").text("value"));
    JsonNode found =
        administrator.post("/v3/kv/range", "{\"key\":\"" + base64(prefix + LONG_NAME) + "\"}");
    JsonNode alive =
        administrator.post("/v3/lease/keepalive", "{\"ID\":" + found.at("/kvs/0/lease") + "}");
    assertEquals(YEAR_SECONDS, alive.at("/result/TTL").asInt(), alive::toString);
  }

  private void assertBudgetsAreExhausted(Client carol) {
    assertCode("rate-limited", administrator.send("PUT", key("slow/second"), "x"));
    assertCode(
        "user-quota-exceeded",
        carol.send("POST", group("new") + ":join", "{\"worker\":\"w1\",\"count\":1}"));
  }

  @Override
  void assertGrantsWork() {
    Client carol = carol();
    // Only a replay can succeed, because the worker exists.
    String lease = joinSecondWorker(carol).text("lease");
    carol.post("/v1/leases/" + lease + ":renew", "");
    for (JsonNode shard :
        List.of(shardOf("w1", "owned"), shardOf("w1", "moving"), shardOf("w2", "owned"))) {
      carol.expect(200, "PUT", key("offset"), "2", "If-Shard", guard(shard, 0));
      carol.expect(412, "PUT", key("offset"), "3", "If-Shard", guard(shard, -1));
    }
    JsonNode reserved = carol.expect(200, "GET", group("reserved"), "").json();
    assertEquals("reserved", reserved.at("/shards/0/state").asText(), reserved::toString);
  }

  private JsonNode shardOf(String worker, String state) {
    JsonNode group =
        administrator.expect(200, "GET", group("busy") + "?worker=" + worker, "").json();
    List<JsonNode> shards =
        group.get("shards").findParents("state").stream()
            .filter(shard -> shard.get("state").asText().equals(state))
            .toList();
    assertFalse(shards.isEmpty(), () -> "no shard is " + state + ": " + group);
    return shards.getFirst();
  }

  private String guard(JsonNode shard, int tokenOffset) {
    return "%sbusy/%s;token=%d"
        .formatted(prefix, shard.get("shard"), shard.get("token").asLong() + tokenOffset);
  }

  private String group(String name) {
    return "/v1/shards/" + prefix + name;
  }
}

package io.lockstep.http.openapi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.Compaction;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.http.fixture.HttpTestNode;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;

/** Previews and applies reverts and undos for {@link ContractTest}. */
final class RevertScript {
  private final Contract contract;
  private final HttpTestNode node;
  private final RawHttpClient http;

  RevertScript(Contract contract, HttpTestNode node) {
    this.contract = contract;
    this.node = node;
    this.http = node.client();
  }

  static String body(long toRevision, long previewRevision) {
    return "{\"to_revision\":" + toRevision + ",\"preview_revision\":" + previewRevision + "}";
  }

  void run() throws IOException {
    put("undo/a", "1");
    put("undo/b", "1");
    long good = put("undo/d?ttl=1h", "1");
    put("undo/a", "2");
    put("undo/c", "2");
    request(200, "DELETE", "/v1/kv/undo/b", "");
    request(200, "DELETE", "/v1/kv/undo/d", "");

    JsonNode preview = request(200, "GET", "/v1/revert/undo/?to_revision=" + good, "");
    assertEquals(List.of("update", "create", "delete", "skip"), preview.findValuesAsText("action"));
    assertEquals("2", preview.at("/changes/0/current/value").asText());
    assertEquals("1", preview.at("/changes/0/target/value").asText());
    JsonNode cut = request(200, "GET", "/v1/revert/undo/?limit=1&to_revision=" + good, "");
    assertEquals(1, cut.get("changes").size());
    assertTrue(cut.get("more").asBoolean());

    long seen = preview.get("revision").asLong();
    JsonNode done = request(200, "POST", "/v1/revert/undo/", body(good, seen));
    for (String total : List.of("created", "updated", "deleted", "skipped")) {
      assertEquals(1, cut.get(total).asLong(), total);
      assertEquals(1, done.get(total).asLong(), total);
    }
    JsonNode late = request(409, "POST", "/v1/revert/undo/", body(good, seen));
    assertEquals("undo/a", late.get("key").asText());
    request(400, "GET", "/v1/revert/undo/", "");
    request(422, "POST", "/v1/revert/", body(good, seen));
    JsonNode future = request(422, "GET", "/v1/revert/undo/?to_revision=" + (seen + 1_000), "");
    assertEquals("not-allowed", future.get("code").asText());
    request(422, "POST", "/v1/revert/undo/", body(seen + 1_000, seen));
    request(422, "POST", "/v1/revert/undo/", body(good, seen + 1_000));
    nameTheTargetAsTyped(good);
    undo();
    exceedQuota();
  }

  private void nameTheTargetAsTyped(long revision) throws IOException {
    JsonNode byNumber = request(200, "GET", "/v1/revert/undo/?to=" + revision, "");
    String time = byNumber.get("to_time").asText();
    String local = Instant.parse(time).atOffset(ZoneOffset.ofHours(9)).toLocalDateTime().toString();
    JsonNode byTime = request(200, "GET", "/v1/revert/undo/?time_zone=Asia/Tokyo&to=" + local, "");
    assertEquals(time, byTime.get("to_time").asText());
    assertEquals(time, byTime.get("requested_time").asText());
    request(200, "GET", "/v1/revert/undo/?to_time=9999-12-31T23:59-18:00", "");
    for (String wrong : List.of(local, "0546", "20261228", "1&to_revision=1")) {
      request(400, "GET", "/v1/revert/undo/?to=" + wrong, "");
    }
  }

  private void undo() throws IOException {
    long revision = putBoth("undo/a", "undone");
    String target = "/v1/undo/" + revision;
    JsonNode preview = request(200, "GET", target, "");
    assertEquals(List.of("update", "delete"), preview.findValuesAsText("action"));
    assertEquals(preview.at("/changes/0/current/time"), preview.get("time"));

    JsonNode done = http.post(target, "", "Idempotency-Key: undo-of-both-keys").json();
    assertEquals(1, done.get("deleted").asLong());
    assertEquals(done, http.post(target, "", "Idempotency-Key: undo-of-both-keys").json());
    request(200, "POST", "/v1/undo/" + put("undone", "4"), "");
    for (String method : List.of("GET", "POST")) {
      assertEquals("undo/a", request(409, method, target, "").get("key").asText());
      request(422, method, "/v1/undo/" + (revision + 1_000), "");
      request(400, method, "/v1/undo/15m", "");
    }
  }

  /** The large key keeps the history within its share of the quota, so that it is not compacted. */
  private void exceedQuota() throws IOException {
    put("undo/large", "x".repeat(500 << 10));
    long good = put("undo/e", "x".repeat(20 << 10));
    long seen = put("undo/e", "x");
    long quota = node.coordinator.view().limits().quotaBytes();
    Compaction.setQuota(node, node.coordinator.view().usedBytes());
    request(507, "POST", "/v1/revert/undo/e", body(good, seen));
    request(507, "POST", "/v1/undo/" + seen, "");
    Compaction.setQuota(node, quota);
    request(200, "DELETE", "/v1/kv/undo/?prefix", "");
  }

  /** Needs a node that allows one key on a lease, and one key in a range delete. */
  void exceedLowLimits() throws IOException {
    String lease = request(201, "POST", "/v1/leases", "{\"ttl\":\"1h\"}").get("id").asText();
    long good = put("undo/a?lease=" + lease, "1");
    long detached = put("undo/a", "2");
    long seen = put("undo/b?lease=" + lease, "2");
    request(429, "POST", "/v1/undo/" + detached, "");
    request(429, "POST", "/v1/revert/undo/a", body(good, seen));
    request(422, "POST", "/v1/revert/undo/", body(good, seen));
    request(422, "GET", "/v1/revert/undo/?to_revision=" + good, "");
    String both = "/v1/undo/" + putBoth("undo/c", "undo/d");
    request(422, "GET", both, "");
    request(422, "POST", both, "");
    undoInSteps(both);
  }

  /** The revision has put two keys, and a step has room for one. */
  private void undoInSteps(String target) throws IOException {
    JsonNode preview = request(200, "GET", target + "?steps&limit=1", "");
    assertEquals(2, preview.get("steps").asInt());
    assertEquals(2, preview.get("deleted").asInt());
    assertEquals(1, preview.get("changes").size());
    assertEquals(1, request(200, "POST", target, "{\"from\":0}").get("next").asInt());
    put("undo/d", "newer");
    preview = request(200, "GET", target + "?steps", "");
    assertEquals(List.of("key-changed"), preview.findValuesAsText("reason"));
    JsonNode last = request(200, "POST", target, "{\"from\":1}");
    assertEquals(1, last.get("skipped").asInt());
    assertTrue(last.path("next").isMissingNode());
  }

  /** Writes two keys at one revision, and returns that revision. */
  private long putBoth(String one, String other) throws IOException {
    String step = "{\"put\":\"%s\",\"value\":\"3\"}";
    String body = "{\"then\":[" + step.formatted(one) + "," + step.formatted(other) + "]}";
    return request(200, "POST", "/v1/txn", body).get("revision").asLong();
  }

  private long put(String target, String value) throws IOException {
    return http.put("/v1/kv/" + target, value).json().get("revision").asLong();
  }

  private JsonNode request(int status, String method, String target, String body)
      throws IOException {
    return contract.request(http, status, method, target, body).json();
  }
}

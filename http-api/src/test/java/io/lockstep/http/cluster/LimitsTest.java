package io.lockstep.http.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.http.fixture.Trio;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that the replicated limits can be read and changed over HTTP, through any node. */
class LimitsTest {
  private static final String LIMITS = "/v1/cluster/limits";

  private final Trio trio = new Trio();
  private final RawHttpClient http = trio.follower.client();

  @BeforeEach
  void awaitFirstQuota() {
    Waiting.until(
        "the cluster is set up", () -> trio.follower.coordinator.view().limits().quotaBytes() > 0);
  }

  @AfterEach
  void stop() {
    trio.close();
  }

  private JsonNode set(String body) throws IOException {
    Response response = http.post(LIMITS, body);
    assertEquals(200, response.status(), response.text());
    return response.json();
  }

  private JsonNode refused(int status, String code, String body) throws IOException {
    JsonNode before = http.get(LIMITS).json();
    Response response = http.post(LIMITS, body);
    assertEquals(status, response.status(), response.text());
    assertEquals(code, response.json().get("code").asText(), response.text());
    assertEquals("not_applied", response.json().get("outcome").asText());
    assertEquals(before, http.get(LIMITS).json(), "a refused request changes no limit");
    return response.json();
  }

  @Test
  void givenLimitsChangeOnAllNodesAndOthersStay() throws IOException {
    JsonNode changed = set("{\"quota_bytes\":2147483648,\"history_age_max\":\"2h\"}");
    assertEquals(2_147_483_648L, changed.get("quota_bytes").asLong());
    assertEquals(7_200_000, changed.get("history_age_max_ms").asLong());
    assertEquals(10_000, changed.get("history_revisions_min").asLong());
    for (var node : trio.nodes) {
      assertEquals(changed, node.client().get(LIMITS).json());
    }
    assertEquals(
        changed, set("{\"quota_bytes\":2147483648}"), "the same change again has no effect");
    assertEquals(changed, set("{\"quota_bytes\":\"2g\"}"), "a size may have a unit");
  }

  @Test
  void invalidLimitsAreRefused() throws IOException {
    JsonNode unknown = refused(400, "unknown-field", "{\"quota_bytes\":9999999,\"qouta\":1}");
    assertTrue(unknown.get("detail").asText().contains("only value_bytes_max, history_revisions"));
    refused(400, "bad-field", "{}");
    refused(400, "bad-field", "{\"quota_bytes\":\"4 apples\"}");
    refused(400, "bad-field", "{\"idle_locks_max\":\"4k\"}");
    refused(400, "bad-duration", "{\"lease_ttl_max\":5000}");
    JsonNode small = refused(422, "not-allowed", "{\"idle_locks_max\":5000,\"quota_bytes\":1}");
    assertEquals("quota_bytes", small.get("field").asText());
    assertEquals(1 << 20, small.get("limit").asLong());
    refused(422, "duration-out-of-range", "{\"lease_ttl_max\":\"25h\"}");
    refused(422, "duration-out-of-range", "{\"lease_ttl_max\":\"14s\"}");
    String contradictory = "{\"stored_answer_age_min\":\"2h\",\"stored_answer_age_max\":\"1h\"}";
    JsonNode above = refused(422, "not-allowed", contradictory);
    String detail =
        "stored_answer_age_min would be above stored_answer_age_max; nothing is changed";
    assertEquals(detail, above.get("detail").asText());
  }

  @Test
  void fullClusterAcceptsWritesWithALargerQuota() throws IOException {
    set("{\"quota_bytes\":1048576}");
    String value = "x".repeat(200_000);
    int written = 0;
    while (http.put("/v1/kv/k" + written, value).status() == 201) {
      written++;
    }
    assertTrue(written > 2 && written < 10, "writes until the quota was reached: " + written);
    assertEquals(507, http.put("/v1/kv/more", value).status());
    set("{\"quota_bytes\":8388608}");
    assertEquals(201, http.put("/v1/kv/more", value).status());
    set("{\"quota_bytes\":1048576}");
    assertEquals(507, http.put("/v1/kv/more", value).status());
    assertEquals(200, http.get("/v1/kv/k0").status(), "existing keys remain");
    assertEquals(200, http.delete("/v1/kv/k0").status());
  }

  @Test
  void retryReturnsTheFirstResult() throws IOException {
    String key = "Idempotency-Key: quota";
    String body = "{\"quota_bytes\":4194304}";
    JsonNode first = http.post(LIMITS, body, key).json();
    set("{\"quota_bytes\":8388608}");
    Response again = trio.leader.client().post(LIMITS, body, key);
    assertEquals("true", again.header("Idempotency-Replayed"));
    assertEquals(first, again.json());
    assertEquals(8_388_608, http.get(LIMITS).json().get("quota_bytes").asLong());
  }
}

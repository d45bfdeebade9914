package io.lockstep.etcd.withhttp;

import static io.lockstep.http.fixture.Row.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.http.fixture.LoneNode;
import io.lockstep.http.fixture.Row;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The cases of {@code StrictnessTest} that need etcd's API. */
class StrictnessWithEtcdTest {

  @RegisterExtension static final LoneNode NODE = LoneNode.standard();

  private static RawHttpClient http() {
    return NODE.http();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "If-Lock: a;token=1",
        "If-Leader: a;token=1",
        "If-Permit: a;token=1",
        "If-Claim: a;token=1",
        "If-Match: *",
        "If-None-Match: *"
      })
  void conditionThatTheRequestDoesNotSupportIsRefused(String header) throws Exception {
    for (String target :
        List.of(
            "/v1/leases",
            "/v1/locks/a:acquire",
            "/v1/locks:acquire",
            "/v1/elections/a:campaign",
            "/v1/fences/a:advance",
            "/v1/ids/a:next",
            "/v1/latches/a:arrive",
            "/v1/cluster:configure",
            "/v1/cluster/members")) {
      Row row = refused("POST", target, 400, "bad-header").body("{}").headers(header);
      String detail = row.check(http()).json().get("detail").asText();
      assertTrue(detail.contains("is not supported here"), detail);
    }
    if (!header.contains("token=")) {
      refused("POST", "/v1/touch/a", 400, "bad-header").headers(header).check(http());
    }
    Response gateway = http().post("/v3/kv/put", "{\"key\":\"YQ==\"}", header);
    assertEquals(400, gateway.status(), gateway.text());
    assertEquals(3, gateway.json().get("code").asInt(), gateway.text());
    assertEquals(404, http().get("/v1/kv/a").status());
  }

  @Test
  void idempotencyKeyIsRefusedWhereNoResultIsStored() throws Exception {
    String key = "Idempotency-Key: k";
    for (String target :
        List.of(
            "/v1/cluster:configure",
            "/v1/cluster:transfer-leadership",
            "/v1/cluster/members",
            "/v1/cluster/members/n1:promote")) {
      refused("POST", target, 400, "bad-header").body("{}").headers(key).check(http());
    }
    refused("DELETE", "/v1/cluster/members/n9", 400, "bad-header").headers(key).check(http());
    Response gateway = http().post("/v3/kv/put", "{\"key\":\"YQ==\"}", key);
    assertEquals(400, gateway.status(), gateway.text());
    assertTrue(gateway.json().get("message").asText().contains("Idempotency-Key"));
    // A read has no effect, so an idempotency key on it is allowed.
    assertEquals(200, http().get("/v1/cluster", key).status());
  }
}

package io.lockstep.http.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.http.fixture.LoneNode;
import io.lockstep.testing.Waiting;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests lock delays over HTTP: the time for which a lock stays closed after its holder's lease
 * expired.
 */
class LockDelayTest {
  private static final long HOUR_MILLIS = 3_600_000;

  @RegisterExtension static final LoneNode LONE = LoneNode.standard().perTest();

  private Response acquire(String body) throws Exception {
    return LONE.http().post("/v1/locks/a:acquire", body);
  }

  private JsonNode lock() throws Exception {
    return LONE.http().get("/v1/locks/a").json();
  }

  private void expireHolder() throws Exception {
    assertEquals(200, acquire("{\"ttl\":\"1s\",\"lock_delay\":\"1h\"}").status());
    Waiting.until(
        "the lock delay has begun", () -> lock().get("state").asText().equals("lock-delay"));
  }

  @Test
  void lockOfAnExpiredHolderStaysClosedUntilAForcedRelease() throws Exception {
    expireHolder();
    long opensIn = lock().get("opens_in_ms").asLong();
    assertTrue(opensIn > HOUR_MILLIS - 60_000 && opensIn <= HOUR_MILLIS + 1, "opens in " + opensIn);
    Response refused = acquire("{}");
    assertEquals(423, refused.status(), refused.text());
    assertEquals("lock-delay", refused.json().get("reason").asText());
    assertFalse(refused.json().has("holder"));
    long retry = refused.json().get("retry_after_ms").asLong();
    assertTrue(retry > HOUR_MILLIS - 60_000 && retry <= opensIn + 1, "retry after " + retry);
    Response expired = acquire("{\"wait\":\"50ms\"}");
    assertEquals(423, expired.status(), expired.text());
    assertEquals("lock-delay", expired.json().get("reason").asText());
    assertTrue(expired.json().get("retry_after_ms").asLong() <= retry);
    try (RawHttpClient.Connection waiting = LONE.http().connect()) {
      byte[] body = "{\"wait\":\"20s\"}".getBytes(StandardCharsets.UTF_8);
      waiting.send("POST", "/v1/locks/a:acquire", body);
      Waiting.until("the request waits", () -> lock().get("queue_length").asInt() == 1);
      Response forced = LONE.http().force("/v1/locks/a?force=true&reason=known+dead");
      assertEquals(200, forced.status(), forced.text());
      assertEquals(0, forced.json().get("holders").asInt());
      assertEquals(200, waiting.answer(false).status());
    }
  }

  /**
   * Contract: {@code retry_after_ms} is exact. It is the time until the lock opens if the holder
   * never releases it.
   */
  @Test
  void retryTimeIncludesTheLockDelay() throws Exception {
    assertEquals(200, acquire("{\"ttl\":\"10m\",\"lock_delay\":\"1h\"}").status());
    for (String body : new String[] {"{}", "{\"wait\":\"50ms\"}"}) {
      JsonNode refused = acquire(body).json();
      long expiresIn = refused.get("expires_in_ms").asLong();
      assertEquals(expiresIn + HOUR_MILLIS + 2, refused.get("retry_after_ms").asLong(), body);
    }
  }

  @Test
  void releasedLockIsFreeAtOnce() throws Exception {
    JsonNode held = acquire("{\"ttl\":\"1h\",\"lock_delay\":\"1h\"}").json();
    LONE.http().post("/v1/locks/a:release", "{\"token\":" + held.get("token") + "}");
    assertEquals("free", lock().get("state").asText());
    assertEquals(200, acquire("{}").status());
  }

  @Test
  void electionStaysVacantDuringTheLockDelay() throws Exception {
    String campaign = "/v1/elections/a:campaign";
    LONE.http().post(campaign, "{\"ttl\":\"1s\",\"lock_delay\":\"1h\"}");
    Waiting.until(
        "the holder's lease has expired", () -> LONE.http().get("/v1/elections/a").status() == 404);
    Response refused = LONE.http().post(campaign, "{}");
    assertEquals(423, refused.status(), refused.text());
    assertEquals("lock-delay", refused.json().get("reason").asText());
  }

  @Test
  void invalidLockDelayIsRefused() throws Exception {
    assertEquals(422, acquire("{\"lock_delay\":\"61m\"}").status());
    assertEquals(400, acquire("{\"lock_delay\":5}").status());
    assertEquals(400, acquire("{\"lock_delay\":\"-1s\"}").status());
    String permits = "{\"limit\":1,\"lock_delay\":\"1s\"}";
    assertEquals(400, LONE.http().post("/v1/semaphores/a:acquire", permits).status());
  }
}

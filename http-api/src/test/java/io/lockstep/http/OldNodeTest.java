package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.auth.BearerToken;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.RawHttpClient.Stream;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.kv.command.AccessChange.AddToken;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * One node serves for a year. Its monotonic clock overflows on the first day. An int overflows
 * after 25 days of milliseconds, and after 50 days if it has no sign.
 */
@InGroup(Group.SERVER)
@Timeout(600)
class OldNodeTest {
  private static final Duration STEP = Duration.ofHours(20);
  private static final Duration YEAR = Duration.ofDays(366);
  private static final Duration TOKEN_TTL = Duration.ofDays(61);
  private static final String LINES = "Accept: application/x-ndjson";

  @AutoClose private final HttpTestNode node = HttpTestNode.aging(STEP);

  private final RawHttpClient http = node.client();
  private final TestUsers users = new TestUsers(node);
  private final String admin = users.administrator();
  private Duration age = Duration.ZERO;

  @Test
  void holderWatchTokensAndJobKeepWorkingForAYear() throws IOException {
    users.mode(AuthMode.ENFORCE);
    String expiring = tokenWith(TOKEN_TTL);
    String holder = "{'lease':" + post("locks/held:acquire", "{'ttl':'24h'}").get("lease") + "}";
    long first = put();
    String[] headers = {LINES, admin};
    try (Stream watch = new Stream(http.connect(), "/v1/watch/k?from=" + first, headers)) {
      assertEquals(first, nextChange(watch));
      for (int step = 0; age.compareTo(YEAR) < 0; step++) {
        // The holder before this one has never renewed, and its TTL has passed.
        post("locks/dropped:acquire", "{'ttl':'1h','wait':'1m'}");
        runJob("p" + step);

        node.skip(STEP);
        age = age.plus(STEP);

        post("locks/held:renew", holder);
        assertEquals(put(), nextChange(watch), age::toString);
        assertEquals(
            age.compareTo(TOKEN_TTL) < 0 ? 200 : 401,
            http.get("/v1/kv/k", expiring).status(),
            age::toString);
        assertEquals("ok", get("jobs/daily").get("state").asText(), age::toString);
      }
    }

    JsonNode cluster = get("cluster");
    assertTrue(cluster.get("cluster_time_ms").asLong() >= age.toMillis(), cluster::toString);
    JsonNode changes = get("changes/k?since=" + (put() - 1));
    Instant lastChange = Instant.parse(changes.at("/changes/0/time").asText());
    assertTrue(lastChange.isAfter(Instant.now().plus(YEAR).minus(STEP)), lastChange::toString);
    for (int i = 0; i < 3; i++) {
      node.skip(STEP);
      put();
    }
    assertEquals("late", get("jobs/daily").get("state").asText());
    assertEquals(410, http.post("/v1/locks/held:renew", holder.replace('\'', '"'), admin).status());
  }

  private String tokenWith(Duration ttl) {
    BearerToken token = new BearerToken("expiring", "secret");
    users.apply(new AddToken("boss", token.id(), "", token.hash(), List.of(), ttl.toMillis()));
    return "Authorization: Bearer " + token.text();
  }

  private void runJob(String period) throws IOException {
    String body = "{\"period\":\"" + period + "\",\"ttl\":\"1h\"}";
    JsonNode claim = ok(http.post("/v1/once/daily:claim", body, admin, "Lockstep-Job: 24h"));
    post("once/daily:done", "{'token':" + claim.get("token") + "}");
  }

  private static long nextChange(Stream watch) throws IOException {
    JsonNode frame = watch.nextJson();
    while (frame.path("event").asText().equals("progress")) {
      frame = watch.nextJson();
    }
    assertEquals("change", frame.path("event").asText(), frame::toString);
    return frame.get("revision").asLong();
  }

  private long put() throws IOException {
    return ok(http.put("/v1/kv/k", "v", admin)).get("revision").asLong();
  }

  private JsonNode get(String path) throws IOException {
    return ok(http.get("/v1/" + path, admin));
  }

  private JsonNode post(String path, String body) throws IOException {
    return ok(http.post("/v1/" + path, body.replace('\'', '"'), admin));
  }

  private JsonNode ok(Response response) throws IOException {
    assertEquals(2, response.status() / 100, () -> "after " + age + ": " + response.text());
    return response.json();
  }
}

package io.lockstep.http.keys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.http.fixture.LoneNode;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.raft.bytes.Bytes;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The tokens of locks, elections, semaphores and claims guard writes in the same way. */
class GuardsTest {
  @RegisterExtension static final LoneNode NODE = LoneNode.standard();

  enum Kind {
    LOCK("If-Lock", "lock", "/v1/locks/%s:acquire", ""),
    ELECTION("If-Leader", "election", "/v1/elections/%s:campaign", ""),
    SEMAPHORE("If-Permit", "semaphore", "/v1/semaphores/%s:acquire", ",\"limit\":2"),
    ONCE("If-Claim", "once", "/v1/once/%s:claim", ",\"period\":\"p\"");

    final String header;
    final String field;
    final String path;
    final String options;

    Kind(String header, String field, String path, String options) {
      this.header = header;
      this.field = field;
      this.path = path;
      this.options = options;
    }

    JsonNode acquire(String name, String more) throws IOException {
      return post(path.formatted(name), "{\"ttl\":\"1h\"" + options + more + "}");
    }

    String guard(String name, JsonNode grant) {
      return header + ": " + name + ";token=" + grant.get("token");
    }

    String transaction(String name, JsonNode grant, String more) {
      return "{\"if\":[{\"%s\":\"%s\",\"token\":%s%s}],\"then\":[]}"
          .formatted(field, name, grant.get("token"), more);
    }
  }

  private static JsonNode post(String target, String body) throws IOException {
    Response response = NODE.http().post(target, body);
    assertTrue(response.status() < 300, response::text);
    return response.json();
  }

  private static String lease(JsonNode grant) {
    return grant.get("lease").asText();
  }

  private static void endLease(JsonNode grant) throws IOException {
    assertEquals(200, NODE.http().delete("/v1/leases/" + lease(grant)).status());
  }

  private static Response put(String... headers) throws IOException {
    return NODE.http().put("/v1/kv/guarded", "x", headers);
  }

  private static void assertApplied(Response response) {
    assertTrue(response.status() < 300, response::text);
  }

  private static JsonNode assertRefused(String code, Response response) throws IOException {
    assertEquals(code, response.json().path("code").asText(), response::text);
    return response.json();
  }

  private static List<Response> everyWrite(String guard) throws IOException {
    return List.of(
        NODE.http().put("/v1/kv/each?ttl=1h", "1", guard),
        NODE.http().post("/v1/touch/each", "", guard),
        NODE.http().post("/v1/counters/each:add", "{\"delta\":1}", guard),
        NODE.http().post("/v1/txn", "{\"then\":[{\"put\":\"each\",\"value\":\"2\"}]}", guard),
        NODE.http().delete("/v1/kv/each", guard),
        NODE.http().delete("/v1/kv/each?prefix", guard));
  }

  @ParameterizedTest
  @EnumSource
  void writesAreAppliedOnlyWhileTheGrantIsHeld(Kind kind) throws IOException {
    JsonNode first = kind.acquire("held", "");
    String transaction = kind.transaction("held", first, "");
    everyWrite(kind.guard("held", first)).forEach(GuardsTest::assertApplied);
    assertApplied(NODE.http().post("/v1/txn", transaction));

    endLease(first);
    kind.acquire("held", "");
    for (Response response : everyWrite(kind.guard("held", first))) {
      JsonNode problem = assertRefused("stale-token", response);
      assertEquals("held", problem.get(kind.field).asText());
      assertEquals("held", problem.at("/current/state").asText());
      assertNull(problem.findValue("token"));
      assertTrue(problem.get("http_advice").asText().contains(kind.header), response::text);
    }
    assertEquals(404, NODE.http().get("/v1/kv/each").status());
    assertRefused("conditions-false", NODE.http().post("/v1/txn", transaction));
  }

  @ParameterizedTest
  @EnumSource
  void tokenIsValidOnlyForItsOwnKind(Kind kind) throws IOException {
    JsonNode grant = kind.acquire("own", "");
    for (Kind other : Kind.values()) {
      assertEquals(other == kind, put(other.guard("own", grant)).status() != 412, other.header);
    }
  }

  @Test
  void finishedClaimGuardsNothing() throws IOException {
    JsonNode claim = Kind.ONCE.acquire("finished", "");
    post("/v1/once/finished:done", "{\"token\":" + claim.get("token") + "}");
    assertRefused("stale-token", put(Kind.ONCE.guard("finished", claim)));
  }

  @Test
  void guardFailsForAHolderThatWasGrantedTogetherWithALiveOne() throws IOException {
    Kind kind = Kind.SEMAPHORE;
    JsonNode all = kind.acquire("same", ",\"permits\":2");
    String poll = "/v1/semaphores/same?ticket=";
    String firstPoll = poll + kind.acquire("same", ",\"keep\":true").get("ticket").asText();
    String secondPoll = poll + kind.acquire("same", ",\"keep\":true").get("ticket").asText();
    endLease(all);
    JsonNode lost = NODE.http().get(firstPoll).json();
    JsonNode held = NODE.http().get(secondPoll).json();
    endLease(lost);

    assertRefused("stale-token", put(kind.guard("same", lost)));
    String guard = kind.guard("same", held);
    assertApplied(put(guard));
    assertApplied(put(guard + ";lease=" + lease(held)));
    assertRefused("stale-token", put(guard + "; lease=" + lease(lost)));
    String transaction = kind.transaction("same", held, ",\"lease\":\"%s\"");
    assertApplied(NODE.http().post("/v1/txn", transaction.formatted(lease(held))));
    assertRefused(
        "conditions-false", NODE.http().post("/v1/txn", transaction.formatted(lease(lost))));
  }

  @Test
  void retryWithAnotherGuardIsAnotherRequest() throws IOException {
    JsonNode grant = Kind.ELECTION.acquire("retry", "");
    String key = "Idempotency-Key: guarded";
    assertApplied(put(key, Kind.ELECTION.guard("retry", grant)));
    endLease(grant);
    assertApplied(put(key, Kind.ELECTION.guard("retry", grant)));
    assertRefused("request-mismatch", put(key));
    assertRefused("request-mismatch", put(key, Kind.LOCK.guard("retry", grant)));
    assertRefused("request-mismatch", put(key, Kind.ONCE.guard("retry", grant)));
  }

  @ParameterizedTest
  @EnumSource
  void malformedGuardIsRefusedWithTheNameOfItsHeader(Kind kind) throws IOException {
    for (String value :
        List.of(
            "a",
            "a;token=0",
            "a;token=1;token=2",
            "a;token=1;lease=x",
            "a;token=1;",
            "a;token=1;kind=key")) {
      JsonNode problem = assertRefused("bad-header", put(kind.header + ": " + value));
      assertEquals(kind.header, problem.get("header").asText());
    }
  }

  @ParameterizedTest
  @EnumSource
  void ifLockWithAKindGuardsLikeTheHeaderOfThatKind(Kind kind) throws IOException {
    JsonNode grant = kind.acquire("with-kind", "");
    String guard = "If-Lock: with-kind;token=" + grant.get("token") + ";kind=" + kind.field;
    assertApplied(put(guard));
    endLease(grant);
    assertEquals("with-kind", assertRefused("stale-token", put(guard)).get(kind.field).asText());
  }

  @Test
  void limitCountsTheGuardsOfAllHeaders() throws IOException {
    String eight = String.join(",", Collections.nCopies(8, "a;token=1"));
    assertRefused("stale-token", put("If-Lock: " + eight, "If-Claim: " + eight));
    Response tooMany = put("If-Lock: " + eight, "If-Claim: " + eight, "If-Leader: a;token=1");
    assertEquals(16, assertRefused("bad-header", tooMany).get("limit").asInt());
  }

  @Test
  void guardNeedsPermissionToReadItsOwnKind() throws IOException {
    JsonNode grant = Kind.ELECTION.acquire("secret", "");
    KeyRange all = KeyRange.prefix(Bytes.EMPTY);
    TestUsers users = new TestUsers(NODE.node());
    String user =
        users.user(
            "leader",
            new Permission(ObjectKind.KEY, all, true, true, false),
            new Permission(ObjectKind.ELECTION, all, true, false, false));
    users.mode(AuthMode.ENFORCE);
    try {
      assertApplied(put(user, Kind.ELECTION.guard("secret", grant)));
      for (Kind kind : List.of(Kind.LOCK, Kind.SEMAPHORE, Kind.ONCE)) {
        JsonNode problem = assertRefused("forbidden", put(user, kind.guard("secret", grant)));
        assertEquals(kind.field, problem.get("needs").get("on").asText());
        assertFalse(problem.has("current"));
        assertRefused(
            "forbidden", NODE.http().post("/v1/txn", kind.transaction("secret", grant, ""), user));
      }
    } finally {
      users.mode(AuthMode.OFF);
    }
  }
}

package io.lockstep.etcd.withhttp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.lockstep.etcd.fixture.GrpcClient;
import io.lockstep.etcd.proto.WatchCancelRequest;
import io.lockstep.etcd.proto.WatchCreateRequest;
import io.lockstep.etcd.proto.WatchRequest;
import io.lockstep.etcd.proto.WatchResponse;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.frontend.server.NodeQuotas;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.LoneNode;
import io.lockstep.http.fixture.Trio;
import io.lockstep.http.openapi.Contract;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.command.QuotaSubject;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A team that reaches a limit of its quota gets an error that names it, and others continue. */
class QuotasTest {
  @RegisterExtension static final LoneNode LONE = LoneNode.standard();

  private static TestUsers users;
  private static String boss;

  private final RawHttpClient http = LONE.http();
  private final Contract contract = new Contract();

  @BeforeAll
  static void enforcePermissions() {
    users = new TestUsers(LONE.node());
    boss = users.administrator();
    users.mode(AuthMode.ENFORCE);
  }

  @AfterEach
  void responsesAreAsDocumented() {
    assertEquals(List.of(), contract.faults());
  }

  /** Creates a user who may use the keys under its name, all locks, and leases. */
  private static String team(String name) {
    return users.user(
        name,
        new Permission(ObjectKind.KEY, KeyRange.prefix(Bytes.utf8(name + "/")), true, true, false),
        new Permission(ObjectKind.LOCK, Permission.ALL_NAMES, true, true, false),
        new Permission(ObjectKind.SEQUENCE, Permission.ALL_NAMES, true, true, false),
        new Permission(ObjectKind.LEASE, Permission.ALL_NAMES, true, true, false));
  }

  private Response call(int status, String method, String target, String body, String... headers)
      throws IOException {
    Response response = http.call(method, target, body.replace('\'', '"'), headers);
    assertEquals(status, response.status(), response::text);
    if (target.startsWith("/v1/")) {
      contract.check(method, target, response);
    }
    return response;
  }

  private void quota(String subject, String limits) throws IOException {
    call(200, "PUT", "/v1/quotas/" + subject, limits, boss);
  }

  private static void assertRefused(String code, String quota, Response response)
      throws IOException {
    assertEquals(code, response.json().get("code").asText());
    assertEquals(quota, response.json().get("quota").asText());
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(Bytes.utf8(text).toArray());
  }

  @Test
  void fullPrefixRefusesGrowthInBothApis() throws IOException {
    String team = team("full");
    call(201, "PUT", "/v1/kv/full/a", "1", team);
    quota("prefixes/full/", "{'keys':1,'bytes':'1KiB'}");

    JsonNode refusal = call(429, "PUT", "/v1/kv/full/b", "1", team).json();
    assertEquals(
        "the request would exceed the quota of the prefix 'full/', which allows 1 key (1 in use):"
            + " delete keys under the prefix, or ask an administrator to raise the quota",
        refusal.get("detail").asText());
    assertFalse(refusal.get("retryable").asBoolean());
    assertRefused(
        "prefix-quota-exceeded",
        "bytes",
        call(429, "PUT", "/v1/kv/full/a", "x".repeat(1_024), team));
    JsonNode ofEtcd =
        call(429, "POST", "/v3/kv/put", "{'key':'" + base64("full/b") + "'}", team).json();
    assertEquals("etcdserver: " + refusal.get("detail").asText(), ofEtcd.get("message").asText());

    call(201, "PUT", "/v1/kv/fuller", "1", boss);
    call(
        200,
        "POST",
        "/v1/txn",
        "{'then':[{'put':'full/b','value':'1'},{'delete':'full/a'}]}",
        team);
    quota("prefixes/full/", "{'keys':0}");
    call(200, "PUT", "/v1/kv/full/b", "2", team);
    call(200, "DELETE", "/v1/kv/full/b", "", team);
    assertEquals(
        2,
        LONE.node()
            .http
            .quotas()
            .refusals()
            .get(
                new NodeQuotas.Refusal(QuotaSubject.prefix(Bytes.utf8("full/")), QuotaLimit.KEYS)));
  }

  @Test
  void userAtItsLimitsGetsNoMoreLocksOrLeasesUntilItReleases() throws IOException {
    String team = team("locker");
    quota("users/locker", "{'locks':1,'leases':2}");
    long token =
        call(200, "POST", "/v1/locks/l1:acquire", "{'ttl':'10m'}", team)
            .json()
            .get("token")
            .asLong();
    call(200, "POST", "/v1/locks/l2:acquire", "{'ttl':'10m'}", boss);

    assertRefused(
        "user-quota-exceeded",
        "locks",
        call(429, "POST", "/v1/locks/l2:acquire", "{'wait':'30s'}", team));
    call(201, "PUT", "/v1/kv/locker/a?ttl=10m", "1", team);
    assertRefused("user-quota-exceeded", "leases", call(429, "POST", "/v1/leases", "", team));
    call(200, "POST", "/v1/locks/l1:release", "{'token':" + token + "}", team);
    call(200, "POST", "/v1/locks/l3:acquire", "", team);
  }

  @Test
  void refusalForFullAnswersIsNotStored() throws IOException {
    String team = team("keyed");
    quota("users/keyed", "{'stored_answers':0}");

    assertRefused(
        "user-quota-exceeded",
        "stored_answers",
        call(429, "PUT", "/v1/kv/keyed/a", "1", team, "Idempotency-Key: k"));
    call(200, "DELETE", "/v1/quotas/users/keyed", "", boss);
    call(201, "PUT", "/v1/kv/keyed/a", "1", team, "Idempotency-Key: k");
  }

  @Test
  void watchesOfAllKindsShareTheLimitUntilTheyEnd() throws IOException {
    String team = team("watcher");
    quota("users/watcher", "{'watches':1}");
    try (var first = new RawHttpClient.Stream(http.connect(), "/v1/watch/watcher/a", team)) {
      assertEquals(200, first.head().status());
      assertRefused(
          "user-quota-exceeded",
          "watches",
          call(429, "GET", "/v1/watch/watcher/a?from=1", "", team));
      call(429, "POST", "/v1/watch", "{'watches':[{'id':'a','key':'watcher/a'}]}", team);
      call(429, "GET", "/v1/kv/watcher/a?since=1&wait=30s", "", team);
    }
    awaitNoWatches(team);

    try (GrpcClient grpc = new GrpcClient(LONE.node().port())) {
      GrpcClient.Call stream = grpc.start("/etcdserverpb.Watch/Watch", team);
      WatchRequest create =
          WatchRequest.newBuilder()
              .setCreateRequest(
                  WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("watcher/a")))
              .build();
      WatchResponse empty = WatchResponse.getDefaultInstance();
      assertFalse(stream.send(create).next(empty).getCanceled());
      assertTrue(stream.send(create).next(empty).getCancelReason().contains("allows 1 watch ("));
      stream
          .send(
              WatchRequest.newBuilder()
                  .setCancelRequest(WatchCancelRequest.getDefaultInstance())
                  .build())
          .next(empty);
      assertFalse(stream.send(create).next(empty).getCanceled());
    }
    awaitNoWatches(team);
  }

  private void awaitNoWatches(String team) {
    Waiting.until(
        "the watches have ended",
        () -> http.get("/v1/usage", team).json().at("/users/0/watches").asInt(-1) == 0);
  }

  @Test
  void rateLimitRefusesReadsAndWritesButNoRenewalsReleasesOrDeletes() throws IOException {
    String team = team("fast");
    long token =
        call(200, "POST", "/v1/locks/f:acquire", "{'ttl':'10m'}", team)
            .json()
            .get("token")
            .asLong();
    quota("users/fast", "{'requests_per_second':2}");
    LONE.node().clock.stop();
    call(201, "PUT", "/v1/kv/fast/a", "1", team);
    call(200, "GET", "/v1/kv/fast/a", "", team);

    Response refused = call(429, "PUT", "/v1/kv/fast/a", "2", team);
    assertRefused("rate-limited", "requests_per_second", refused);
    assertEquals(500, refused.json().get("retry_after_ms").asLong());
    call(429, "GET", "/v1/kv/fast/a?consistency=stale", "", team);
    call(429, "POST", "/v1/jobs/f:pause?kind=lock", "{}", team);
    call(429, "POST", "/v1/jobs/f:resume?kind=lock", "{}", team);
    call(429, "POST", "/v3/kv/range", "{'key':'" + base64("fast/a") + "'}", team);
    call(200, "GET", "/v1/kv/fast/a", "", boss);
    call(200, "POST", "/v1/locks/f:renew", "{'token':" + token + "}", team);
    call(200, "POST", "/v1/locks/f:release", "{'token':" + token + "}", team);
    call(200, "DELETE", "/v1/kv/fast/a", "", team);
    call(201, "PUT", "/v1/kv/fast/a", "1", boss);
    call(200, "POST", "/v1/txn", "{'then':[{'delete':'fast/a'}]}", team);
    call(201, "PUT", "/v1/kv/fast/a", "1", boss);
    call(
        200,
        "POST",
        "/v3/kv/deleterange",
        "{'prev_kv':true,'key':'" + base64("fast/a") + "'}",
        team);
    LONE.node().clock.advance(500);
    call(404, "GET", "/v1/kv/fast/a", "", team);
    call(429, "GET", "/v1/kv/fast/a", "", team);
  }

  @Test
  void usageShowsTheLargestFoldersAndATeamOnlyItsOwn() throws IOException {
    String team = team("seen");
    call(201, "PUT", "/v1/kv/seen/small/a", "1", team);
    call(201, "PUT", "/v1/kv/seen/large/a?ttl=10m", "x".repeat(5_000), team);
    call(201, "PUT", "/v1/kv/hidden/a", "x".repeat(50_000), boss);
    quota("prefixes/hidden/", "{'keys':5}");

    JsonNode all = call(200, "GET", "/v1/usage", "", boss).json();
    assertEquals(List.of("hidden/", "seen/"), all.findValuesAsText("prefix").subList(0, 2));
    assertEquals(5, all.at("/prefixes/0/quota/keys").asInt());
    JsonNode own = call(200, "GET", "/v1/usage", "", team).json();
    assertEquals(List.of("seen/"), own.findValuesAsText("prefix"));
    assertEquals(List.of("seen"), own.findValuesAsText("user"));
    assertFalse(own.has("used_bytes") || own.has("keys"));
    JsonNode inside = call(200, "GET", "/v1/usage?prefix=seen/", "", team).json();
    assertEquals(List.of("seen/large/", "seen/small/"), inside.findValuesAsText("prefix"));
    assertEquals(2, inside.get("keys").asInt());
    assertEquals(List.of(), call(200, "GET", "/v1/quotas", "", team).json().findValues("quota"));
  }

  @Test
  void rateLimitCountsRemovalsThatFreeNothingAndReadsBesideADelete() throws IOException {
    String team = team("futile");
    call(201, "PUT", "/v1/kv/futile/a", "1", team);
    call(201, "PUT", "/v1/kv/foreign", "1", boss);
    quota("users/futile", "{'requests_per_second':1}");
    LONE.node().clock.stop();

    call(404, "DELETE", "/v1/kv/futile/none", "", team);
    call(429, "DELETE", "/v1/kv/futile/none", "", team, "Idempotency-Key: k");
    call(429, "DELETE", "/v1/kv/foreign", "", team);
    call(429, "POST", "/v1/locks/none:release", "{'token':1}", team);
    call(429, "POST", "/v3/lease/revoke", "{'ID':5}", team);
    call(429, "POST", "/v3/kv/deleterange", "{'key':'" + base64("futile/none") + "'}", team);
    call(429, "POST", "/v1/txn", "{'then':[{'get':'futile/a'},{'delete':'futile/b'}]}", team);
    call(429, "POST", "/v1/txn", "{'then':[{'get':'futile/b'},{'delete':'futile/a'}]}", team);
    call(412, "DELETE", "/v1/kv/futile/a", "", team, "If-Match: \"1\"");
    call(429, "DELETE", "/v1/kv/futile/a", "", team, "If-Match: \"1\"");

    LONE.node().clock.advance(1);
    call(200, "DELETE", "/v1/kv/futile/a", "", team);
  }

  @Test
  void usedUpHistoryBudgetAsksForARetryWithTheSameKey() throws IOException {
    String team = team("churn");
    call(400, "PUT", "/v1/quotas/prefixes/churn/", "{'history_bytes':0}", boss);
    quota("prefixes/churn/", "{'history_bytes':'1KiB'}");
    call(201, "PUT", "/v1/kv/churn/a", "1", team);

    Response refused = call(429, "PUT", "/v1/kv/churn/a", "2", team, "Idempotency-Key: k");
    assertRefused("rate-limited", "history_bytes", refused);
    assertTrue(refused.json().get("retryable").asBoolean());
    assertTrue(refused.json().get("detail").asText().endsWith("to raise the quota"));
    assertTrue(
        call(200, "GET", "/v1/usage", "", team).json().at("/prefixes/0/history_bytes").asInt()
            > 1_024);

    quota("prefixes/churn/", "{'history_bytes':'1MiB'}");
    call(200, "PUT", "/v1/kv/churn/a", "2", team, "Idempotency-Key: k");
  }

  @Test
  void newSequencesCountForTheUserThatTakesTheFirstId() throws IOException {
    String team = team("counter");
    quota("users/counter", "{'object_bytes':300}");

    call(200, "POST", "/v1/ids/first:next", "", team);
    call(200, "POST", "/v1/ids/first:next", "", team);
    assertRefused(
        "user-quota-exceeded", "object_bytes", call(429, "POST", "/v1/ids/second:next", "", team));
    call(200, "POST", "/v1/ids/second:next", "", boss);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "writer | PUT | /v1/kv/writer/a | 1",
        "reader | GET | /v1/kv/reader/a?min_revision=999999 | ''",
        "waiter | POST | /v1/locks/waiter:acquire | {\"wait\":\"60s\"}"
      })
  void openRequestsOfOneUserLeaveRoomForOthers(
      String name, String method, String target, String body) throws IOException {
    String greedy = team(name);
    String modest = team(name + "2");
    quota("users/" + name, "{'open_requests':1}");
    quota("users/" + name + "2", "{'open_requests':1}");
    Runnable resume = LONE.node().pauseApplying();
    try (RawHttpClient.Connection open = http.connect()) {
      open.send(method, target, Bytes.utf8(body).toArray(), greedy, "Request-Timeout: 60s");
      awaitOpenRequests(name, 1);

      assertRefused("rate-limited", "open_requests", call(429, method, target, body, greedy));
      call(404, "GET", "/v1/kv/" + name + "2/a?consistency=stale", "", modest);
    } finally {
      resume.run();
    }
    awaitOpenRequests(name, 0);
  }

  @Test
  void watchesRenewalsAndReleasesDoNotCompeteWithOtherOpenRequests() throws IOException {
    String team = team("holder");
    quota("users/holder", "{'open_requests':1}");
    try (var watch = new RawHttpClient.Stream(http.connect(), "/v1/watch/holder/a", team);
        RawHttpClient.Connection waiter = http.connect()) {
      assertEquals(200, watch.head().status());
      JsonNode token =
          call(200, "POST", "/v1/locks/h:acquire", "{'ttl':'10m'}", team).json().get("token");
      awaitOpenRequests("holder", 0);
      waiter.send("POST", "/v1/locks/h:acquire", Bytes.utf8("{\"wait\":\"60s\"}").toArray(), team);
      awaitOpenRequests("holder", 1);

      call(200, "POST", "/v1/locks/h:renew", "{'token':" + token + "}", team);
      call(200, "POST", "/v1/locks/h:release", "{'token':" + token + "}", team);
      assertEquals(200, waiter.answer(false).status());
    }
  }

  @Test
  void unfinishedUploadsCountAsOpenRequests() throws IOException {
    String team = team("uploader");
    quota("users/uploader", "{'open_requests':1}");
    String start =
        "PUT /v1/kv/uploader/a HTTP/1.1\r\nHost: localhost\r\nContent-Length: 20000\r\n"
            + team
            + "\r\n\r\nx";
    var refusal = new NodeQuotas.Refusal(QuotaSubject.user("uploader"), QuotaLimit.OPEN_REQUESTS);
    try (RawHttpClient.Connection first = http.connect();
        RawHttpClient.Connection second = http.connect()) {
      first.write(start);
      second.write(start);

      Waiting.until(
          "one upload is refused", () -> LONE.node().http.quotas().refusals().containsKey(refusal));
      call(201, "PUT", "/v1/kv/upload", "x".repeat(20_000), boss);
    }
  }

  @Test
  void followerThatLacksTheGrantCatchesUpAndPassesItsReleaseAboveTheRate() throws IOException {
    try (Trio trio = new Trio()) {
      RawHttpClient leader = trio.leader.client();
      RawHttpClient follower = trio.follower.client();
      String team = new TestUsers(trio.leader).user("late");
      assertEquals(
          200, leader.put("/v1/quotas/users/late", "{\"requests_per_second\":1}").status());
      assertEquals(404, follower.get("/v1/kv/a").status());
      trio.follower.clock.stop();
      assertEquals(404, follower.get("/v1/kv/a", team).status());
      Runnable resume = trio.follower.pauseApplying();
      try (RawHttpClient.Connection release = follower.connect()) {
        try {
          JsonNode grant = leader.post("/v1/locks/l:acquire", "{\"ttl\":\"10m\"}", team).json();
          release.send(
              "POST",
              "/v1/locks/l:release",
              Bytes.utf8("{\"token\":" + grant.get("token") + "}").toArray(),
              team);
          Waiting.until(
              "the follower catches up",
              () -> trio.follower.coordinator.openRequests().reads() == 1);
        } finally {
          resume.run();
        }
        assertEquals(200, release.answer(false).status());
      }
    }
  }

  private static void awaitOpenRequests(String user, long count) {
    HttpTestNode node = LONE.node();
    Waiting.until(
        count + " requests are open",
        () ->
            node.http
                    .quotas()
                    .used(
                        node.coordinator.view().usage(),
                        QuotaSubject.user(user),
                        QuotaLimit.OPEN_REQUESTS)
                == count);
  }
}

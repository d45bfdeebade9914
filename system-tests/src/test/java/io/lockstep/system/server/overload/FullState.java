package io.lockstep.system.server.overload;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.ObjectKind;
import io.lockstep.ops.node.Curl;
import io.lockstep.system.harness.Http;
import io.lockstep.system.harness.TestNodeProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Fills a cluster with objects that are at their limits, and enforces permissions. They belong to
 * the user {@code tester}, who may do everything except use the leases of others, so that no check
 * is skipped.
 */
final class FullState {
  private static final int MOST = 10_000;
  private static final int CLIENTS = 32;
  private static final int ANSWER_MILLIS = 90_000;
  private static final String DAY = "\"ttl\":\"24h\"";
  private static final String QUEUED = ",\"keep\":true,\"queue_ttl\":\"24h\"";

  /** The variables of {@code base-requests.txt}. */
  final Map<String, String> values = new ConcurrentHashMap<>();

  final String token;

  /** The token of a user with the most permissions, which cover no existing object. */
  final String outsiderToken;

  private final TestNodeProcess leader;

  FullState(TestNodeProcess leader) throws Exception {
    this.leader = leader;
    String permissions =
        Stream.of(ObjectKind.values())
            .map(kind ->
                "{\"on\":\"%s\",\"may\":[%s]}"
                    .formatted(
                        kind.text(),
                        switch (kind) {
                          case LEASE -> "\"read\",\"write\"";
                          default -> "\"read\",\"write\",\"admin\"";
                        }))
            .collect(joining(","));
    administrate("PUT", "/v1/roles/tester", "{\"permissions\":[" + permissions + "]}");
    administrate("PUT", "/v1/users/tester", "{\"roles\":[\"tester\"]}");
    token = administrate("POST", "/v1/users/tester:issue", "{}").text("token");
    administrate("POST", "/v1/auth", "{\"mode\":\"enforce\"}");
    values.put("leader", leader.id);
    values.put("peerAddress", "127.0.0.1:" + leader.peerPort);
    values.put("storageId", "0".repeat(32));
    users();
    outsiderToken = one(post("/v1/users/outsider:issue", "{}")).text("token");
    emptyGroups();
    keys();
    leases();
    locks();
    otherObjects();
    shards();
    values.put("oldestRevision", Long.toString(updateRevision() - MOST / 2));
  }

  /** The same state on a node that has started with a copy of the data. */
  FullState(FullState original, TestNodeProcess copy) {
    leader = copy;
    token = original.token;
    outsiderToken = original.outsiderToken;
    values.putAll(original.values);
    values.put("peerAddress", "127.0.0.1:" + copy.peerPort);
  }

  /** Sets the variable {@code revision} to the present revision, and returns it. */
  long updateRevision() throws IOException {
    long revision = one(Variant.of("GET", "/v1/kv/absent?prefix", "")).number("revision");
    values.put("revision", Long.toString(revision));
    values.put("previousRevision", Long.toString(revision - 1));
    return revision;
  }

  private void users() throws Exception {
    // Only a hundred roles are at their limits: a thousand such roles would exceed the quota.
    many(
        990,
        i -> {
          String permissions =
              list(
                  i < 100 ? 100 : 1,
                  j ->
                      "{\"on\":\"key\",\"may\":[\"read\"],\"prefix\":\""
                          + longName(i + "-" + j, 256)
                          + "\"}");
          return put("/v1/roles/role-" + i, "{\"permissions\":[" + permissions + "]}");
        });
    many(MOST - 100, i -> put("/v1/users/user-" + i, "{\"roles\":[\"role-3\"]}"));
    String roles = list(99, i -> "\"role-" + i + '"');
    one(put("/v1/users/tester", "{\"roles\":[\"tester\"," + roles + "]}"));
    one(put("/v1/users/outsider", "{\"roles\":[" + roles + "]}"));
    many(499, i -> post("/v1/users/tester:issue", "{}"));
  }

  /** Issues tokens that each have another set of almost a hundred full roles. */
  List<String> tokensWithDifferentRoles() throws IOException {
    String roles = "{\"roles\":[" + list(99, i -> "\"role-" + i + '"') + ",\"tester\"]}";
    one(put("/v1/users/team", roles));
    List<String> tokens = new ArrayList<>();
    for (int i = 0; i < 99; i++) {
      String others = roles.replace("\"role-" + i + "\",", "");
      tokens.add(one(post("/v1/users/team:issue", others)).text("token"));
    }
    return tokens;
  }

  private void keys() throws Exception {
    puts(10 * MOST, i -> "\"put\":\"many/" + i + "-\",\"value\":\"v\"");
    many(8, i -> put("/v1/kv/large/" + i, "\u0001".repeat(512 << 10)));
  }

  private void leases() throws Exception {
    String keysLease = one(post("/v1/locks/with-keys:acquire", "{" + DAY + "}")).text("lease");
    values.put("keysLease", keysLease);
    puts(
        MOST,
        i ->
            "\"put\":\""
                + longName("leased/" + i, 1_024)
                + "\",\"value\":\"\",\"lease\":\""
                + keysLease
                + '"');
    String sharedLease = one(post("/v1/leases", "{" + DAY + "}")).text("id");
    values.put("sharedLease", sharedLease);
    String shared = "{\"mode\":\"shared\",\"lease\":\"" + sharedLease + "\"}";
    many(2 * MOST, i -> post("/v1/locks/shared/" + i + ":acquire", shared));
    one(put("/v1/kv/on-shared-lease?lease=" + sharedLease, "v"));
    String labels = list(16, i -> "\"label-" + i + "\":\"" + longName("", 256) + '"');
    many(1_000, i -> post("/v1/leases", "{" + DAY + ",\"labels\":{" + labels + "}}"));
    values.put("etcdLease", "7");
    many(MOST, i -> post("/v3/lease/grant", "{\"TTL\":86400,\"ID\":" + (i + 1) + "}"));
  }

  private void locks() throws Exception {
    String owned = "{" + DAY + ",\"owner\":\"" + "o".repeat(256) + '"';
    many(MOST, i -> post("/v1/locks/queue:acquire", owned + QUEUED + "}"));
    values.put(
        "lockTicket", one(post("/v1/locks/queue:acquire", owned + QUEUED + "}")).text("ticket"));
    many(MOST, i -> post("/v1/locks/readers:acquire", owned + ",\"mode\":\"shared\"}"));
    many(MOST - 1, i -> post("/v1/semaphores/permits:acquire", owned + ",\"limit\":1000000}"));
    Variant campaign = post("/v1/elections/election:campaign", owned + QUEUED + "}");
    values.put("electionToken", Long.toString(one(campaign).number("token")));
    many(MOST - 1, i -> campaign);
    values.put("electionTicket", one(campaign).text("ticket"));
  }

  private void otherObjects() throws Exception {
    many(
        MOST - 100,
        i -> post("/v1/latches/latch:arrive", "{\"parties\":10000,\"id\":\"party-" + i + "\"}"));
    many(1_000, i -> post("/v1/worker-ids/pool:lease", "{\"bits\":16," + DAY + "}"));
    one(post("/v1/fences/fence:advance", "{\"token\":1}"));
    Http.Answer claim = one(post("/v1/once/job:claim", "{\"period\":\"first\"," + DAY + "}"));
    values.put("onceToken", Long.toString(claim.number("token")));
  }

  /** The workers of these groups expire, because they would take most of the quota. */
  private void emptyGroups() throws Exception {
    String join = "{\"ttl\":\"1s\",\"count\":1,\"worker\":\"w\"}";
    many(MOST - 2, i -> post("/v1/shards/empty/" + i + ":join", join));
  }

  private void shards() throws Exception {
    String join = "{" + DAY + ",\"count\":%d,\"worker\":\"%s\",\"max\":%d}";
    many(
        999, i -> post("/v1/shards/spread:join", join.formatted(MOST, longName(i + "-", 256), 10)));
    // The first worker of this group owns all shards, and must release almost all of them.
    values.put(
        "workerLease",
        one(post("/v1/shards/moving:join", join.formatted(MOST, "first", MOST))).text("lease"));
    many(
        999,
        i -> post("/v1/shards/moving:join", join.formatted(MOST, longName(i + "-", 256), MOST)));
    values.put("movingShards", grantsOfFirst("moving", "moving", ""));
    values.put(
        "movingWorkers",
        IntStream.range(0, 999)
            .mapToObj(i -> "\"" + longName(i + "-", 256) + "\"")
            .collect(joining(",")));
    values.put(
        "failingLease",
        one(post("/v1/shards/failing:join", join.formatted(1_000, "first", MOST))).text("lease"));
    values.put(
        "failingShards",
        grantsOfFirst("failing", "owned", ",\"reason\":\"" + "r".repeat(200) + "\""));
  }

  /** Up to 1,000 grants of the worker "first" in this state, each with further {@code fields}. */
  private String grantsOfFirst(String group, String state, String fields) throws IOException {
    return Http.send(
            "GET",
            leader.uri("/v1/shards/" + group + "?worker=first"),
            "",
            Duration.ofMillis(ANSWER_MILLIS),
            "Authorization",
            "Bearer " + token)
        .json()
        .get("shards")
        .valueStream()
        .filter(shard -> shard.get("state").asText().equals(state))
        .limit(1_000)
        .map(shard ->
            "{\"shard\":%s,\"token\":%s%s}"
                .formatted(shard.get("shard"), shard.get("token"), fields))
        .collect(joining(","));
  }

  /** Writes values until the quota is used up. */
  void fillQuota() throws IOException {
    String value = "v".repeat(256 << 10);
    int status = 0;
    for (int i = 0; i < 1_000 && status != 507; i++) {
      status = send(put("/v1/kv/filler/" + i, value)).status();
    }
    assertEquals(507, status, "the quota is used up");
  }

  /** Gives room again, for requests that must succeed. */
  void removeFiller() throws IOException {
    one(Variant.of("DELETE", "/v1/kv/filler/?prefix", ""));
  }

  /** A JSON text of {@code bytes} bytes, most of which take six bytes in a response. */
  private static String longName(String start, int bytes) {
    return start + "\\u0001".repeat(bytes - start.length());
  }

  static String list(int count, IntFunction<String> item) {
    return IntStream.range(0, count).mapToObj(item).collect(joining(","));
  }

  private void puts(int count, IntFunction<String> fields) throws Exception {
    many(
        count / 100,
        i ->
            post(
                "/v1/txn",
                "{\"then\":[" + list(100, j -> "{" + fields.apply(100 * i + j) + "}") + "]}"));
  }

  private static Variant post(String target, String body) {
    return Variant.of("POST", target, body);
  }

  private static Variant put(String target, String body) {
    return Variant.of("PUT", target, body);
  }

  private Http.Answer administrate(String method, String path, String body) throws Exception {
    String answer = Curl.administrate(leader.data, method, path, body);
    assertTrue(answer.matches("(?s).* 20[01]"), answer);
    return new Http.Answer(200, answer, null, null);
  }

  SocketClient.Response send(Variant request) throws IOException {
    try (SocketClient client = new SocketClient(leader, token)) {
      client.send(request);
      return client.receive(ANSWER_MILLIS);
    }
  }

  Http.Answer one(Variant request) throws IOException {
    SocketClient.Response response = send(request);
    assertEquals(2, response.status() / 100, () -> request.target() + " " + response);
    return response.fields();
  }

  void many(int count, IntFunction<Variant> requests) throws Exception {
    AtomicInteger next = new AtomicInteger();
    List<Callable<Void>> clients = new ArrayList<>();
    for (int i = 0; i < (requests.apply(0).body().length > 8_000 ? 2 : CLIENTS); i++) {
      clients.add(() -> sendAll(count, next, requests));
    }
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<Void> client : threads.invokeAll(clients)) {
        client.get();
      }
    }
  }

  private Void sendAll(int count, AtomicInteger next, IntFunction<Variant> requests)
      throws IOException {
    try (SocketClient client = new SocketClient(leader, token)) {
      for (int i = next.getAndIncrement(); i < count; i = next.getAndIncrement()) {
        Variant request = requests.apply(i);
        SocketClient.Response response;
        do {
          client.send(request);
          response = client.receive(ANSWER_MILLIS);
        } while (response.fields().overloaded() || response.start().contains("too many requests"));
        assertEquals(2, response.status() / 100, request.target() + " " + response);
      }
    }
    return null;
  }
}

package io.lockstep.etcd.withhttp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockstep.frontend.auth.BearerToken;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Connection;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.RawHttpClient.Stream;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.LoneNode;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.kv.command.Role;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.testing.Waiting;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Waits and streams, in both APIs, after their client has lost its token or a permission. */
class RevocationTest {
  @RegisterExtension
  static final LoneNode LONE = LoneNode.withSmallBuffers(HttpOptions.Times.DEFAULT);

  private static final String LINES = "Accept: application/x-ndjson";
  private static final String EVENTS = "Accept: text/event-stream";
  private static final String SECRET = "written-after-the-revocation";

  /** More frames than any stream of these tests has. */
  private static final int FRAMES_MAX = 6;

  private final HttpTestNode node = LONE.node();
  private final RawHttpClient http = LONE.http();
  private final TestUsers users = new TestUsers(node);

  /** The name of this test's user, and of its keys and locks. */
  private final String name = "n" + node.coordinator.view().appliedIndex();

  private final BearerToken token = new BearerToken(name, "secret");
  private final String client = "Authorization: Bearer " + token.text();
  private String administrator;

  enum Loss {
    USER_DELETED(401, "unauthenticated"),
    TOKEN_REVOKED(401, "unauthenticated"),
    TOKEN_EXPIRED(401, "unauthenticated"),
    ROLE_DELETED(403, "forbidden");

    private final int status;
    private final String code;

    Loss(int status, String code) {
      this.status = status;
      this.code = code;
    }
  }

  @BeforeEach
  void createUser() {
    administrator = users.administrator();
    List<Permission> permissions =
        List.of(ObjectKind.KEY, ObjectKind.LOCK, ObjectKind.LATCH, ObjectKind.LEASE).stream()
            .map(kind -> new Permission(kind, Permission.ALL_NAMES, true, true, false))
            .toList();
    users.apply(new AccessChange.PutRole(new Role(name, permissions)));
    users.apply(new AccessChange.PutUser(name, List.of(name), null));
    users.apply(addToken(0));
    users.mode(AuthMode.ENFORCE);
  }

  private AccessChange addToken(long ttlMillis) {
    return new AccessChange.AddToken(name, token.id(), "", token.hash(), List.of(), ttlMillis);
  }

  private void cause(Loss loss) {
    users.apply(
        switch (loss) {
          case USER_DELETED -> new AccessChange.RemoveUser(name);
          case TOKEN_REVOKED -> new AccessChange.RemoveToken(name, token.id());
          case TOKEN_EXPIRED -> addToken(1);
          case ROLE_DELETED -> new AccessChange.RemoveRole(name);
        });
    long changedAt = node.coordinator.view().clusterTimeMillis();
    Waiting.until(
        "the last millisecond of the token has passed",
        () -> node.raft.status().confirmedClusterTimeMillis() > changedAt + 1);
  }

  private void put(String key, String value) throws IOException {
    assertEquals(2, http.put("/v1/kv/" + key, value, administrator).status() / 100);
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }

  /** Reads a stream to its end. Asserts that it lacks the secret, and returns its last frame. */
  private static String lastFrame(Stream stream) throws IOException {
    List<String> frames = new ArrayList<>();
    try {
      while (frames.size() < FRAMES_MAX) {
        frames.add(stream.next());
      }
    } catch (EOFException end) {
      String all = String.join("\n", frames);
      assertFalse(all.contains(SECRET) || all.contains(base64(SECRET)), all);
      return frames.isEmpty() ? "" : frames.getLast();
    }
    throw new AssertionError("the stream does not end: " + frames);
  }

  private static JsonNode json(String text) throws IOException {
    return new ObjectMapper().readTree(text);
  }

  private Stream post(String target, String body, String accept) throws IOException {
    return new Stream(http.connect(), "POST", target, body, new String[] {client, accept});
  }

  private Stream get(String target, String accept) throws IOException {
    return new Stream(http.connect(), target, new String[] {client, accept});
  }

  @ParameterizedTest
  @EnumSource
  void watchesGetNoLaterValueAndEndWithTheReason(Loss loss) throws IOException {
    String two =
        "{\"watches\":[{\"id\":\"a\",\"key\":\"%s\"},{\"id\":\"b\",\"prefix\":\"%<s\"}]}"
            .formatted(name);
    try (Stream events = get("/v1/watch/" + name, EVENTS);
        Stream several = post("/v1/watch", two, LINES)) {
      cause(loss);
      put(name, SECRET);
      String last = lastFrame(events);
      assertTrue(last.startsWith("event: denied\ndata: {\"code\":\"" + loss.code + "\""), last);
      JsonNode line = json(lastFrame(several));
      assertEquals("denied", line.path("event").asText(), line::toString);
      assertEquals(loss.code, line.path("code").asText());
    }
    Waiting.until("no watch is left", () -> node.http.stats().watches() == 0);
  }

  @ParameterizedTest
  @EnumSource
  void etcdStreamsGetNoLaterValueAndEndWithTheReason(Loss loss) throws IOException {
    String create = "{\"create_request\":{\"key\":\"" + base64(name + "/1") + "\"}}";
    try (Stream watch = post("/v3/watch", create, LINES);
        Stream observer =
            post("/v3/election/observe", "{\"name\":\"" + base64(name) + "\"}", LINES)) {
      cause(loss);
      put(name + "/1", SECRET);
      assertEquals(loss.status, json(lastFrame(watch)).at("/error/http_code").asInt());
      assertEquals(loss.status, json(lastFrame(observer)).at("/error/http_code").asInt());
    }
    Waiting.until("no watch is left", () -> node.http.stats().watches() == 0);
  }

  /** Without new log entries, the time of the state stands still. */
  @Test
  void tokenExpiresWhileNothingIsWritten() throws IOException {
    try (Stream watch = get("/v1/watch/" + name, LINES)) {
      cause(Loss.TOKEN_EXPIRED);
      assertEquals(401, http.get("/v1/kv/" + name, client).status());
      assertEquals("unauthenticated", json(lastFrame(watch)).path("code").asText());
    }
  }

  @ParameterizedTest
  @EnumSource
  void longPollGetsNoLaterValue(Loss loss) throws IOException {
    String since = "?wait=50s&since=" + node.coordinator.view().revision();
    try (Connection poll = send("GET", "/v1/kv/" + name + since, "")) {
      Waiting.until("the client waits", () -> node.http.stats().watches() == 1);
      cause(loss);
      put(name, SECRET);
      Response response = poll.answer(false);
      assertEquals(loss.status, response.status(), response::text);
      assertNull(response.header("ETag"));
    }
  }

  private Connection send(String method, String target, String body) throws IOException {
    Connection connection = http.connect();
    connection.send(method, target, body.getBytes(UTF_8), client);
    return connection;
  }

  /** Takes the lock as the administrator. Returns the body of the request that releases it. */
  private String holdLock() throws IOException {
    Response held = http.post("/v1/locks/" + name + ":acquire", "{\"ttl\":\"60s\"}", administrator);
    return "{\"token\":" + held.json().get("token") + "}";
  }

  @ParameterizedTest
  @EnumSource
  void waiterDoesNotKeepALockThatBecomesFreeLater(Loss loss) throws IOException {
    String lock = "/v1/locks/" + name;
    String release = holdLock();
    try (Connection waiter =
        send("POST", lock + ":acquire", "{\"ttl\":\"60s\",\"wait\":\"50s\"}")) {
      Waiting.until(
          "the client is queued",
          () ->
              node.coordinator.view().lock(LockName.lock(Bytes.utf8(name)), 1).queueLength() == 1);
      cause(loss);
      assertEquals(200, http.post(lock + ":release", release, administrator).status());
      Response response = waiter.answer(false);
      assertEquals(loss.status, response.status(), response::text);
    }
    String next = "{\"ttl\":\"60s\",\"wait\":\"15s\"}";
    assertEquals(200, http.post(lock + ":acquire", next, administrator).status());
  }

  @ParameterizedTest
  @EnumSource
  void ticketPollAndStreamGetNoLaterGrant(Loss loss) throws IOException {
    String lock = "/v1/locks/" + name;
    String release = holdLock();
    Response queued = http.post(lock + ":acquire", "{\"ttl\":\"60s\",\"keep\":true}", client);
    String ticket = lock + "?ticket=" + queued.json().get("ticket").asText();
    try (Stream stream = get(ticket, EVENTS);
        Connection poll = send("GET", ticket + "&wait=50s", "")) {
      Waiting.until("both wait", () -> node.coordinator.openRequests().lockWaits() == 2);
      cause(loss);
      assertEquals(200, http.post(lock + ":release", release, administrator).status());
      assertEquals(loss.status, poll.answer(false).status());
      String last = lastFrame(stream);
      assertTrue(last.startsWith("event: denied\ndata: {\"code\":\"" + loss.code + "\""), last);
    }
    Waiting.until("nobody waits", () -> node.coordinator.openRequests().lockWaits() == 0);
  }

  @ParameterizedTest
  @EnumSource
  void latchWaitEnds(Loss loss) throws IOException {
    String arrival = "{\"parties\":2,\"id\":\"a\",\"wait\":\"50s\"}";
    try (Connection waiter = send("POST", "/v1/latches/" + name + ":arrive", arrival)) {
      Waiting.until(
          "the client has arrived", () -> node.coordinator.view().latch(Bytes.utf8(name)) != null);
      cause(loss);
      assertEquals(loss.status, waiter.answer(false).status());
    }
  }

  @ParameterizedTest
  @EnumSource
  void etcdWaiterDoesNotKeepALockThatBecomesFreeLater(Loss loss) throws IOException {
    String lock = "{\"name\":\"" + base64(name) + "\"}";
    JsonNode key = http.post("/v3/lock/lock", lock, administrator).json().get("key");
    try (Connection waiter = send("POST", "/v3/lock/lock", lock)) {
      Waiting.until("the client watches two keys", () -> node.http.stats().watches() == 2);
      cause(loss);
      assertEquals(
          200, http.post("/v3/lock/unlock", "{\"key\":" + key + "}", administrator).status());
      assertEquals(loss.status, waiter.answer(false).status());
    }
    assertEquals(200, http.post("/v3/lock/lock", lock, administrator).status());
  }

  @Test
  void expiredTokenOfAnotherIssuerEndsAWaitWith401() throws IOException {
    holdLock();
    String wait = "{\"ttl\":\"60s\",\"wait\":\"50s\"}";
    Response response =
        http.post("/v1/locks/" + name + ":acquire", wait, "Authorization: Bearer brief-" + name);
    assertEquals(401, response.status());
    assertTrue(response.json().get("detail").asText().contains("expired"), response::text);
  }

  /** The values exceed the buffers of the sockets, so the node pauses, usually inside a frame. */
  @Test
  void lastEventIsNeverWrittenInsideAFrame() throws IOException {
    String large = "x".repeat(500_000);
    try (Connection watch = http.connect()) {
      watch.send("GET", "/v1/watch/" + name, new byte[0], client, LINES);
      watch.head();
      for (int i = 0; i < 20; i++) {
        put(name, large);
      }
      cause(Loss.USER_DELETED);
      StringBuilder received = new StringBuilder();
      boolean isComplete = readChunks(watch, received);
      int denied = received.indexOf("{\"event\":\"denied\"");
      assertEquals(isComplete, denied >= 0, "only a complete stream has the last event");
      assertTrue(denied < 0 || received.charAt(denied - 1) == '\n', "it is not inside a frame");
    }
  }

  /** Returns whether the response is complete, and not cut. */
  private static boolean readChunks(Connection connection, StringBuilder out) throws IOException {
    try {
      for (byte[] chunk = connection.chunk(); chunk.length > 0; chunk = connection.chunk()) {
        out.append(new String(chunk, UTF_8));
      }
      return true;
    } catch (EOFException cut) {
      return false;
    }
  }

  /** The range is larger than the buffers of the sockets, so the node cannot have sent it all. */
  @Test
  void streamedRangeEndsWithTheReason() throws IOException {
    for (int i = 0; i < 30; i++) {
      put(name + "/" + i, "x".repeat(500_000));
    }
    try (Stream range = get("/v1/kv/" + name + "/?prefix", LINES)) {
      cause(Loss.ROLE_DELETED);
      int keys = 0;
      JsonNode line = range.nextJson();
      for (; !line.has("end"); line = range.nextJson()) {
        keys++;
      }
      assertFalse(line.get("end").asBoolean());
      assertEquals("forbidden", line.path("code").asText());
      assertEquals(keys, line.get("sent").asInt());
    }
  }
}

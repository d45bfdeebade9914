package io.lockstep.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.auth.BearerToken;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Connection;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.AccessChange.AddToken;
import io.lockstep.kv.command.AccessChange.PutUser;
import io.lockstep.kv.command.AccessToken;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Role;
import io.lockstep.kv.command.User;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import io.lockstep.testing.Waiting;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Logins with a password, and the life of their tokens. */
@Timeout(180)
@InGroup(Group.SERVER)
class EtcdLoginTest {
  private static final String PATIENT = "Request-Timeout: 60s";
  private static final String KEY = "{\"key\":\"YQ==\"}";
  private static final long HOUR_MILLIS = TimeUnit.HOURS.toMillis(1);

  private final Vertx vertx = Vertx.vertx();
  private final HttpTestNode node = HttpTestNode.lone(HttpOptions.listen("127.0.0.1", 0), vertx);
  private final RawHttpClient http = node.client();
  private final TestUsers users = new TestUsers(node);
  private final String administrator = users.administrator();

  @BeforeEach
  void enforce() {
    users.apply(new PutUser("app", List.of(Role.ROOT), null));
    users.mode(AuthMode.ENFORCE);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private void setPassword() throws IOException {
    String user = "{\"roles\":[\"root\"],\"password\":\"secret\"}";
    assertEquals(200, http.put("/v1/users/app", user, administrator, PATIENT).status());
  }

  private Response logIn(String user, String password) throws IOException {
    String message = "{\"name\":\"" + user + "\",\"password\":\"" + password + "\"}";
    return http.post("/v3/auth/authenticate", message, PATIENT);
  }

  /** Returns the header with the token of a new login. */
  private String logIn() throws IOException {
    Response response = logIn("app", "secret");
    assertEquals(200, response.status(), response::text);
    return "Authorization: " + response.json().get("token").asText();
  }

  /** Stores a login token with this time left. Returns the header with it. */
  private String loginToken(String id, long millis) {
    BearerToken token = new BearerToken(id, "secret-" + id);
    users.apply(new AddToken("app", id, AccessToken.LOGIN_LABEL, token.hash(), List.of(), millis));
    return "Authorization: " + token.text();
  }

  private User app() {
    return Objects.requireNonNull(node.coordinator.view().access().user("app"));
  }

  private long hoursLeft(String id) {
    KvView view = node.coordinator.view();
    long until = view.access().expiryOf(Objects.requireNonNull(app().token(id)));
    return Math.round((double) (until - view.clusterTimeMillis()) / HOUR_MILLIS);
  }

  /** A write is applied after each extension that an earlier request has submitted. */
  private void write(String client) throws IOException {
    assertEquals(200, http.post("/v3/kv/put", KEY, client).status());
    assertEquals(200, http.post("/v3/kv/range", KEY, administrator).status());
  }

  @Test
  void concurrentCorrectLoginsAllGetAValidToken() throws Exception {
    setPassword();
    List<Callable<String>> logins = Collections.nCopies(24, this::logIn);
    try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<String> login : clients.invokeAll(logins)) {
        write(login.get());
      }
    }
    write(logIn());
  }

  @Test
  void failuresOfOneUserDoNotLockOutAnother() throws Exception {
    setPassword();
    for (int i = 0; i < 210; i++) {
      assertEquals(i < 10 ? 400 : 429, logIn("other", "guess" + i).status());
    }
    write(logIn());
  }

  @Test
  void passwordsNeedNoThreadOfLargeRanges() throws Exception {
    CountDownLatch done = new CountDownLatch(1);
    WorkerExecutor ranges = vertx.createSharedWorkerExecutor("etcd-ranges");
    for (int i = 0; i < 16; i++) {
      ranges.executeBlocking(() -> done.await(1, TimeUnit.HOURS), false);
    }
    try {
      String change = "{\"name\":\"app\",\"password\":\"secret\"}";
      assertEquals(
          200, http.post("/v3/auth/user/changepw", change, administrator, PATIENT).status());
      assertEquals(400, logIn("app", "guess").status());
      write(logIn());
    } finally {
      done.countDown();
    }
  }

  @Test
  void fullQuotaDoesNotStopLogins() throws Exception {
    setPassword();
    String quota = "{\"quota_bytes\":1048576}";
    assertEquals(200, http.post("/v1/cluster/limits", quota, administrator).status());
    int keys = 0;
    for (int bytes = 1 << 17; bytes > 0; bytes /= 4) {
      while (http.put("/v1/kv/" + keys, "x".repeat(bytes), administrator).status() != 507) {
        keys++;
      }
    }
    int status = 201;
    while (status == 201) {
      status = http.post("/v1/users/boss:issue", "{}", administrator).status();
    }
    assertEquals(507, status);
    assertEquals(200, http.delete("/v1/kv/0", logIn()).status());
  }

  @Test
  void keepaliveExtendsItsTokenButNoOther() throws Exception {
    String used = loginToken("used", 2 * HOUR_MILLIS);
    loginToken("idle", 2 * HOUR_MILLIS);
    assertEquals(200, http.post("/v3/lease/keepalive", "{\"ID\":7}", used).status());
    Waiting.until("the token is extended", () -> hoursLeft("used") == 24);
    AccessToken extended = app().token("used");
    write(used);
    assertEquals(extended, app().token("used"), "a fresh token needs no entry");
    assertEquals(2, hoursLeft("idle"));
  }

  @Test
  void openWatchExtendsItsToken() throws Exception {
    String client = loginToken("watcher", 24 * HOUR_MILLIS);
    try (Connection watch = http.connect()) {
      byte[] create = ("{\"create_request\":" + KEY + "}").getBytes(StandardCharsets.UTF_8);
      watch.send("POST", "/v3/watch", create, client);
      assertEquals(200, watch.head().status());
      loginToken("watcher", 2 * HOUR_MILLIS); // as if 22 hours had passed
      Waiting.until("the token is extended", () -> hoursLeft("watcher") == 24);
    }
  }

  @Test
  void tokenThatExpiredOnAnIdleClusterIsNotExtended() throws Exception {
    String client = loginToken("old", 1);
    long until = Objects.requireNonNull(app().token("old")).untilMillis();
    Waiting.until(
        "it has expired", () -> node.coordinator.status().confirmedClusterTimeMillis() > until);
    assertEquals(401, http.post("/v3/kv/put", KEY, client).status());
    write(administrator);
    assertEquals(401, http.post("/v3/kv/put", KEY, client).status());
  }

  @Test
  void loginThatExpiredWhileClusterTimeStoodStillIsNeitherAcceptedNorExtended() throws Exception {
    String client = loginToken("old", 2 * HOUR_MILLIS);
    node.wallMillis = System.currentTimeMillis() + 3 * HOUR_MILLIS;
    assertEquals(401, http.post("/v3/kv/range", KEY, client).status());
    write(administrator);
    node.wallMillis = 0;
    assertEquals(401, http.post("/v3/kv/range", KEY, client).status());
    assertEquals(401, http.post("/v3/kv/put", KEY, client).status());
  }

  @Test
  void tokenThatANodeHasRefusedStaysExpiredWhenTheTimeIsSetBack() throws Exception {
    String client = loginToken("old", 2 * HOUR_MILLIS);
    node.wallMillis = System.currentTimeMillis() + 3 * HOUR_MILLIS;
    assertEquals(401, http.post("/v3/kv/range", KEY, client).status());
    String principal = new Principal("app", "old").text();
    Waiting.until(
        "the idle leader records the time",
        () -> !node.coordinator.view().authorization(principal).isKnown());
    node.wallMillis = 0;
    assertEquals(401, http.post("/v3/kv/range", KEY, client).status());
  }

  @Test
  void idleClusterRecordsTheExpiryOfATokenThatNobodyUses() {
    loginToken("idle", 1);
    long until =
        node.coordinator.view().access().expiryOf(Objects.requireNonNull(app().token("idle")));
    Waiting.until(
        "the log has the time", () -> node.coordinator.view().clusterTimeMillis() > until);
  }

  @Test
  void issuedTokenWithTheLabelOfLoginsIsNotExtended() throws Exception {
    String wanted = "{\"label\":\"password\",\"ttl\":\"2h\"}";
    JsonNode issued = http.post("/v1/users/app:issue", wanted, administrator).json();
    write("Authorization: " + issued.get("token").asText());
    assertEquals(2, hoursLeft(issued.get("id").asText()));
  }

  @InGroup(Group.ETCD)
  @Test
  void manyLoginsReplaceIdleTokensButNotOneInUse() throws Exception {
    setPassword();
    String used = loginToken("used", 24 * HOUR_MILLIS);
    loginToken("idle", 24 * HOUR_MILLIS);
    for (int i = 0; i < AccessToken.LOGIN_TOKENS_MAX + 20; i++) {
      logIn();
      if (i % 20 == 0) {
        write(used);
      }
    }
    write(used);
    assertNull(app().token("idle"));
    assertEquals(AccessToken.LOGIN_TOKENS_MAX, app().tokens().size());
  }
}

package io.lockstep.http.openapi;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.TestCertificates;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.frontend.server.HttpOptions;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.Trio;
import io.lockstep.http.openapi.Description.Operation;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.raft.tls.TlsSource;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The permissions of each route at the plain port of a node with TLS. */
class PlainPortTest {
  private final Description description = new Description();

  @AutoClose
  private final HttpTestNode node =
      HttpTestNode.lone(
          HttpOptions.listen("127.0.0.1", 0).withTls(TlsSource.of(TestCertificates.PROD.node())));

  private final TestUsers users = new TestUsers(node);
  private final String administrator = users.administrator();
  private final RawHttpClient plain =
      new RawHttpClient(
          node.http.openPlainPort("127.0.0.1", 0).toCompletionStage().toCompletableFuture().join());

  @ParameterizedTest
  @EnumSource
  void administrationNeedsATokenThatAllowsItEvenIfAnonymousMayDoEverything(AuthMode mode)
      throws IOException {
    users.user(
        "anonymous",
        Stream.of(ObjectKind.values())
            .map(kind -> new Permission(kind, Permission.ALL_NAMES, true, true, true))
            .toArray(Permission[]::new));
    String weak = users.user("weak");
    users.mode(mode);
    for (Operation operation : description.operations()) {
      int status = send(operation);
      if (administers(operation)) {
        assertEquals(401, status, operation::toString);
        assertEquals(403, send(operation, weak), operation::toString);
      } else {
        assertFalse(status == 401 || status == 403, operation::toString);
      }
    }
    assertEquals(200, plain.get("/v1/users", administrator).status());
    assertEquals(200, plain.get("/v1/backup", administrator).status());
  }

  @Test
  void rolesApplyToEachRoute() throws IOException {
    users.mode(AuthMode.ENFORCE);
    for (Operation operation : description.operations()) {
      if (operation.node().path("x-needs").isArray()) {
        assertEquals(401, send(operation), operation::toString);
      }
    }
  }

  @Test
  void revokedTokenEndsItsBackup() throws IOException {
    String saver =
        users.user(
            "saver", new Permission(ObjectKind.BACKUP, Permission.ALL_NAMES, true, false, false));
    for (int i = 0; i < 60; i++) {
      assertEquals(201, plain.put("/v1/kv/" + i, "x".repeat(500_000)).status());
    }
    try (RawHttpClient.Connection backup = plain.connect()) {
      backup.send("GET", "/v1/backup", new byte[0], saver);
      assertEquals(200, backup.head().status());
      users.apply(new AccessChange.RemoveUser("saver"));
      assertThrows(
          IOException.class,
          () -> {
            while (backup.chunk().length > 0) {}
          });
    }
  }

  @Test
  void followerThatHasMissedARevocationForwardsNoChange() throws IOException {
    try (Trio trio = new Trio()) {
      TestUsers atLeader = new TestUsers(trio.leader);
      String token =
          atLeader.user(
              "ops", new Permission(ObjectKind.CLUSTER, Permission.ALL_NAMES, true, true, true));
      RawHttpClient lagging =
          new RawHttpClient(trio.follower.http.openPlainPort("127.0.0.1", 0).await());
      String body = "{\"idle_locks_max\":5000}";
      assertEquals(200, lagging.post("/v1/cluster/limits", body, token).status());
      Runnable resume = trio.follower.pauseApplying();
      try {
        atLeader.apply(new AccessChange.RemoveUser("ops"));
        Waiting.until("the state is old", () -> !trio.follower.coordinator.local().within(2_000));
        RawHttpClient.Response response =
            lagging.post("/v1/cluster/limits", body, token, "Request-Timeout: 1s");
        assertEquals("not_applied", response.json().path("outcome").asText(), response.text());
      } finally {
        resume.run();
      }
    }
  }

  private static boolean administers(Operation operation) {
    return operation
        .node()
        .path("x-needs")
        .valueStream()
        .map(need -> need.path("on").asText() + ":" + need.path("may").asText())
        .anyMatch(need -> need.matches("(user|backup):.*|cluster:(write|admin)"));
  }

  private int send(Operation operation, String... headers) throws IOException {
    String body = description.exampleBody(operation).replaceAll(",\"wait\":\"\\d+s\"", "");
    try (RawHttpClient.Connection connection = plain.connect()) {
      connection.send(
          operation.method(), description.example(operation), body.getBytes(UTF_8), headers);
      return connection.answerOrStreamHead(false).status();
    }
  }
}

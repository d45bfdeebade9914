package io.lockstep.http.openapi;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.fixture.RawHttpClient;
import io.lockstep.http.fixture.TestCertificates;
import io.lockstep.http.fixture.TestUsers;
import io.lockstep.http.openapi.Description.Operation;
import io.lockstep.http.server.HttpOptions;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.raft.tls.TlsSource;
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

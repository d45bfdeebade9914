package io.lockstep.http.openapi;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.frontend.fixture.TestUsers;
import io.lockstep.http.fixture.HttpTestNode;
import io.lockstep.http.openapi.Description.Operation;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.watch.EventLog;
import io.lockstep.testing.Waiting;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Sends the example request of each operation without credentials, with a wrong token, with one
 * required permission missing, and with exactly the required permissions. The document lists these
 * in {@code x-needs}. The mode {@code observe} must list each request that lacks a permission, and
 * the audit log each request that has raised the revision.
 */
final class PermissionMatrix {
  private static final String WRONG = "Authorization: Bearer lockstep_0123_wrong";

  private final Contract contract;
  private final HttpTestNode node;
  private final TestUsers users;
  private final String administrator;

  /** A revision that has changed a key, so that its undo needs permissions. */
  private long revisionOfKey;

  PermissionMatrix(Contract contract, HttpTestNode node) {
    this.contract = contract;
    this.node = node;
    users = new TestUsers(node);
    administrator = users.administrator();
    users.mode(AuthMode.ENFORCE);
  }

  void run() throws IOException {
    for (Operation operation : contract.description.operations()) {
      JsonNode needs = operation.node().path("x-needs");
      if (needs.isMissingNode()) {
        contract.fault(operation + " does not declare its permissions in x-needs");
      } else if (needs.asText().equals("nothing")) {
        expectAllowed(operation, "", WRONG);
      } else {
        String lease = grantLease();
        putKey();
        expect(401, operation, lease);
        expect(401, operation, lease, WRONG);
        check(operation, lease, needs);
        // One of the examples changes the mode.
        users.mode(AuthMode.ENFORCE);
      }
    }
  }

  private void check(Operation operation, String lease, JsonNode needs) throws IOException {
    List<Permission> all = new ArrayList<>();
    needs.forEach(need -> all.add(permission(need)));
    for (Permission missing : all) {
      List<Permission> others = new ArrayList<>(all);
      others.remove(missing);
      others.add(
          permission(ObjectKind.FENCE == missing.on() ? ObjectKind.LATCH : ObjectKind.FENCE));
      String user = users.user("low-" + operation.id(), others.toArray(Permission[]::new));
      Response response = expect(403, operation, lease, user);
      if (response.status() != 403) {
        continue; // The contract has recorded the error.
      }
      JsonNode named = response.json().path("needs");
      if (!named.path("on").asText().equals(missing.on().text())
          || !named.path("may").asText().equals(verb(missing).text())) {
        contract.fault(operation + " names another permission: " + response.text());
      }
    }
    expectAllowed(
        operation, lease, users.user("user-" + operation.id(), all.toArray(Permission[]::new)));
    if (!all.isEmpty() && all.getFirst().on() != ObjectKind.USER) {
      expectObserved(operation);
    }
  }

  private void expectObserved(Operation operation) throws IOException {
    String name = "observed-" + operation.id();
    String user = users.user(name);
    users.mode(AuthMode.OBSERVE);
    putKey();
    send(operation, grantLease(), user);
    JsonNode listed = node.client().get("/v1/auth", administrator).json();
    if (!listed.findValuesAsText("user").contains(name)) {
      contract.fault(operation + " is not listed in the mode observe");
    }
  }

  private String grantLease() throws IOException {
    return node.client().post("/v1/leases", "", administrator).json().get("id").asText();
  }

  private void putKey() throws IOException {
    String value = Long.toString(revisionOfKey);
    revisionOfKey =
        node.client().put("/v1/kv/matrix", value, administrator).json().get("revision").asLong();
  }

  private static Permission permission(JsonNode need) {
    ObjectKind kind = ObjectKind.ofText(need.path("on").asText());
    Verb verb = Verb.ofText(need.path("may").asText());
    return new Permission(
        kind, Permission.ALL_NAMES, verb == Verb.READ, verb == Verb.WRITE, verb == Verb.ADMIN);
  }

  private static Permission permission(ObjectKind kind) {
    return new Permission(kind, Permission.ALL_NAMES, true, true, true);
  }

  private static Verb verb(Permission permission) {
    return permission.admin() ? Verb.ADMIN : permission.write() ? Verb.WRITE : Verb.READ;
  }

  private Response expect(int status, Operation operation, String lease, String... headers)
      throws IOException {
    String target = target(operation, lease);
    Response response = send(operation, lease, headers);
    contract.expect(status, operation.method(), target, response);
    return response;
  }

  private void expectAllowed(Operation operation, String lease, String... headers)
      throws IOException {
    long before = node.coordinator.view().revision();
    Response response = send(operation, lease, headers);
    contract.check(operation.method(), target(operation, lease), response);
    if (hasWritten("user-" + operation.id(), before)) {
      String id = "\"request_id\":\"" + response.header("Request-Id") + "\"";
      Waiting.until(
          operation + " has an audit line",
          () -> node.audit.stream().anyMatch(line -> line.contains(id)));
    }
    if (response.status() == 401 || response.status() == 403) {
      contract.fault(operation + " refuses a sufficient permission: " + response.text());
    }
  }

  /** Expiries raise the revision too, so the author decides. */
  private boolean hasWritten(String user, long after) {
    EventLog log = node.coordinator.view().events();
    return LongStream.rangeClosed(Math.max(after, log.compacted()) + 1, log.latest().number())
        .anyMatch(revision -> log.at(revision).stamp().author().equals(user));
  }

  /** The target of the example, with a lease that another user owns. */
  private String target(Operation operation, String lease) {
    if (operation.path().startsWith("/v1/undo/")) {
      return "/v1/undo/" + revisionOfKey;
    }
    return operation.path().startsWith("/v1/leases/{id}") && !lease.isEmpty()
        ? operation.path().replace("{id}", lease)
        : contract.description.example(operation);
  }

  private Response send(Operation operation, String lease, String... headers) throws IOException {
    String body =
        operation.id().equals("renewLeases")
            ? "{\"ids\":[\"" + lease + "\"]}"
            : contract.description.exampleBody(operation).replaceAll(",\"wait\":\"\\d+s\"", "");
    try (RawHttpClient.Connection connection = node.client().connect()) {
      connection.send(operation.method(), target(operation, lease), body.getBytes(UTF_8), headers);
      return connection.answerOrStreamHead(false);
    }
  }
}

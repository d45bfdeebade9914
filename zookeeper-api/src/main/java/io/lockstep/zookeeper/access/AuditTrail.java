package io.lockstep.zookeeper.access;

import io.lockstep.frontend.audit.AuditLines;
import io.lockstep.frontend.audit.AuditLog;
import io.lockstep.frontend.audit.AuditObjects;
import io.lockstep.frontend.auth.RefusedRequests;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.RequestOutcome;
import io.lockstep.kv.KvView;
import io.lockstep.kv.access.TreeAccess;
import io.lockstep.kv.access.TreeAccess.Action;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.TreeError;
import io.lockstep.kv.command.TreeLimits;
import io.lockstep.kv.command.TreeStep;
import io.lockstep.kv.command.WriteOutcome;
import io.lockstep.zookeeper.wire.OpCode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reports the requests of one session to the audit log, and to the node's list of requests without
 * a permission. A line has no data and no secret. Owned by the loop.
 */
public final class AuditTrail {
  private final ClientUser user;
  private final long session;

  public AuditTrail(ClientUser user, long session) {
    this.user = user;
    this.session = session;
  }

  /** Whether the node has an audit log. */
  public boolean isOn() {
    return user.port.audit != null;
  }

  /** Reports a read for which the roles lack {@code missing}. */
  public void readLacks(KvView view, OpCode operation, Need missing) {
    count(operation, missing);
    if (user.mode(view) == AuthMode.ENFORCE) {
      readRefused(view, operation, missing);
    }
  }

  /** Reports a read that the roles or an ACL have refused. */
  public void readRefused(KvView view, OpCode operation, Need wanted) {
    write(
        operation,
        json -> {
          new AuditObjects().writeRefused(json, wanted);
          end(json, TreeError.NO_AUTH.code(), view.revision());
        });
  }

  /** Reports a write that has its outcome. */
  public void written(KvView view, OpCode operation, List<TreeStep> steps, WriteOutcome outcome) {
    Need missing = user.mode(view) == AuthMode.OFF ? null : missing(view, steps, outcome);
    if (missing != null) {
      count(operation, missing);
    }
    write(
        operation,
        json -> {
          int error = outcome instanceof WriteOutcome.Refused refused ? refused.error().code() : 0;
          if (error == TreeError.NO_AUTH.code()) {
            objects(steps, outcome).writeRefused(json, missing);
          } else {
            objects(steps, outcome).write(json);
          }
          end(json, error, outcome.revision());
        });
  }

  /** Reports a write whose connection has closed before its outcome. */
  public void outcomeUnknown(OpCode operation, List<TreeStep> steps) {
    write(
        operation,
        json -> {
          objects(steps, null).write(json);
          json.field("outcome", RequestOutcome.UNKNOWN.text());
        });
  }

  /** Reports a login with SASL, or a digest that names a user. {@code error} is 0 for a success. */
  public void login(KvView view, OpCode operation, String name, int error) {
    write(operation, json -> end(json.field("login", name), error, view.revision()));
  }

  /** Reports that the client has ended its session, and with it its ephemeral nodes. */
  public void closed(OpCode operation, long revision) {
    write(operation, json -> end(json, 0, revision));
  }

  private @Nullable Need missing(KvView view, List<TreeStep> steps, WriteOutcome outcome) {
    TreeAccess access = view.treeAccess(user.caller().principal().text(), List.of());
    for (int i = 0; i < steps.size(); i++) {
      // A client may try to create an ancestor that exists.
      boolean exists =
          outcome instanceof WriteOutcome.Refused refused
              && refused.step() == i
              && refused.error() == TreeError.NODE_EXISTS;
      String path = pathOf(steps, i, outcome);
      Need missing = access.missing(Action.of(steps.get(i)), path);
      if (missing != null && !(exists && access.missing(Action.EXISTS, path) == null)) {
        return missing;
      }
    }
    return null;
  }

  private static AuditObjects objects(List<TreeStep> steps, @Nullable WriteOutcome outcome) {
    AuditObjects objects = new AuditObjects();
    for (int i = 0; i < steps.size(); i++) {
      objects.add(Action.of(steps.get(i)).need(pathOf(steps, i, outcome)));
    }
    return objects;
  }

  /** The path of a created node has its sequence number. */
  private static String pathOf(List<TreeStep> steps, int i, @Nullable WriteOutcome outcome) {
    return outcome instanceof WriteOutcome.Applied done && steps.get(i) instanceof TreeStep.Create
        ? done.steps().get(i).path()
        : shortened(steps.get(i).path());
  }

  /** The text of a request can be far longer than any path. */
  public static String shortened(String path) {
    return path.substring(0, Math.min(path.length(), TreeLimits.PATH_BYTES_MAX));
  }

  private void count(OpCode operation, Need missing) {
    user.port
        .control
        .refused()
        .add(new RefusedRequests.Kind(user.name(), user.address, route(operation), missing));
  }

  private static String route(OpCode operation) {
    return "zookeeper " + operation.text();
  }

  private static void end(JsonWriter json, int error, long revision) {
    json.field("outcome", (error == 0 ? RequestOutcome.APPLIED : RequestOutcome.NOT_APPLIED).text())
        .field("error", error)
        .field("revision", revision);
  }

  private void write(OpCode operation, Consumer<JsonWriter> fields) {
    AuditLog log = user.port.audit;
    if (log == null) {
      return;
    }
    JsonWriter json =
        AuditLines.begin(
                user.port.coordinator.wallMillis(),
                user.name(),
                user.caller().credential(),
                user.address,
                route(operation))
            .field("session", "0x" + Long.toHexString(session));
    fields.accept(json);
    json.end();
    log.write(new String(json.array(), 0, json.size(), StandardCharsets.UTF_8));
  }
}

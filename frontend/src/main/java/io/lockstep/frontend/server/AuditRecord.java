package io.lockstep.frontend.server;

import io.lockstep.frontend.audit.AuditChanges;
import io.lockstep.frontend.audit.AuditLines;
import io.lockstep.frontend.audit.AuditLog;
import io.lockstep.frontend.audit.AuditObjects;
import io.lockstep.frontend.auth.AccessCheck;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.RequestOutcome;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.Result;
import io.lockstep.raft.MembershipChange;
import io.lockstep.service.AuditHealth;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Describes a request for the audit log: its client, its route, the objects that it names, and its
 * outcome. Contains no value, no header and no secret. Owned by the loop of the exchange.
 */
public final class AuditRecord {
  private static final int UNAUTHORIZED = 401;
  private static final int FORBIDDEN = 403;
  private static final int FIRST_ERROR = 400;
  private static final int SERVER_ERROR = 500;

  private final Exchange exchange;

  /** The user name of a login attempt; null for all other requests. */
  private @Nullable String login;

  /** The permission for which the request or one of its watches was refused; null for none. */
  private @Nullable Need lacking;

  private boolean watchRefused;

  AuditRecord(Exchange exchange) {
    this.exchange = exchange;
  }

  /** Records that the client tries to log in with a password. */
  public void login(String asUser) {
    login = asUser;
  }

  /**
   * Records permissions that other code enforces, for the audit log and the mode {@code observe}.
   * Returns false if that mode has counted the request as refused.
   */
  public boolean observe(KvView view, AccessCheck check) {
    RequestAccess access = exchange.access();
    if (!exchange.isRead()) {
      access.checks().add(check);
    }
    Need missing = view.access().mode() == AuthMode.OBSERVE ? access.missing(view, check) : null;
    if (missing != null) {
      access.count(missing);
    }
    return missing == null;
  }

  /**
   * Records that a check ends the request.
   *
   * @param missing null if the client lacks no permission, but is not known
   */
  void refused(@Nullable Need missing) {
    lacking = missing;
  }

  /** Records that a watch was refused, although its stream continues. */
  void watchRefused(Need missing) {
    lacking = missing;
    watchRefused = true;
  }

  /**
   * Writes the audit line for a request, unless it was an allowed read. Backups and login attempts
   * are always logged.
   *
   * @param status the HTTP status; 0 if the client disconnected before the response
   * @param reported the outcome that an error response reported; null if it reported none
   */
  void write(AuditLog log, int status, @Nullable RequestOutcome reported) {
    if (status >= SERVER_ERROR && reported == RequestOutcome.NOT_APPLIED && isLogFull()) {
      return; // These refusals would take the room that they keep free.
    }
    AuditObjects objects = new AuditObjects();
    exchange.access().checks().forEach(check -> check.forEachNeed(objects::add));
    exchange.watchChecks().forEach(check -> check.forEachNeed(objects::add));
    boolean refused = status == UNAUTHORIZED || status == FORBIDDEN || watchRefused;
    Command command = exchange.access().lastCommand();
    Consumer<JsonWriter> change = command == null ? null : AuditChanges.of(command, !refused);
    // An undo may have no objects: this node may no longer have the revision that names its keys.
    if (refused || login != null || objects.hasChange() || change != null) {
      JsonWriter json = begin();
      writeChange(json, change);
      writeObjects(json, objects, refused);
      RequestOutcome outcome = refused ? RequestOutcome.NOT_APPLIED : outcomeOf(status);
      end(json, exchange.record(), status, reported == null ? outcome : reported);
      log.write(new String(json.array(), 0, json.size(), StandardCharsets.UTF_8));
    }
  }

  private boolean isLogFull() {
    AccessControl control = exchange.serverContext().access();
    return control != null && control.coordinator().reports().audit() == AuditHealth.FULL;
  }

  private JsonWriter begin() {
    long wallMillis = exchange.serverContext().nodeInfo().wallMillis();
    JsonWriter json =
        AuditLines.begin(
            wallMillis,
            exchange.identity().user(),
            exchange.identity().credential(),
            exchange.address(),
            exchange.record().operation());
    return login == null ? json : json.field("login", login);
  }

  private void writeChange(JsonWriter json, @Nullable Consumer<JsonWriter> ofCommand) {
    MembershipChange membership = exchange.record().membershipChange();
    if (membership != null) {
      AuditChanges.write(json, membership);
    } else if (ofCommand != null) {
      ofCommand.accept(json);
    }
  }

  /** Of a transaction that was executed, lists only the conditions and the steps that ran. */
  private void writeObjects(JsonWriter json, AuditObjects requested, boolean refused) {

    Command command = exchange.access().lastCommand();
    Result.TxnDone done = command == null ? null : exchange.record().resultOf(command);
    if (refused) {
      requested.writeRefused(json, lacking);
    } else if (command instanceof Command.Txn txn && done != null) {
      AuditObjects.ofExecuted(txn, done).write(json);
      if (!txn.transaction().conditions().isEmpty()) {
        json.field("branch", done.then() ? "then" : "else");
      }
    } else {
      requested.write(json);
    }
  }

  private static void end(
      JsonWriter json, RequestRecord request, int status, RequestOutcome outcome) {
    json.field("outcome", outcome.text());
    AppliedResult applied = request.applied();
    if (applied != null && applied.replayed()) {
      json.field("replayed", true);
    }
    json.field("status", status);
    if (outcome != RequestOutcome.UNKNOWN) {
      json.field("revision", request.revision());
    }
    json.field("request_id", request.id()).end();
  }

  /** The errors of etcd's API report no outcome, and a write that timed out may be applied. */
  private static RequestOutcome outcomeOf(int status) {
    if (status == 0 || status >= SERVER_ERROR) {
      return RequestOutcome.UNKNOWN;
    }
    return status < FIRST_ERROR ? RequestOutcome.APPLIED : RequestOutcome.NOT_APPLIED;
  }
}

package io.lockstep.http.server;

import io.lockstep.http.request.AccessProblems;
import io.lockstep.http.request.JsonWriter;
import io.lockstep.http.request.RequestOutcome;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Verb;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Describes a request for the audit log: its client, its route, the objects that it names, and its
 * outcome. Contains no value, no header and no secret.
 */
final class AuditRecord {
  private static final int OBJECTS_MAX = 20;
  private static final int UNAUTHORIZED = 401;
  private static final int FORBIDDEN = 403;
  private static final int FIRST_ERROR = 400;

  private AuditRecord() {}

  /**
   * Writes the audit line for a request, unless it was an allowed read. Backups and login attempts
   * are always logged.
   *
   * @param status the HTTP status; 0 if the client disconnected before the response
   * @param outcome the outcome that an error response reported; null if there was no error
   */
  static void write(Exchange exchange, int status, @Nullable RequestOutcome outcome) {
    AuditLog log = exchange.serverContext().audit();
    if (log == null) {
      return;
    }
    List<Need> needs = exchange.access().needs();
    boolean refused = status == UNAUTHORIZED || status == FORBIDDEN;
    boolean login = exchange.access().loginUser() != null;
    if (refused || login || !needs.stream().allMatch(AuditRecord::reads)) {
      log.write(line(exchange, needs, status, outcome));
    }
  }

  private static String line(
      Exchange exchange, List<Need> needs, int status, @Nullable RequestOutcome outcome) {
    NodeInfo node = exchange.serverContext().nodeInfo();
    JsonWriter json =
        new JsonWriter(256)
            .begin()
            .field("at", Instant.ofEpochMilli(node.wallMillis()).toString())
            .field("user", exchange.access().user())
            .field("by", exchange.access().credential())
            .field("from", exchange.address())
            .field("route", exchange.routeName());
    String login = exchange.access().loginUser();
    if (login != null) {
      json.field("login", login);
    }
    json.name("objects").beginArray();
    for (Need need : needs.subList(0, Math.min(needs.size(), OBJECTS_MAX))) {
      AccessProblems.write(json, need);
    }
    json.endArray();
    if (needs.size() > OBJECTS_MAX) {
      json.field("more_objects", needs.size() - OBJECTS_MAX);
    }
    json.field("outcome", text(status, outcome))
        .field("status", status)
        .field("revision", node.revision())
        .field("request_id", exchange.id())
        .end();
    return new String(json.array(), 0, json.size(), StandardCharsets.UTF_8);
  }

  private static boolean reads(Need need) {
    return switch (need) {
      case Need.OnName on -> on.verb() == Verb.READ;
      case Need.OnRange on -> on.verb() == Verb.READ && on.on() != ObjectKind.BACKUP;
      case Need.OnLease on -> on.verb() == Verb.READ;
      case Need.OnlyNodes _ -> false;
    };
  }

  private static String text(int status, @Nullable RequestOutcome outcome) {
    if (outcome != null) {
      return outcome.text();
    }
    if (status == 0) {
      return RequestOutcome.UNKNOWN.text();
    }
    return (status < FIRST_ERROR ? RequestOutcome.APPLIED : RequestOutcome.NOT_APPLIED).text();
  }
}

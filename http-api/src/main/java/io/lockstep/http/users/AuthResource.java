package io.lockstep.http.users;

import io.lockstep.frontend.auth.RefusedRequests;
import io.lockstep.frontend.request.AccessProblems;
import io.lockstep.frontend.request.Consistency;
import io.lockstep.frontend.request.FieldProblems;
import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.KvView;
import io.lockstep.kv.access.Rights;
import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Verb;
import java.util.List;

/**
 * {@code /v1/auth}: shows and sets the enforcement mode, and lists the requests that lacked a
 * permission.
 */
public final class AuthResource {
  /** A response lists at most this many permissions for each kind of object and each verb. */
  private static final int RANGES_MAX = 100;

  private final AccessChanges changes;
  private final Reads reads;
  private final RefusedRequests refused;
  private final NetworkExposure exposure;

  public AuthResource(
      AccessChanges changes, Reads reads, RefusedRequests refused, NetworkExposure exposure) {
    this.changes = changes;
    this.reads = reads;
    this.refused = refused;
    this.exposure = exposure;
  }

  public void get(Exchange exchange) {
    exchange.refuseBody();
    boolean permissions = exchange.query().flag("permissions");
    Consistency consistency = Consistency.of(exchange.query());
    exchange.query().finish();
    reads.readOwn(exchange, consistency, (x, view) -> show(x, view, permissions));
  }

  public void set(Exchange exchange) {
    exchange.query().finish();
    exchange.body(body -> setMode(exchange, JsonBody.parse(body)));
  }

  /**
   * Responds with the mode and the client's own user. Includes the requests that lacked a
   * permission only if the client may read users.
   */
  private void show(Exchange exchange, KvView view, boolean permissions) {
    JsonWriter json =
        exchange
            .json()
            .begin()
            .field("mode", view.access().mode().text())
            .field("enforced", exchange.identity().isEnforced(view))
            .field("open_to_network", exposure.isOpen(view))
            .field("user", exchange.identity().user())
            .field("credential", exchange.identity().credential());
    if (permissions) {
      int bytesMax = exchange.loop().options().sizes().pageBytesMax();
      writePermissions(json, exchange.identity().permissions(view).rights(), bytesMax);
    }
    if (exchange.identity().isTrusted(view)
        || exchange.identity().permissions(view).allows(Need.on(ObjectKind.USER, Verb.READ))) {
      json.name("would_refuse").beginArray();
      for (RefusedRequests.Count count : refused.list()) {
        json.begin()
            .field("user", count.kind().user())
            .field("address", count.kind().address())
            .field("route", count.kind().route())
            .name("needs");
        AccessProblems.write(json, count.kind().missing());
        json.field("count", count.requests()).end();
      }
      json.endArray();
    }
    exchange.answer(200, json.end());
  }

  private static void writePermissions(JsonWriter json, Rights rights, int bytesMax) {
    json.name("permissions").beginArray();
    for (Verb verb : Verb.values()) {
      for (ObjectKind kind : ObjectKind.values()) {
        List<KeyRange> ranges = rights.allowedRanges(kind, verb);
        for (int i = 0; i < Math.min(ranges.size(), RANGES_MAX) && json.size() < bytesMax; i++) {
          AccessProblems.write(json, new Need.OnRange(kind, verb, ranges.get(i)));
        }
      }
    }
    json.endArray();
  }

  private void setMode(Exchange exchange, JsonBody json) {
    String text = json.text("mode");
    AuthMode mode = text == null ? null : AuthMode.ofText(text);
    json.finish();
    if (mode == null) {
      throw FieldProblems.bad("mode", "must be off, observe, enforce or trust-loopback");
    }
    changes.submit(
        exchange,
        new AccessChange.SetMode(mode),
        (x, applied, result) -> {
          refused.clear();
          x.answer(200, applied.revision(), x.json().begin().field("mode", mode.text()).end());
        });
  }
}

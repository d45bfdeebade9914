package io.lockstep.http.keys;

import io.lockstep.http.request.Digits;
import io.lockstep.http.request.JsonBody;
import io.lockstep.http.request.JsonWriter;
import io.lockstep.http.request.KeyFields;
import io.lockstep.http.request.ProblemCode;
import io.lockstep.http.request.ProblemException;
import io.lockstep.http.request.Query;
import io.lockstep.http.resource.AcceptHeader;
import io.lockstep.http.resource.AllowedMethods;
import io.lockstep.http.resource.Mutations;
import io.lockstep.http.resource.Reads;
import io.lockstep.http.resource.Resource;
import io.lockstep.http.server.Exchange;
import io.lockstep.kv.apply.UndoneKeys;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.key.Differences;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.EventLog;
import io.lockstep.kv.watch.Revision;
import java.util.List;

/**
 * {@code /v1/undo/{revision}}: {@code GET} shows what the undo of one revision would change, and
 * {@code POST} applies it.
 */
public final class UndoResource implements Resource {
  /** The part of a path before the revision. */
  public static final String PREFIX = "/v1/undo/";

  private final Mutations mutations;
  private final Reads reads;

  public UndoResource(Mutations mutations, Reads reads) {
    this.mutations = mutations;
    this.reads = reads;
  }

  @Override
  public void serve(Exchange exchange) {
    switch (exchange.method()) {
      case "GET", "HEAD" -> preview(exchange);
      case "POST" -> undo(exchange);
      default -> {
        exchange.route("undo");
        AllowedMethods.notAllowed(exchange, "GET, HEAD, POST");
      }
    }
  }

  private void preview(Exchange exchange) {
    exchange.route("GET /v1/undo");
    exchange.refuseBody();
    AcceptHeader.json(exchange);
    long revision = revisionOf(exchange);
    int limit = RevertPreview.limit(exchange.query());
    exchange.query().finish();
    reads.currentIfAllowed(
        exchange,
        List.of(),
        (x, view) -> {
          RevertPreview.requireInHistory(view, revision);
          EventLog log = view.events();
          Differences keys = UndoneKeys.toRead(log, revision, x.access().reader(view));
          new RevertPreview(x, view, keys, limit, json -> write(json, log.at(revision))).advance();
        });
  }

  /** Only the permission to read its keys entitles a client to the author of a revision. */
  private static void write(JsonWriter json, Revision revision) {
    json.field("undo_revision", revision.number());
    if (revision.events().stream().anyMatch(Event.OfKey.class::isInstance)) {
      KeyFields.write(json, revision.stamp());
    }
  }

  private void undo(Exchange exchange) {
    exchange.route("POST /v1/undo");
    AcceptHeader.json(exchange);
    Command command = new Command.Undo(revisionOf(exchange));
    exchange.query().finish();
    exchange.body(
        body -> {
          JsonBody json = JsonBody.parse(body);
          json.finish();
          mutations.submit(exchange, command, json, RevertResource::reverted);
        });
  }

  private static long revisionOf(Exchange exchange) {
    long revision = Digits.parse(exchange.target().path().replaceFirst("^/v1/undo/?", ""));
    if (revision < 1 || revision > Query.EXACT_MAX) {
      throw new ProblemException(
          ProblemCode.BAD_TARGET, "the path must end with a revision, as in /v1/undo/41");
    }
    return revision;
  }
}

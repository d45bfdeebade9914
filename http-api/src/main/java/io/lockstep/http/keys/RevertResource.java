package io.lockstep.http.keys;

import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.request.Query;
import io.lockstep.frontend.resource.AcceptHeader;
import io.lockstep.frontend.resource.Keys;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.key.Differences;
import io.lockstep.kv.key.KeyDifferences;
import io.lockstep.kv.watch.EventLog;
import io.lockstep.raft.bytes.Bytes;
import java.util.Iterator;
import java.util.List;

/**
 * {@code /v1/revert/{prefix}}: {@code GET} shows how the keys differ from an earlier revision, and
 * {@code POST} returns them to it.
 */
public final class RevertResource {
  private final Mutations mutations;
  private final Reads reads;

  public RevertResource(Mutations mutations, Reads reads) {
    this.mutations = mutations;
    this.reads = reads;
  }

  public void preview(Exchange exchange) {
    exchange.refuseBody();
    AcceptHeader.json(exchange);
    Bytes prefix = Keys.of(exchange);
    Query query = exchange.query();
    RevertTarget target = RevertTarget.of(exchange);
    int limit = RevertPreview.limit(query);
    query.finish();
    Keys.requirePrefix(prefix);
    reads.current(
        exchange,
        new Need.OnRange(ObjectKind.KEY, Verb.READ, KeyRange.prefix(prefix)),
        (x, view) -> {
          EventLog log = view.events();
          long revision = target.in(view.withHistoryOf(KeyRange.prefix(prefix)));
          Differences keys = new KeyDifferences(log.keysAt(revision), log.keys(), prefix);
          Iterator<Differences> oneStep = List.of(keys).iterator();
          new RevertPreview(
                  x, view, oneStep, limit, (json, _) -> target.write(json, log.at(revision)))
              .advance();
        });
  }

  public void revert(Exchange exchange) {
    AcceptHeader.json(exchange);
    Bytes prefix = Keys.of(exchange);
    boolean all = exchange.query().flag("all");
    exchange.query().finish();
    Keys.requirePrefix(prefix);
    if (prefix.isEmpty() && !all) {
      throw new ProblemException(
          ProblemCode.PREFIX_IS_EVERYTHING,
          "the empty prefix reverts every key: add all=true to confirm");
    }
    exchange.body(body -> {
      JsonBody json = JsonBody.parse(body);
      Command command =
          new Command.Revert(
              prefix, json.number("to_revision", 1), json.number("preview_revision", 1));
      json.finish();
      mutations.submit(exchange, command, json, RevertResource::reverted);
    });
  }

  static void reverted(Exchange exchange, AppliedResult applied, Result.Success result) {
    JsonWriter json = exchange.json().begin();
    Result.Reverted totals = Mutations.expect(Result.Reverted.class, result);
    RevertPreview.write(json, totals);
    if (totals.next() != 0) {
      json.field("next", totals.next());
    }
    exchange.answer(200, applied.revision(), json.field("revision", applied.revision()).end());
  }
}

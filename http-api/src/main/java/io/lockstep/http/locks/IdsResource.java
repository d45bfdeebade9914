package io.lockstep.http.locks;

import io.lockstep.http.request.JsonBody;
import io.lockstep.http.request.JsonWriter;
import io.lockstep.http.request.Query;
import io.lockstep.http.resource.Keys;
import io.lockstep.http.resource.Mutations;
import io.lockstep.http.server.Exchange;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Sequence;
import io.lockstep.raft.bytes.Bytes;

/**
 * {@code POST /v1/ids/{name}:next}: allocates ids from a sequence and returns them as decimal
 * strings.
 */
public final class IdsResource {
  private final Mutations mutations;

  public IdsResource(Mutations mutations) {
    this.mutations = mutations;
  }

  public void serve(Exchange exchange) {
    Bytes name = Keys.nameOf(exchange);
    Query query = exchange.query();
    long count = query.number("count", 1, Sequence.COUNT_MAX, 1);
    boolean withTimestamps = withTimestamps(query);
    query.finish();
    exchange.body(
        body -> {
          JsonBody json = JsonBody.parse(body);
          json.finish();
          mutations.submit(
              exchange, new Command.TakeIds(name, count, withTimestamps), json, IdsResource::taken);
        });
  }

  /** Whether the client wants a hybrid logical clock timestamp for each id: {@code format=hlc}. */
  private static boolean withTimestamps(Query query) {
    String format = query.text("format");
    if (format != null && !format.equals("hlc")) {
      throw Query.bad("format", "must be hlc");
    }
    return format != null;
  }

  private static void taken(Exchange exchange, AppliedResult applied, Result.Success result) {
    Result.IdsTaken taken = Mutations.expect(Result.IdsTaken.class, result);
    JsonWriter json =
        exchange
            .json()
            .begin()
            .field("first", Long.toString(taken.first()))
            .field("last", Long.toString(taken.last()));
    if (taken.stampFirst() > 0) {
      long stampLast = taken.stampFirst() + taken.last() - taken.first();
      json.field("hlc_first", Long.toString(taken.stampFirst()))
          .field("hlc_last", Long.toString(stampLast));
    }
    exchange.answer(200, applied.revision(), json.end());
  }
}

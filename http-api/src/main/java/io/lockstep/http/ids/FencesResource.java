package io.lockstep.http.ids;

import io.lockstep.frontend.request.Consistency;
import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.resource.Keys;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.http.locks.ListPage;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Verb;
import io.lockstep.raft.bytes.Bytes;

/**
 * {@code POST /v1/fences/{resource}:advance} and {@code GET /v1/fences/{resource}}: stores the
 * greatest token that a resource has seen, for resources that cannot store it themselves.
 */
public final class FencesResource {
  private final Mutations mutations;
  private final Reads reads;

  public FencesResource(Mutations mutations, Reads reads) {
    this.mutations = mutations;
    this.reads = reads;
  }

  /** Writes a page of {@code GET /v1/fences}. */
  public static void list(ListPage page) {
    page.write(page.listings::fences, token -> page.json.field("token", token));
  }

  public void show(Exchange exchange) {
    exchange.refuseBody();
    Bytes name = Keys.nameOf(exchange);
    Consistency consistency = Consistency.of(exchange.query());
    exchange.query().finish();
    reads.read(
        exchange,
        consistency,
        new Need.OnName(ObjectKind.FENCE, Verb.READ, name),
        (x, view) -> x.answer(200, view.revision(), begin(x, name, view.fence(name)).end()));
  }

  public void advance(Exchange exchange) {
    Bytes name = Keys.nameOf(exchange);
    exchange.query().finish();
    exchange.body(body -> {
      JsonBody json = JsonBody.parse(body);
      long token = json.number("token", 1);
      json.finish();
      mutations.submit(
          exchange,
          new Command.AdvanceFence(name, token),
          json,
          (x, applied, result) -> advanced(x, name, applied, result));
    });
  }

  private static void advanced(
      Exchange exchange, Bytes name, AppliedResult applied, Result.Success result) {
    Result.FenceAdvanced advanced = Mutations.expect(Result.FenceAdvanced.class, result);
    JsonWriter json = begin(exchange, name, advanced.token()).field("advanced", advanced.changed());
    exchange.answer(200, applied.revision(), json.field("revision", applied.revision()).end());
  }

  /** Starts the object of a response with the fence. */
  private static JsonWriter begin(Exchange exchange, Bytes name, long token) {
    return exchange.json().begin().key("resource", name).field("token", token);
  }
}

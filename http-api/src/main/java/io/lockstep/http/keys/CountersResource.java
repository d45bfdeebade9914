package io.lockstep.http.keys;

import io.lockstep.frontend.request.GuardHeaders;
import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Query;
import io.lockstep.frontend.resource.Keys;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.http.resource.TimeToLive;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Bounds;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.KeyCondition;
import io.lockstep.kv.command.LeaseBinding.OwnTtl;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.kv.command.Result;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.Coordinator;
import io.vertx.core.http.HttpHeaders;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * {@code POST /v1/counters/{name}:add}: adds to a counter. A counter is a key whose value is a
 * decimal integer.
 */
public final class CountersResource {
  private final Coordinator coordinator;
  private final Mutations mutations;

  public CountersResource(Coordinator coordinator, Mutations mutations) {
    this.coordinator = coordinator;
    this.mutations = mutations;
  }

  public void serve(Exchange exchange) {
    Bytes name = Keys.nameOf(exchange);
    Query query = exchange.query();
    KeyCondition condition =
        Conditions.of(
            exchange.list(HttpHeaders.IF_MATCH), exchange.list(HttpHeaders.IF_NONE_MATCH), query);
    boolean returnCurrent = KvPut.returnCurrent(exchange);
    query.finish();
    List<LockGuard> guards = GuardHeaders.parse(exchange::headers);
    exchange.body(body -> {
      JsonBody json = JsonBody.parse(body);
      long delta = json.integer("delta");
      Bounds bounds = bounds(json);
      OwnTtl ttl = ttl(json, coordinator::nonce);
      json.finish();
      mutations.submit(
          exchange,
          new Command.Add(name, delta, condition, guards, returnCurrent, bounds, ttl),
          json,
          (x, applied, result) -> added(x, name, applied, result));
    });
  }

  /** Reads the optional fields {@code min} and {@code max}. */
  static Bounds bounds(JsonBody json) {
    Bounds bounds =
        new Bounds(json.integer("min", Long.MIN_VALUE), json.integer("max", Long.MAX_VALUE));
    if (bounds.min() > bounds.max()) {
      throw json.refuse("min", "must not be greater than max");
    }
    return bounds;
  }

  /** Reads the optional field {@code ttl}. */
  static @Nullable OwnTtl ttl(JsonBody json, LongSupplier nonces) {
    long millis = TimeToLive.of(json, -1);
    return millis < 0 ? null : new OwnTtl(millis, nonces.getAsLong());
  }

  private static void added(
      Exchange exchange, Bytes name, AppliedResult applied, Result.Success result) {
    Result.Added added = Mutations.expect(Result.Added.class, result);
    JsonWriter json =
        exchange
            .json()
            .begin()
            .key("key", name)
            .field("value", Long.toString(added.value()))
            .field("revision", added.meta().modRevision());
    Keys.write(json, added.meta()).end();
    exchange.with(HttpHeaders.ETAG, Keys.etag(added.meta().modRevision()));
    exchange.answer(200, applied.revision(), json);
  }
}

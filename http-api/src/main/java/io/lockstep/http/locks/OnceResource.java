package io.lockstep.http.locks;

import io.lockstep.http.request.Consistency;
import io.lockstep.http.request.JsonBody;
import io.lockstep.http.request.JsonWriter;
import io.lockstep.http.request.Query;
import io.lockstep.http.resource.AcceptHeader;
import io.lockstep.http.resource.AllowedMethods;
import io.lockstep.http.resource.Keys;
import io.lockstep.http.resource.LeaseFields;
import io.lockstep.http.resource.Mutations;
import io.lockstep.http.resource.PathVerb;
import io.lockstep.http.resource.Reads;
import io.lockstep.http.resource.Resource;
import io.lockstep.http.resource.TimeToLive;
import io.lockstep.http.server.Exchange;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.primitive.OncePeriods;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.Coordinator;

/** {@code /v1/once/{name}}: claims and finishes work that is done once in each period. */
public final class OnceResource implements Resource {
  /** The part of a path before the name. */
  public static final String PREFIX = "/v1/once/";

  private final Coordinator coordinator;
  private final Mutations mutations;
  private final Reads reads;

  public OnceResource(Coordinator coordinator, Mutations mutations, Reads reads) {
    this.coordinator = coordinator;
    this.mutations = mutations;
    this.reads = reads;
  }

  @Override
  public void serve(Exchange exchange) {
    AcceptHeader.json(exchange);
    exchange.route("/v1/once/{name}");
    switch (exchange.method()) {
      case "GET", "HEAD" -> show(exchange);
      case "DELETE" -> {
        exchange.route("DELETE /v1/once/{name}");
        NameRemoval.serve(exchange, PREFIX, mutations, Command.RemoveOnce::new);
      }
      case "POST" -> post(exchange);
      default -> AllowedMethods.notAllowed(exchange, "GET, HEAD, POST, DELETE");
    }
  }

  /** Responds with the state of one period. */
  private void show(Exchange exchange) {
    exchange.route("GET /v1/once/{name}");
    exchange.refuseBody();
    Bytes name = exchange.target().bytesFrom(PREFIX.length());
    Keys.requireName(name);
    Query query = exchange.query();
    Bytes period = query.bytes("period");
    if (period == null || period.isEmpty() || period.length() > Limits.PERIOD_BYTES_MAX) {
      throw Query.bad(
          "period",
          "must be the period of a claim, 1 to " + Limits.PERIOD_BYTES_MAX + " bytes long");
    }
    Consistency consistency = Consistency.of(query);
    query.finish();
    reads.read(
        exchange,
        consistency,
        new Need.OnName(ObjectKind.ONCE, Verb.READ, name),
        (x, view) -> {
          JsonWriter json = x.json().begin().key("name", name).key("period", period);
          x.answer(200, view.revision(), writeState(json, view.once(name), period).end());
        });
  }

  private static JsonWriter writeState(JsonWriter json, OncePeriods once, Bytes period) {
    OncePeriods.Claimed running = once.running().get(period);
    if (running != null) {
      return json.field("state", "running")
          .field("token", running.token())
          .field("lease", running.lease().toString());
    }
    Long done = once.done().get(period);
    return done == null
        ? json.field("state", "free")
        : json.field("state", "done").field("token", done);
  }

  private void post(Exchange exchange) {
    PathVerb target = PathVerb.of(exchange, PREFIX);
    switch (target.verb()) {
      case "claim" -> claim(exchange, target.name());
      case "done" -> finish(exchange, target.name());
      default -> throw target.refuse("claim", "done");
    }
  }

  private void claim(Exchange exchange, Bytes name) {
    exchange.route("POST /v1/once/{name}:claim");
    Keys.requireName(name);
    exchange.query().finish();
    exchange.body(
        body -> {
          JsonBody json = JsonBody.parse(body);
          Bytes period = BodyFields.requiredText(json, "period", Limits.PERIOD_BYTES_MAX);
          long ttl = TimeToLive.of(json, TimeToLive.TTL_MILLIS_DEFAULT);
          long maxHold = IntentHeaders.read(exchange, coordinator.view()).maxHoldMillis();
          json.finish();
          mutations.submit(
              exchange,
              new Command.ClaimOnce(name, period, ttl, coordinator.nonce(), maxHold),
              json,
              OnceResource::claimed);
        });
  }

  private static void claimed(Exchange exchange, AppliedResult applied, Result.Success result) {
    Result.PeriodClaimed claimed = Mutations.expect(Result.PeriodClaimed.class, result);
    JsonWriter json =
        exchange
            .json()
            .begin()
            .field("token", claimed.token())
            .field("lease", claimed.lease().toString());
    LeaseFields.write(exchange, json, claimed.ttlMillis(), claimed.expiresInMillis());
    exchange.answer(200, applied.revision(), json.end());
  }

  private void finish(Exchange exchange, Bytes name) {
    exchange.route("POST /v1/once/{name}:done");
    Keys.requireName(name);
    exchange.query().finish();
    exchange.body(
        body -> {
          JsonBody json = JsonBody.parse(body);
          long token = json.number("token", 1);
          json.finish();
          mutations.submit(
              exchange, new Command.FinishOnce(name, token), json, OnceResource::finished);
        });
  }

  private static void finished(Exchange exchange, AppliedResult applied, Result.Success result) {
    Result.PeriodFinished finished = Mutations.expect(Result.PeriodFinished.class, result);
    exchange.answer(
        200,
        applied.revision(),
        exchange.json().begin().field("state", "done").field("token", finished.token()).end());
  }
}

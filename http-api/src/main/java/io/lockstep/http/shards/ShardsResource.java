package io.lockstep.http.shards;

import io.lockstep.http.locks.GrantSigner;
import io.lockstep.http.locks.ListResource;
import io.lockstep.http.locks.NameRemoval;
import io.lockstep.http.request.Consistency;
import io.lockstep.http.request.JsonBody;
import io.lockstep.http.request.JsonWriter;
import io.lockstep.http.request.Query;
import io.lockstep.http.resource.AcceptHeader;
import io.lockstep.http.resource.AllowedMethods;
import io.lockstep.http.resource.Keys;
import io.lockstep.http.resource.Mutations;
import io.lockstep.http.resource.PathVerb;
import io.lockstep.http.resource.Reads;
import io.lockstep.http.resource.Resource;
import io.lockstep.http.server.Exchange;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.FieldCodec;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.ShardLimits;
import io.lockstep.kv.command.Verb;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.Coordinator;
import java.util.List;
import java.util.function.Consumer;

/** {@code /v1/shards/{group}}: routes the requests, and serves those of operators. */
public final class ShardsResource implements Resource {
  /** The path of the list of groups. */
  public static final String PATH = "/v1/shards";

  /** The part of a path before the group. */
  public static final String PREFIX = PATH + "/";

  private static final String VERB_ROUTE = "POST /v1/shards/{group}:";

  private final Mutations mutations;
  private final Reads reads;
  private final WorkerRequests workers;

  public ShardsResource(
      Coordinator coordinator, Mutations mutations, Reads reads, GrantSigner signer) {
    this.mutations = mutations;
    this.reads = reads;
    this.workers = new WorkerRequests(coordinator, mutations, reads, signer);
  }

  /** The resource for {@link #PATH}. */
  public static Resource list(Reads reads) {
    return new ListResource(
        reads,
        PATH,
        ObjectKind.SHARD,
        query -> {
          boolean problems = query.flag("problems");
          return page -> GroupStatus.writePage(page, problems);
        });
  }

  @Override
  public void serve(Exchange exchange) {
    AcceptHeader.json(exchange);
    exchange.route("/v1/shards/{group}");
    switch (exchange.method()) {
      case "GET", "HEAD" -> show(exchange);
      case "DELETE" -> {
        exchange.route("DELETE /v1/shards/{group}");
        Keys.requireGroup(exchange.target().bytesFrom(PREFIX.length()));
        NameRemoval.serve(exchange, PREFIX, mutations, Command.DeleteGroup::new);
      }
      case "POST" -> post(exchange);
      default -> AllowedMethods.notAllowed(exchange, "GET, HEAD, POST, DELETE");
    }
  }

  private void show(Exchange exchange) {
    exchange.route("GET /v1/shards/{group}");
    exchange.refuseBody();
    Bytes group = exchange.target().bytesFrom(PREFIX.length());
    Keys.requireGroup(group);
    Query query = exchange.query();
    String worker = query.text("worker");
    boolean summary = query.flag("summary");
    Consistency consistency = Consistency.of(query);
    query.finish();
    if (summary && worker != null) {
      throw Query.bad("summary", "and worker exclude each other: send only one");
    }
    reads.read(
        exchange,
        consistency,
        new Need.OnName(ObjectKind.SHARD, Verb.READ, group),
        (x, view) ->
            new GroupStatus(view, GroupStatus.require(view, group)).send(x, summary, worker));
  }

  private void post(Exchange exchange) {
    PathVerb target = PathVerb.of(exchange, PREFIX);
    Bytes group = target.name();
    Consumer<JsonBody> handler =
        switch (target.verb()) {
          case "join" -> json -> workers.join(exchange, group, json);
          case "release" -> json -> workers.release(exchange, group, json);
          case "give-back" -> json -> workers.giveBack(exchange, group, json);
          case "sign" -> json -> workers.sign(exchange, group, json);
          case "resize" -> json -> resize(exchange, group, json);
          case "remove" -> json -> remove(exchange, group, json);
          case "drain" -> json -> drain(exchange, group, json);
          default ->
              throw target.refuse(
                  "join", "release", "give-back", "sign", "resize", "remove", "drain");
        };
    exchange.route(VERB_ROUTE + target.verb());
    Keys.requireGroup(group);
    exchange.query().finish();
    exchange.body(body -> handler.accept(JsonBody.parse(body)));
  }

  private void resize(Exchange exchange, Bytes group, JsonBody json) {
    int count = json.numberIn("count", 1, ShardLimits.COUNT_MAX);
    json.finish();
    mutations.submit(
        exchange,
        new Command.ResizeGroup(group, count),
        json,
        (x, applied, result) ->
            x.answer(
                200,
                applied.revision(),
                x.json().begin().key("name", group).field("count", count).end()));
  }

  private void drain(Exchange exchange, Bytes group, JsonBody json) {
    List<String> names = json.texts("workers", ShardLimits.WORKERS_MAX);
    boolean cancel = json.bool("cancel", false);
    json.finish();
    if (names == null || names.isEmpty()) {
      throw json.refuse("workers", "must list at least one worker");
    }
    for (String name : names) {
      if (name.isEmpty() || Bytes.utf8(name).length() > FieldCodec.TEXT_BYTES_MAX) {
        throw json.refuse(
            "workers", "must list names of 1 to " + FieldCodec.TEXT_BYTES_MAX + " bytes");
      }
    }
    mutations.submit(
        exchange,
        new Command.DrainWorkers(group, names, cancel),
        json,
        (x, applied, result) -> {
          long owned = Mutations.expect(Result.WorkersDrained.class, result).owned();
          JsonWriter out = x.json().begin().key("name", group).field("owned", owned);
          x.answer(200, applied.revision(), out.end());
        });
  }

  private void remove(Exchange exchange, Bytes group, JsonBody json) {
    String worker = WorkerRequests.workerName(json);
    json.finish();
    mutations.submit(
        exchange,
        new Command.RemoveWorker(group, worker),
        json,
        (x, applied, result) -> {
          Result.WorkerRemoved removed = Mutations.expect(Result.WorkerRemoved.class, result);
          JsonWriter out = x.json().begin().key("name", group).field("worker", worker);
          x.answer(
              200, applied.revision(), out.field("expires_in_ms", removed.expiresInMillis()).end());
        });
  }
}

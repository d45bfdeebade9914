package io.lockstep.http.shards;

import io.lockstep.frontend.request.Consistency;
import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Query;
import io.lockstep.frontend.resource.Keys;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.http.locks.ListResource;
import io.lockstep.http.resource.NameRemoval;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.FieldCodec;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.ShardLimits;
import io.lockstep.kv.command.Verb;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.function.Consumer;

/** {@code /v1/shards/{group}}: serves the requests of operators. */
public final class ShardsResource {
  private final Mutations mutations;
  private final Reads reads;

  public ShardsResource(Mutations mutations, Reads reads) {
    this.mutations = mutations;
    this.reads = reads;
  }

  /** The list of groups. */
  public static ListResource list(Reads reads) {
    return new ListResource(
        reads,
        ObjectKind.SHARD,
        query -> {
          boolean problems = query.flag("problems");
          return page -> GroupStatus.writePage(page, problems);
        });
  }

  public void delete(Exchange exchange) {
    Keys.requireGroup(exchange.parameter().bytes());
    NameRemoval.serve(exchange, mutations, Command.DeleteGroup::new);
  }

  public void show(Exchange exchange) {
    exchange.refuseBody();
    Bytes group = exchange.parameter().bytes();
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

  /** Serves a verb of a group, after its body has arrived. */
  public interface GroupVerb {
    void serve(Exchange exchange, Bytes group, JsonBody json);
  }

  /** Returns a handler that reads the group and the body for {@code verb}. */
  public static Consumer<Exchange> withBody(GroupVerb verb) {
    return exchange -> {
      Bytes group = exchange.parameter().bytes();
      Keys.requireGroup(group);
      exchange.query().finish();
      exchange.body(body -> verb.serve(exchange, group, JsonBody.parse(body)));
    };
  }

  public void resize(Exchange exchange, Bytes group, JsonBody json) {
    int count = json.numberIn("count", 1, ShardLimits.COUNT_MAX);
    boolean keepsTasks = json.bool("keep_tasks", false);
    int ifCount = json.numberIn("if_count", 1, ShardLimits.COUNT_MAX, 0);
    json.finish();
    mutations.submit(
        exchange,
        new Command.ResizeGroup(group, count, keepsTasks, ifCount),
        json,
        (x, applied, result) ->
            x.answer(
                200,
                applied.revision(),
                x.json().begin().key("name", group).field("count", count).end()));
  }

  public void drain(Exchange exchange, Bytes group, JsonBody json) {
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

  public void remove(Exchange exchange, Bytes group, JsonBody json) {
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

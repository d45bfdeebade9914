package io.lockstep.http.shards;

import io.lockstep.http.locks.BodyFields;
import io.lockstep.http.locks.GrantSigner;
import io.lockstep.http.request.Durations;
import io.lockstep.http.request.JsonBody;
import io.lockstep.http.request.JsonWriter;
import io.lockstep.http.resource.LeaseFields;
import io.lockstep.http.resource.Mutations;
import io.lockstep.http.resource.Reads;
import io.lockstep.http.resource.TimeToLive;
import io.lockstep.http.server.Exchange;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.FieldCodec;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.ShardLimits;
import io.lockstep.kv.command.ShardName;
import io.lockstep.kv.command.ShardToken;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.command.WorkerOptions;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.Coordinator;
import java.util.ArrayList;
import java.util.List;

/** Serves the requests of a worker: join, release and sign. */
record WorkerRequests(
    Coordinator coordinator, Mutations mutations, Reads reads, GrantSigner signer) {
  void join(Exchange exchange, Bytes group, JsonBody json) {
    String worker = workerName(json);
    int count = json.numberIn("count", 1, ShardLimits.COUNT_MAX, 0);
    long ttl = TimeToLive.of(json, TimeToLive.TTL_MILLIS_DEFAULT);
    WorkerOptions options = options(json);
    json.finish();
    mutations.submit(
        exchange,
        new Command.JoinGroup(group, count, worker, options, ttl, coordinator.nonce()),
        json,
        (x, applied, result) -> {
          Result.GroupJoined joined = Mutations.expect(Result.GroupJoined.class, result);
          JsonWriter out = x.json().begin().key("name", group).field("worker", worker);
          out.field("count", joined.count()).field("lease", joined.lease().toString());
          LeaseFields.write(x, out, joined.ttlMillis(), joined.expiresInMillis());
          x.answer(200, applied.revision(), out.end());
        });
  }

  void release(Exchange exchange, Bytes group, JsonBody json) {
    LeaseId lease = json.lease("lease");
    List<JsonBody> items = json.objects("shards", ShardLimits.RELEASES_MAX);
    json.finish();
    if (items == null || items.isEmpty()) {
      throw json.refuse("shards", "must list at least one shard with its token");
    }
    List<ShardToken> shards = new ArrayList<>(items.size());
    for (JsonBody item : items) {
      shards.add(new ShardToken(shardNumber(item), item.number("token", 1)));
      item.finish();
    }
    mutations.submit(
        exchange,
        new Command.ReleaseShards(group, lease, shards),
        json,
        (x, applied, result) -> {
          long released = Mutations.expect(Result.ShardsReleased.class, result).released();
          x.answer(200, applied.revision(), x.json().begin().field("released", released).end());
        });
  }

  void sign(Exchange exchange, Bytes group, JsonBody json) {
    LeaseId lease = json.lease("lease");
    ShardName shard = new ShardName(group, shardNumber(json));
    json.finish();
    reads.current(
        exchange,
        new Need.OnName(ObjectKind.SHARD, Verb.WRITE, group),
        (x, view) -> {
          GroupStatus.require(view, group);
          x.answer(200, view.revision(), signer.writeShard(x.json().begin(), shard, lease).end());
        });
  }

  static String workerName(JsonBody json) {
    return BodyFields.requiredText(json, "worker", FieldCodec.TEXT_BYTES_MAX).utf8();
  }

  private static int shardNumber(JsonBody json) {
    return json.numberIn("shard", 0, ShardLimits.COUNT_MAX - 1);
  }

  private static WorkerOptions options(JsonBody json) {
    long graceMillis = json.duration("grace", 0);
    if (graceMillis > ShardLimits.GRACE_MILLIS_MAX) {
      throw Durations.outOfRange("grace", 0, ShardLimits.GRACE_MILLIS_MAX);
    }
    return new WorkerOptions(
        json.numberIn("weight", 1, ShardLimits.WEIGHT_MAX, 1),
        json.numberIn("max", 1, ShardLimits.COUNT_MAX, 0),
        graceMillis);
  }
}

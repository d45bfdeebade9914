package io.lockstep.http.shards;

import io.lockstep.frontend.request.Durations;
import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.resource.LeaseFields;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.http.locks.GrantSigner;
import io.lockstep.http.resource.BodyFields;
import io.lockstep.http.resource.TimeToLive;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.FailedShard;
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
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/** Serves the requests of a worker: join, release, give back and sign. */
public record WorkerRequests(
    Coordinator coordinator, Mutations mutations, Reads reads, GrantSigner signer) {
  public void join(Exchange exchange, Bytes group, JsonBody json) {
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

  public void release(Exchange exchange, Bytes group, JsonBody json) {
    LeaseId lease = json.lease("lease");
    List<ShardToken> shards = shards(json, WorkerRequests::grant);
    mutations.submit(
        exchange,
        new Command.ReleaseShards(group, lease, shards),
        json,
        (x, applied, result) -> {
          long released = Mutations.expect(Result.ShardsReleased.class, result).released();
          x.answer(200, applied.revision(), x.json().begin().field("released", released).end());
        });
  }

  public void giveBack(Exchange exchange, Bytes group, JsonBody json) {
    LeaseId lease = json.lease("lease");
    List<FailedShard> shards = shards(json, item -> new FailedShard(grant(item), reason(item)));
    mutations.submit(
        exchange,
        new Command.GiveBackShards(group, lease, shards),
        json,
        (x, applied, result) -> {
          long moving = Mutations.expect(Result.ShardsGivenBack.class, result).moving();
          x.answer(200, applied.revision(), x.json().begin().field("moving", moving).end());
        });
  }

  public void sign(Exchange exchange, Bytes group, JsonBody json) {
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

  /** Reads the last field of a body, which lists shards. */
  private static <T> List<T> shards(JsonBody json, Function<JsonBody, T> read) {
    List<JsonBody> items = json.objects("shards", ShardLimits.RELEASES_MAX);
    json.finish();
    if (items == null || items.isEmpty()) {
      throw json.refuse("shards", "must list at least one shard with its fencing token");
    }
    List<T> shards = new ArrayList<>(items.size());
    for (JsonBody item : items) {
      shards.add(read.apply(item));
      item.finish();
    }
    return shards;
  }

  private static ShardToken grant(JsonBody item) {
    return new ShardToken(shardNumber(item), item.number("token", 1));
  }

  /** Cuts a long reason between two characters. */
  private static String reason(JsonBody item) {
    CharBuffer text = CharBuffer.wrap(Objects.requireNonNullElse(item.text("reason"), ""));
    StandardCharsets.UTF_8
        .newEncoder()
        .encode(text, ByteBuffer.allocate(ShardLimits.REASON_BYTES_MAX), true);
    return text.flip().toString();
  }

  private static WorkerOptions options(JsonBody json) {
    long graceMillis = duration(json, "grace", ShardLimits.GRACE_MILLIS_MAX);
    return new WorkerOptions(
        json.numberIn("weight", 1, ShardLimits.WEIGHT_MAX, 1),
        json.numberIn("max", 1, ShardLimits.COUNT_MAX, 0),
        graceMillis,
        duration(json, "initial_delay", ShardLimits.DELAY_MILLIS_MAX),
        duration(json, "rebalance_delay", ShardLimits.DELAY_MILLIS_MAX));
  }

  private static long duration(JsonBody json, String name, long millisMax) {
    long millis = json.duration(name, 0);
    if (millis > millisMax) {
      throw Durations.outOfRange(name, 0, millisMax);
    }
    return millis;
  }
}

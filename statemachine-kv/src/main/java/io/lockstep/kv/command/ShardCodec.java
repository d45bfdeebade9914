package io.lockstep.kv.command;

import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;

/** Encodes the commands, results and fields of shard groups. Never renumber a tag. */
public final class ShardCodec {
  static final int FIRST_COMMAND = 130;
  private static final int JOIN = 130;
  private static final int RELEASE = 131;
  private static final int RESIZE = 132;
  private static final int REMOVE_WORKER = 133;
  private static final int DELETE = 134;

  static final int JOINED = 210;
  static final int RELEASED = 211;
  static final int WORKER_REMOVED = 212;

  private static final int GROUP_NOT_FOUND = 220;
  private static final int WORKER_NOT_FOUND = 221;
  private static final int COUNT_DIFFERS = 222;
  private static final int WORKER_EXISTS = 223;
  private static final int TOO_MANY_WORKERS = 224;
  private static final int TOO_MANY_GROUPS = 225;
  private static final int NOT_MOVING = 226;

  private ShardCodec() {}

  static void write(ByteWriter out, Command.OfShards command) {
    switch (command) {
      case Command.JoinGroup join -> {
        out.u8(JOIN).bytes(join.group()).varint(join.count()).text(join.worker());
        write(out, join.options());
        out.varint(join.ttlMillis()).i64(join.nonce());
      }
      case Command.ReleaseShards(Bytes group, LeaseId lease, List<ShardToken> shards) -> {
        FieldCodec.write(out.u8(RELEASE).bytes(group), lease);
        out.varint(shards.size());
        shards.forEach(shard -> out.varint(shard.shard()).varint(shard.token()));
      }
      case Command.ResizeGroup(Bytes group, int count) -> out.u8(RESIZE).bytes(group).varint(count);
      case Command.RemoveWorker(Bytes group, String worker) ->
          out.u8(REMOVE_WORKER).bytes(group).text(worker);
      case Command.DeleteGroup(Bytes group) -> out.u8(DELETE).bytes(group);
    }
  }

  static Command.OfShards readCommand(int tag, ByteReader in) {
    return switch (tag) {
      case JOIN ->
          new Command.JoinGroup(
              in.bytes(),
              countOrZero(in),
              worker(in),
              options(in),
              FieldCodec.millis(in),
              in.i64());
      case RELEASE -> new Command.ReleaseShards(in.bytes(), FieldCodec.leaseId(in), tokens(in));
      case RESIZE -> new Command.ResizeGroup(in.bytes(), count(in));
      case REMOVE_WORKER -> new Command.RemoveWorker(in.bytes(), worker(in));
      case DELETE -> new Command.DeleteGroup(in.bytes());
      default -> throw new Malformed("unknown command " + tag);
    };
  }

  private static List<ShardToken> tokens(ByteReader in) {
    List<ShardToken> tokens = new ArrayList<>();
    for (int left = FieldCodec.count(in, ShardLimits.RELEASES_MAX); left > 0; left--) {
      tokens.add(new ShardToken(shard(in), in.varint()));
    }
    return tokens;
  }

  static void write(ByteWriter out, Result.OfGroup result) {
    switch (result) {
      case Result.GroupJoined(int count, LeaseId lease, long ttl, long expiresIn) -> {
        FieldCodec.write(out.u8(JOINED).varint(count), lease);
        out.varint(ttl).varint(expiresIn);
      }
      case Result.ShardsReleased(long released) -> out.u8(RELEASED).varint(released);
      case Result.WorkerRemoved removed -> {
        Fields.write(out.u8(WORKER_REMOVED), removed.lease());
        out.varint(removed.expiresInMillis());
      }
    }
  }

  static Result.OfGroup readSuccess(int tag, ByteReader in) {
    return switch (tag) {
      case JOINED ->
          new Result.GroupJoined(count(in), FieldCodec.leaseId(in), in.varint(), in.varint());
      case RELEASED -> new Result.ShardsReleased(in.varint());
      case WORKER_REMOVED -> new Result.WorkerRemoved(Fields.lease(in), in.varint());
      default -> throw new Malformed("unknown result " + tag);
    };
  }

  static void write(ByteWriter out, Failure.OfShards failure) {
    switch (failure) {
      case Failure.GroupNotFound() -> out.u8(GROUP_NOT_FOUND);
      case Failure.WorkerNotFound() -> out.u8(WORKER_NOT_FOUND);
      case Failure.CountDiffers(int given, int count) ->
          out.u8(COUNT_DIFFERS).varint(given).varint(count);
      case Failure.WorkerExists(LeaseId lease, long expiresIn) -> {
        FieldCodec.write(out.u8(WORKER_EXISTS), lease);
        out.varint(expiresIn);
      }
      case Failure.TooManyWorkers(long limit) -> out.u8(TOO_MANY_WORKERS).varint(limit);
      case Failure.TooManyGroups(long limit) -> out.u8(TOO_MANY_GROUPS).varint(limit);
      case Failure.ShardNotMoving(int shard) -> out.u8(NOT_MOVING).varint(shard);
    }
  }

  static Failure.OfShards readFailure(int tag, ByteReader in) {
    return switch (tag) {
      case GROUP_NOT_FOUND -> new Failure.GroupNotFound();
      case WORKER_NOT_FOUND -> new Failure.WorkerNotFound();
      case COUNT_DIFFERS -> new Failure.CountDiffers(count(in), count(in));
      case WORKER_EXISTS -> new Failure.WorkerExists(FieldCodec.leaseId(in), in.varint());
      case TOO_MANY_WORKERS -> new Failure.TooManyWorkers(in.varint());
      case TOO_MANY_GROUPS -> new Failure.TooManyGroups(in.varint());
      case NOT_MOVING -> new Failure.ShardNotMoving(shard(in));
      default -> throw new Malformed("unknown result " + tag);
    };
  }

  public static void write(ByteWriter out, WorkerOptions options) {
    out.varint(options.weight()).varint(options.max()).varint(options.graceMillis());
  }

  public static WorkerOptions options(ByteReader in) {
    return new WorkerOptions(
        positive(in, ShardLimits.WEIGHT_MAX),
        countOrZero(in),
        FieldCodec.number(in, ShardLimits.GRACE_MILLIS_MAX));
  }

  /** Writes the numbers of shards, which must be ascending. */
  public static void writeShards(ByteWriter out, List<Integer> shards) {
    out.varint(shards.size());
    shards.forEach(out::varint);
  }

  public static List<Integer> shards(ByteReader in) {
    List<Integer> shards = new ArrayList<>();
    for (int left = FieldCodec.count(in, ShardLimits.COUNT_MAX); left > 0; left--) {
      shards.add(Fields.ascending(shards.isEmpty() ? -1 : shards.getLast(), shard(in)));
    }
    return shards;
  }

  /** Reads the name of a worker. */
  public static String worker(ByteReader in) {
    String name = FieldCodec.text(in);
    if (name.isEmpty()) {
      throw new Malformed("the name of a worker is empty");
    }
    return name;
  }

  /** Reads the number of shards in a group. */
  public static int count(ByteReader in) {
    return positive(in, ShardLimits.COUNT_MAX);
  }

  private static int countOrZero(ByteReader in) {
    return (int) FieldCodec.number(in, ShardLimits.COUNT_MAX);
  }

  private static int shard(ByteReader in) {
    return (int) FieldCodec.number(in, ShardLimits.COUNT_MAX - 1);
  }

  private static int positive(ByteReader in, int max) {
    int number = (int) FieldCodec.number(in, max);
    if (number == 0) {
      throw new Malformed("a count or weight is 0");
    }
    return number;
  }
}

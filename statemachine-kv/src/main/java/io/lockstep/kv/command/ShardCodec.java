package io.lockstep.kv.command;

import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Encodes the commands, results and fields of shard groups. Never renumber a tag. */
public final class ShardCodec {
  static final int FIRST_COMMAND = 130;
  private static final int JOIN = 130;
  private static final int RELEASE = 131;
  private static final int RESIZE_KEEPING_TASKS = 132;
  private static final int REMOVE_WORKER = 133;
  private static final int DELETE = 134;
  private static final int JOIN_WITH_DELAYS = 135;
  private static final int GIVE_BACK = 136;
  private static final int DRAIN = 137;
  private static final int RESIZE = 138;
  private static final int RESIZE_IF_COUNT = 139;

  static final int JOINED = 210;
  static final int RELEASED = 211;
  static final int WORKER_REMOVED = 212;
  static final int GIVEN_BACK = 213;
  static final int DRAINED = 214;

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
        boolean withDelays = join.options().hasDelays();
        out.u8(withDelays ? JOIN_WITH_DELAYS : JOIN).bytes(join.group());
        write(out.varint(join.count()).text(join.worker()), join.options(), withDelays);
        out.varint(join.ttlMillis()).i64(join.nonce());
      }
      case Command.ReleaseShards(Bytes group, LeaseId lease, List<ShardToken> shards) -> {
        FieldCodec.write(out.u8(RELEASE).bytes(group), lease);
        out.varint(shards.size());
        shards.forEach(shard -> out.varint(shard.shard()).varint(shard.token()));
      }
      case Command.ResizeGroup(Bytes group, int count, boolean keepsTasks, int ifCount)
          when ifCount > 0 ->
          out.u8(RESIZE_IF_COUNT).bytes(group).varint(count).bool(keepsTasks).varint(ifCount);
      case Command.ResizeGroup(Bytes group, int count, boolean keepsTasks, _) ->
          out.u8(keepsTasks ? RESIZE_KEEPING_TASKS : RESIZE).bytes(group).varint(count);
      case Command.RemoveWorker(Bytes group, String worker) ->
          out.u8(REMOVE_WORKER).bytes(group).text(worker);
      case Command.DeleteGroup(Bytes group) -> out.u8(DELETE).bytes(group);
      case Command.GiveBackShards(Bytes group, LeaseId lease, List<FailedShard> shards) -> {
        FieldCodec.write(out.u8(GIVE_BACK).bytes(group), lease);
        out.varint(shards.size());
        for (FailedShard shard : shards) {
          out.varint(shard.grant().shard()).varint(shard.grant().token()).text(shard.reason());
        }
      }
      case Command.DrainWorkers(Bytes group, List<String> workers, boolean cancel) -> {
        out.u8(DRAIN).bytes(group).varint(workers.size());
        workers.forEach(out::text);
        out.bool(cancel);
      }
    }
  }

  static Command.OfShards readCommand(int tag, ByteReader in) {
    return switch (tag) {
      case JOIN, JOIN_WITH_DELAYS ->
          new Command.JoinGroup(
              in.bytes(),
              countOrZero(in),
              worker(in),
              tag == JOIN ? options(in, false) : optionsWithDelays(in),
              FieldCodec.millis(in),
              in.i64());
      case RELEASE -> new Command.ReleaseShards(in.bytes(), FieldCodec.leaseId(in), tokens(in));
      case RESIZE, RESIZE_KEEPING_TASKS ->
          new Command.ResizeGroup(in.bytes(), count(in), tag == RESIZE_KEEPING_TASKS);
      case RESIZE_IF_COUNT -> new Command.ResizeGroup(in.bytes(), count(in), in.bool(), count(in));
      case REMOVE_WORKER -> new Command.RemoveWorker(in.bytes(), worker(in));
      case DELETE -> new Command.DeleteGroup(in.bytes());
      case GIVE_BACK -> new Command.GiveBackShards(in.bytes(), FieldCodec.leaseId(in), failed(in));
      case DRAIN ->
          new Command.DrainWorkers(
              in.bytes(), list(in, ShardLimits.WORKERS_MAX, ShardCodec::worker), in.bool());
      default -> throw new Malformed("unknown command " + tag);
    };
  }

  private static List<ShardToken> tokens(ByteReader in) {
    return list(in, ShardLimits.RELEASES_MAX, ShardCodec::token);
  }

  private static List<FailedShard> failed(ByteReader in) {
    return list(in, ShardLimits.RELEASES_MAX, item -> new FailedShard(token(item), reason(item)));
  }

  private static ShardToken token(ByteReader in) {
    return new ShardToken(shard(in), in.varint());
  }

  private static <T> List<T> list(ByteReader in, int countMax, Function<ByteReader, T> item) {
    List<T> items = new ArrayList<>();
    for (int left = FieldCodec.count(in, countMax); left > 0; left--) {
      items.add(item.apply(in));
    }
    return items;
  }

  static void write(ByteWriter out, Result.OfGroup result) {
    switch (result) {
      case Result.GroupJoined(int count, LeaseId lease, long ttl, long expiresIn) -> {
        FieldCodec.write(out.u8(JOINED).varint(count), lease);
        out.varint(ttl).varint(expiresIn);
      }
      case Result.ShardsReleased(long released) -> out.u8(RELEASED).varint(released);
      case Result.ShardsGivenBack(long moving) -> out.u8(GIVEN_BACK).varint(moving);
      case Result.WorkersDrained(long owned) -> out.u8(DRAINED).varint(owned);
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
      case GIVEN_BACK -> new Result.ShardsGivenBack(in.varint());
      case DRAINED -> new Result.WorkersDrained(in.varint());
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

  public static void write(ByteWriter out, WorkerOptions options, boolean withDelays) {
    out.varint(options.weight()).varint(options.max()).varint(options.graceMillis());
    if (withDelays) {
      out.varint(options.initialDelayMillis()).varint(options.rebalanceDelayMillis());
    }
  }

  public static WorkerOptions options(ByteReader in, boolean withDelays) {
    return new WorkerOptions(
        positive(in, ShardLimits.WEIGHT_MAX),
        countOrZero(in),
        FieldCodec.number(in, ShardLimits.GRACE_MILLIS_MAX),
        withDelays ? FieldCodec.number(in, ShardLimits.DELAY_MILLIS_MAX) : 0,
        withDelays ? FieldCodec.number(in, ShardLimits.DELAY_MILLIS_MAX) : 0);
  }

  private static WorkerOptions optionsWithDelays(ByteReader in) {
    WorkerOptions options = options(in, true);
    if (!options.hasDelays()) {
      throw new Malformed("a join without delays has another tag");
    }
    return options;
  }

  /** Reads why a worker has given a shard back. */
  public static String reason(ByteReader in) {
    return FieldCodec.text(in, ShardLimits.REASON_BYTES_MAX);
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

  public static int countOrZero(ByteReader in) {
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

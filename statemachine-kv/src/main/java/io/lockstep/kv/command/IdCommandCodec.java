package io.lockstep.kv.command;

import io.lockstep.kv.command.Command.AdvanceFence;
import io.lockstep.kv.command.Command.LeaseWorkerId;
import io.lockstep.kv.command.Command.OfIds;
import io.lockstep.kv.command.Command.RemovePool;
import io.lockstep.kv.command.Command.ReserveIds;
import io.lockstep.kv.command.Command.SetSequence;
import io.lockstep.kv.command.Command.TakeIds;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;

/**
 * The encoding of commands for sequences, fences and worker ids within {@link CommandCodec}: tags
 * from 64 on.
 */
final class IdCommandCodec {
  static final int FIRST_TAG = 64;
  static final long TOKEN_MAX = 1L << 53;

  /** The flag of a {@link LeaseWorkerId} that has a layout. */
  private static final int LAYOUT = 1;

  /** The flag of {@link SetSequence#force}. */
  private static final int FORCE = 1;

  private IdCommandCodec() {}

  static void write(ByteWriter out, OfIds command) {
    switch (command) {
      case ReserveIds reserve ->
          out.u8(64)
              .bytes(reserve.name())
              .varint(reserve.count())
              .i64(reserve.owner())
              .varint(reserve.stampUntil());
      case TakeIds take ->
          out.u8(65)
              .bytes(take.name())
              .varint(take.count())
              .bool(take.stamped())
              .varint(take.since())
              .varint(take.first())
              .varint(take.stampFirst());
      case AdvanceFence(Bytes name, long token) -> out.u8(66).bytes(name).varint(token);
      case LeaseWorkerId lease -> {
        IdLayout layout = lease.layout();
        CommandFlags.writeTag(out, 67, layout == null ? 0 : LAYOUT)
            .bytes(lease.name())
            .u8(lease.bits())
            .varint(lease.ttlMillis())
            .i64(lease.nonce())
            .varint(lease.wallMillis());
        if (layout != null) {
          layout.writeTo(out);
        }
      }
      case RemovePool(Bytes name) -> out.u8(68).bytes(name);
      case SetSequence(Bytes name, long next, long max, boolean force) ->
          CommandFlags.writeTag(out, 70, force ? FORCE : 0).bytes(name).varint(next).varint(max);
    }
  }

  static OfIds read(int tag, CommandFlags flags, ByteReader in) {
    return switch (tag) {
      case 64 -> readReserve(in);
      case 65 -> readTake(in);
      case 66 -> readAdvance(in);
      case 67 -> readLeaseWorkerId(in, flags.take(LAYOUT));
      case 68 -> new RemovePool(in.bytes());
      case 70 -> readSet(in, flags.take(FORCE));
      default -> throw new Malformed("unknown command " + tag);
    };
  }

  private static ReserveIds readReserve(ByteReader in) {
    Bytes name = in.bytes();
    long count = number(in);
    long owner = in.i64();
    if (owner == 0) {
      throw new Malformed("a block of ids has no owner");
    }
    return new ReserveIds(name, count, owner, number(in));
  }

  private static TakeIds readTake(ByteReader in) {
    Bytes name = in.bytes();
    long count = FieldCodec.number(in, Sequence.COUNT_MAX);
    boolean stamped = in.bool();
    TakeIds take = new TakeIds(name, count, stamped, in.varint(), number(in), number(in));
    if (count == 0 || !stamped && take.stampFirst() > 0) {
      throw new Malformed("a request for ids has the count 0, or an unwanted stamp");
    }
    return take;
  }

  private static AdvanceFence readAdvance(ByteReader in) {
    AdvanceFence advance = new AdvanceFence(in.bytes(), FieldCodec.number(in, TOKEN_MAX));
    if (advance.token() == 0) {
      throw new Malformed("a fence is advanced to the token 0");
    }
    return advance;
  }

  private static SetSequence readSet(ByteReader in, boolean force) {
    Bytes name = in.bytes();
    long next = FieldCodec.number(in, Sequence.NO_MAX);
    if (force && next == 0) {
      throw new Malformed("a sequence is forced without a next id");
    }
    return new SetSequence(name, next, FieldCodec.number(in, Sequence.NO_MAX), force);
  }

  private static LeaseWorkerId readLeaseWorkerId(ByteReader in, boolean hasLayout) {
    Bytes name = in.bytes();
    int bits = in.u8();
    if (bits < 1 || bits > Limits.WORKER_ID_BITS_MAX) {
      throw new Malformed("a pool has 1 to " + Limits.WORKER_ID_BITS_MAX + " bits, not " + bits);
    }
    return new LeaseWorkerId(
        name,
        bits,
        FieldCodec.millis(in),
        in.i64(),
        FieldCodec.number(in, Request.WALL_MILLIS_MAX),
        hasLayout ? IdLayout.read(in) : null);
  }

  private static long number(ByteReader in) {
    return FieldCodec.number(in, Sequence.END);
  }
}

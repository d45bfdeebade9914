package io.lockstep.kv.command;

import io.lockstep.kv.command.Failure.ClaimLost;
import io.lockstep.kv.command.Failure.IdsExhausted;
import io.lockstep.kv.command.Failure.LatchNotFound;
import io.lockstep.kv.command.Failure.NameInUse;
import io.lockstep.kv.command.Failure.NameNotFound;
import io.lockstep.kv.command.Failure.PeriodDone;
import io.lockstep.kv.command.Failure.PeriodRunning;
import io.lockstep.kv.command.Failure.PoolExhausted;
import io.lockstep.kv.command.Failure.SequenceBound.Kind;
import io.lockstep.kv.command.Failure.SizeDiffers;
import io.lockstep.kv.command.Failure.StaleFence;
import io.lockstep.kv.command.Result.FenceAdvanced;
import io.lockstep.kv.command.Result.IdsReserved;
import io.lockstep.kv.command.Result.IdsTaken;
import io.lockstep.kv.command.Result.LatchState;
import io.lockstep.kv.command.Result.PeriodClaimed;
import io.lockstep.kv.command.Result.PeriodFinished;
import io.lockstep.kv.command.Result.WorkerLeased;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import java.util.List;

/**
 * The encoding of results for sequences, fences, worker ids, latches, and once-per-period work. In
 * {@link ResultCodec}, the tags of successes start at 160 and the tags of failures at 176.
 */
final class IdResultCodec {
  static final int LAYOUT_DIFFERS = 203;

  /** The position is the code. */
  private static final List<Kind> BOUNDS =
      List.of(Kind.NEXT_ABOVE_MAX, Kind.NEXT_BELOW_BACKUP, Kind.MAX_BELOW_RESERVED);

  private IdResultCodec() {}

  static void write(ByteWriter out, Result.OfPrimitives result) {
    switch (result) {
      case IdsReserved reserved ->
          out.u8(160)
              .varint(reserved.first())
              .varint(reserved.end())
              .varint(reserved.since())
              .varint(reserved.stampFirst())
              .varint(reserved.stampEnd());
      case IdsTaken(long first, long last, long stampFirst) ->
          out.u8(161).varint(first).varint(last).varint(stampFirst);
      case Result.SequenceSet set ->
          out.u8(172)
              .varint(set.next())
              .varint(set.max())
              .varint(set.backupNext())
              .bool(set.changed());
      case FenceAdvanced(long token, boolean changed) -> out.u8(162).varint(token).bool(changed);
      case WorkerLeased worker -> {
        FieldCodec.write(tag(out, 163, 169, worker.maxTimestampMillis()), worker.lease());
        out.varint(worker.number()).varint(worker.minTimestampMillis());
        out.varint(worker.ttlMillis()).varint(worker.expiresInMillis());
      }
      case LatchState(long parties, long arrived) -> out.u8(164).varint(parties).varint(arrived);
      case PeriodClaimed claimed -> {
        FieldCodec.write(
            tag(out, 165, 168, claimed.dueMillis()).varint(claimed.token()), claimed.lease());
        out.varint(claimed.ttlMillis()).varint(claimed.expiresInMillis());
      }
      case PeriodFinished(long token) -> out.u8(166).varint(token);
      case Result.BackupPeriod period -> BackupCodec.write(out.u8(167), period);
    }
  }

  static void write(ByteWriter out, Failure.OfPrimitives failure) {
    switch (failure) {
      case IdsExhausted() -> out.u8(176);
      case Failure.SequenceWaiting(long next, long max) -> out.u8(190).varint(next).varint(max);
      case Failure.SequenceBound beyond ->
          out.u8(191).u8(BOUNDS.indexOf(beyond.kind())).varint(beyond.bound());
      case StaleFence(long given, long current) -> out.u8(177).varint(given).varint(current);
      case SizeDiffers(long given, long stored) -> out.u8(178).varint(given).varint(stored);
      case Failure.LayoutDiffers(IdLayout stored) -> stored.writeTo(out.u8(LAYOUT_DIFFERS));
      case PoolExhausted(long limit, long retry) -> out.u8(179).varint(limit).varint(retry);
      case LatchNotFound() -> out.u8(180);
      case PeriodRunning(long token, long expiresIn, long due) ->
          tag(out, 181, 187, due).varint(token).varint(expiresIn);
      case PeriodDone(long token, long due) -> tag(out, 182, 188, due).varint(token);
      case Failure.NotDue(long present) -> out.u8(189).varint(present);
      case ClaimLost(long token) -> out.u8(183).varint(token);
      case Failure.TooManySchedules(long limit) -> out.u8(186).varint(limit);
      case NameNotFound() -> out.u8(184);
      case NameInUse(long count, long retry) -> out.u8(185).varint(count).varint(retry);
    }
  }

  /** A result with a due time or a limit has a tag of its own, which that time follows. */
  private static ByteWriter tag(ByteWriter out, int plain, int withTime, long millis) {
    return millis == 0 ? out.u8(plain) : out.u8(withTime).varint(millis);
  }

  static long readMaxTimestamp(ByteReader in) {
    long millis = Fields.number(in);
    if (millis == 0) {
      throw new Malformed("the limit of a worker id is 0");
    }
    return millis;
  }

  private static WorkerLeased readWorker(ByteReader in, long maxTimestampMillis) {
    return new WorkerLeased(
        FieldCodec.leaseId(in),
        (int) FieldCodec.number(in, 1L << Limits.WORKER_ID_BITS_MAX),
        in.varint(),
        maxTimestampMillis,
        in.varint(),
        in.varint());
  }

  private static long readDue(ByteReader in) {
    long millis = FieldCodec.number(in, Request.WALL_MILLIS_MAX);
    if (millis == 0) {
      throw new Malformed("a due time is 0");
    }
    return millis;
  }

  private static PeriodClaimed readClaimed(ByteReader in, long due) {
    return new PeriodClaimed(in.varint(), FieldCodec.leaseId(in), in.varint(), in.varint(), due);
  }

  private static PeriodRunning readRunning(ByteReader in, long due) {
    return new PeriodRunning(in.varint(), in.varint(), due);
  }

  private static PeriodDone readDone(ByteReader in, long due) {
    return new PeriodDone(in.varint(), due);
  }

  private static Failure.SequenceBound readBound(ByteReader in) {
    return new Failure.SequenceBound(
        BOUNDS.get((int) FieldCodec.number(in, BOUNDS.size() - 1)), in.varint());
  }

  static Result.OfPrimitives readSuccess(int tag, ByteReader in) {
    return switch (tag) {
      case 160 -> new IdsReserved(in.varint(), in.varint(), in.varint(), in.varint(), in.varint());
      case 161 -> new IdsTaken(in.varint(), in.varint(), in.varint());
      case 172 -> new Result.SequenceSet(in.varint(), in.varint(), in.varint(), in.bool());
      case 162 -> new FenceAdvanced(in.varint(), in.bool());
      case 163 -> readWorker(in, 0);
      case 169 -> readWorker(in, readMaxTimestamp(in));
      case 164 -> new LatchState(in.varint(), in.varint());
      case 165 -> readClaimed(in, 0);
      case 168 -> readClaimed(in, readDue(in));
      case 166 -> new PeriodFinished(in.varint());
      case 167 -> BackupCodec.readPeriod(in);
      default -> throw new Malformed("unknown result " + tag);
    };
  }

  static Failure.OfPrimitives readFailure(int tag, ByteReader in) {
    return switch (tag) {
      case 176 -> new IdsExhausted();
      case 190 -> new Failure.SequenceWaiting(in.varint(), in.varint());
      case 191 -> readBound(in);
      case 177 -> new StaleFence(in.varint(), in.varint());
      case 178 -> new SizeDiffers(in.varint(), in.varint());
      case LAYOUT_DIFFERS -> new Failure.LayoutDiffers(IdLayout.read(in));
      case 179 -> new PoolExhausted(in.varint(), in.varint());
      case 180 -> new LatchNotFound();
      case 181 -> readRunning(in, 0);
      case 187 -> readRunning(in, readDue(in));
      case 182 -> readDone(in, 0);
      case 188 -> readDone(in, readDue(in));
      case 189 -> new Failure.NotDue(FieldCodec.number(in, Request.WALL_MILLIS_MAX));
      case 183 -> new ClaimLost(in.varint());
      case 184 -> new NameNotFound();
      case 185 -> new NameInUse(in.varint(), in.varint());
      case 186 -> new Failure.TooManySchedules(in.varint());
      default -> throw new Malformed("unknown result " + tag);
    };
  }
}

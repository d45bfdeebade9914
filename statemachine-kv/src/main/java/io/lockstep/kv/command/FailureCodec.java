package io.lockstep.kv.command;

import static io.lockstep.kv.command.TreeCodec.EDIT_REFUSED;

import io.lockstep.kv.command.Failure.AccessHasChanged;
import io.lockstep.kv.command.Failure.AccessNameNotFound;
import io.lockstep.kv.command.Failure.AmbiguousToken;
import io.lockstep.kv.command.Failure.AnswersFull;
import io.lockstep.kv.command.Failure.CandidateNotFound;
import io.lockstep.kv.command.Failure.ConditionFailed;
import io.lockstep.kv.command.Failure.ConditionsFalse;
import io.lockstep.kv.command.Failure.CounterOverflow;
import io.lockstep.kv.command.Failure.DuplicateKey;
import io.lockstep.kv.command.Failure.Forbidden;
import io.lockstep.kv.command.Failure.GrantForgotten;
import io.lockstep.kv.command.Failure.GrantLost;
import io.lockstep.kv.command.Failure.KeyLengthInvalid;
import io.lockstep.kv.command.Failure.KeyNotFound;
import io.lockstep.kv.command.Failure.KeyWithoutLease;
import io.lockstep.kv.command.Failure.LastBusyLock;
import io.lockstep.kv.command.Failure.LeaseEnded;
import io.lockstep.kv.command.Failure.LeaseExists;
import io.lockstep.kv.command.Failure.LeaseNotFound;
import io.lockstep.kv.command.Failure.LevelTooLow;
import io.lockstep.kv.command.Failure.LimitsContradict;
import io.lockstep.kv.command.Failure.LockHeld;
import io.lockstep.kv.command.Failure.LocksDiffer;
import io.lockstep.kv.command.Failure.MalformedCommand;
import io.lockstep.kv.command.Failure.ModeConflict;
import io.lockstep.kv.command.Failure.NoLeaseToKeep;
import io.lockstep.kv.command.Failure.NotANumber;
import io.lockstep.kv.command.Failure.NotHolder;
import io.lockstep.kv.command.Failure.OperationRefused;
import io.lockstep.kv.command.Failure.OutOfBounds;
import io.lockstep.kv.command.Failure.PermitsDiffer;
import io.lockstep.kv.command.Failure.QueueFull;
import io.lockstep.kv.command.Failure.QuotaExceeded;
import io.lockstep.kv.command.Failure.RequestMismatch;
import io.lockstep.kv.command.Failure.RequestSuperseded;
import io.lockstep.kv.command.Failure.ReservedName;
import io.lockstep.kv.command.Failure.RevisionUnreadable;
import io.lockstep.kv.command.Failure.SemaphoreLimitDiffers;
import io.lockstep.kv.command.Failure.SeparateLease;
import io.lockstep.kv.command.Failure.StaleToken;
import io.lockstep.kv.command.Failure.TicketEnded;
import io.lockstep.kv.command.Failure.TicketNotFound;
import io.lockstep.kv.command.Failure.TooManyAccessNames;
import io.lockstep.kv.command.Failure.TooManyKeysInRange;
import io.lockstep.kv.command.Failure.TooManyKeysOnLease;
import io.lockstep.kv.command.Failure.TtlOutOfRange;
import io.lockstep.kv.command.Failure.TxnTooLarge;
import io.lockstep.kv.command.Failure.ValueTooLarge;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/** The encoding of failures within {@link ResultCodec}: tags from 32 on. */
final class FailureCodec {
  private FailureCodec() {}

  static void write(ByteWriter out, Failure failure) {
    switch (failure) {
      case KeyNotFound() -> out.u8(32);
      case ConditionFailed failed -> writeConditionFailed(out.u8(33), failed);
      case LeaseNotFound(LeaseId lease) -> FieldCodec.write(out.u8(34), lease);
      case LeaseEnded(LeaseId lease, long revision) -> {
        FieldCodec.write(out.u8(35), lease);
        out.varint(revision);
      }
      case TtlOutOfRange(long min, long max) -> out.u8(36).varint(min).varint(max);
      case Failure.OfLock lock -> writeOfLock(out, lock);
      case Failure.OfRevert revert -> RevertCodec.write(out, revert);
      case StaleToken stale -> writeStale(out, stale);
      case QuotaExceeded(long used, long quota) -> out.u8(43).varint(used).varint(quota);
      case Failure.OfQuota quota -> QuotaCodec.write(out, quota);
      case TooManyKeysOnLease(long limit) -> out.u8(44).varint(limit);
      case TooManyKeysInRange(long count, long limit) -> out.u8(45).varint(count).varint(limit);
      case QueueFull(long limit) -> out.u8(46).varint(limit);
      case AnswersFull(long limit) -> out.u8(47).varint(limit);
      case RequestMismatch() -> out.u8(48);
      case RequestSuperseded() -> out.u8(63);
      case ValueTooLarge(long limit) -> out.u8(49).varint(limit);
      case KeyLengthInvalid(long limit) -> out.u8(50).varint(limit);
      case MalformedCommand(String text) -> out.u8(51).text(text);
      case Failure.TooMuchWork() -> out.u8(200);
      case Failure.ExpiryBacklog() -> out.u8(201);
      case KeyWithoutLease() -> out.u8(58);
      case NoLeaseToKeep() -> out.u8(60);
      case Forbidden(Need missing) -> AccessCodec.write(out.u8(112), missing);
      case LevelTooLow(int needed) -> out.u8(117).varint(needed);
      case AccessHasChanged() -> out.u8(113);
      case AccessNameNotFound(String name) -> out.u8(114).text(name);
      case ReservedName(String name) -> out.u8(115).text(name);
      case TooManyAccessNames(long limit) -> out.u8(116).varint(limit);
      case LimitsContradict(Limit lower) -> out.u8(59).u8(lower.code());
      case NotANumber() -> out.u8(52);
      case CounterOverflow(long value) -> out.u8(53).i64(value);
      case OutOfBounds(long value, long sum, long bound, long expiresIn) when expiresIn > 0 ->
          out.u8(202).i64(value).i64(sum).i64(bound).varint(expiresIn);
      case OutOfBounds(long value, long sum, long bound, _) ->
          out.u8(101).i64(value).i64(sum).i64(bound);
      case DuplicateKey(Bytes key) -> out.u8(54).bytes(key);
      case ConditionsFalse(int condition) -> out.u8(55).varint(condition);
      case OperationRefused(boolean then, int operation, Failure cause) -> {
        out.u8(56).bool(then).varint(operation);
        write(out, cause);
      }
      case LeaseExists(LeaseId lease) -> FieldCodec.write(out.u8(96), lease);
      case RevisionUnreadable(long revision, long oldest, long present) ->
          out.u8(97).varint(revision).varint(oldest).varint(present);
      case Failure.OfPrimitives ids -> IdResultCodec.write(out, ids);
      case Failure.EditRefused refused -> TreeCodec.write(out, refused);
      case Failure.ImportRefused refused -> ImportCodec.write(out, refused);
      case Failure.SessionRefused refused -> TreeCodec.write(out, refused);
      case Failure.OfShards shards -> ShardCodec.write(out, shards);
      case TxnTooLarge(TxnBound bound, long limit) -> out.u8(57).u8(bound.code()).varint(limit);
    }
  }

  private static void writeStale(ByteWriter out, StaleToken stale) {
    if (stale.kind() == GuardKind.LOCK) {
      out.u8(42);
    } else {
      GuardCodec.write(out.u8(62), stale.kind());
    }
    out.bytes(stale.name()).varint(stale.given()).varint(stale.current());
  }

  private static StaleToken readStale(int tag, ByteReader in) {
    GuardKind kind = tag == 42 ? GuardKind.LOCK : GuardCodec.readKindOtherThanLock(in);
    return new StaleToken(kind, in.bytes(), in.varint(), in.varint());
  }

  private static void writeOfLock(ByteWriter out, Failure.OfLock failure) {
    switch (failure) {
      case LockHeld(LockBusyReason reason, HolderInfo holder, long retryAfter, long queue) -> {
        out.u8(holder == null ? 85 : 37).u8(reason.code());
        if (holder != null) {
          writeHolder(out, holder);
        }
        out.varint(retryAfter).varint(queue);
      }
      case LastBusyLock(LockName name, LockHeld held) -> {
        out.u8(84).bytes(name.text());
        write(out, held);
      }
      case LocksDiffer(LockName name) -> out.u8(83).bytes(name.text());
      case NotHolder(HolderInfo holder) -> writeNullable(out.u8(38), holder);
      case GrantLost(long token) -> out.u8(39).varint(token);
      case GrantForgotten(HolderInfo holder) -> writeNullable(out.u8(61), holder);
      case TicketEnded(TicketId ticket) -> FieldCodec.write(out.u8(40), ticket);
      case TicketNotFound(TicketId ticket) -> FieldCodec.write(out.u8(41), ticket);
      case AmbiguousToken(long token) -> out.u8(80).varint(token);
      case ModeConflict(LockMode mode) -> out.u8(81).u8(mode.code());
      case SeparateLease() -> out.u8(100);
      case Failure.Deadlock(Cycle cycle) -> cycle.write(out.u8(109));
      case PermitsDiffer(long permits) -> out.u8(88).varint(permits);
      case SemaphoreLimitDiffers(long given, long stored) ->
          out.u8(89).varint(given).varint(stored);
      case CandidateNotFound(String owner) -> out.u8(82).text(owner);
    }
  }

  static Failure read(int tag, ByteReader in) {
    return read(tag, in, 0);
  }

  private static Failure read(int tag, ByteReader in, int depth) {
    if (depth > Transaction.DEPTH_MAX) {
      throw new Malformed("failures are nested deeper than transactions can be");
    }
    return switch (tag) {
      case 32 -> new KeyNotFound();
      case 33 -> readConditionFailed(in);
      case 34 -> new LeaseNotFound(FieldCodec.leaseId(in));
      case 35 -> new LeaseEnded(FieldCodec.leaseId(in), in.varint());
      case 36 -> new TtlOutOfRange(in.varint(), in.varint());
      case 37 -> readHeld(tag, in);
      case 38 -> new NotHolder(readNullableHolder(in));
      case 39 -> new GrantLost(in.varint());
      case 40 -> new TicketEnded(FieldCodec.ticketId(in));
      case 41 -> new TicketNotFound(FieldCodec.ticketId(in));
      case 42, 62 -> readStale(tag, in);
      case 43 -> new QuotaExceeded(in.varint(), in.varint());
      case 90, 91, 92 -> QuotaCodec.readFailure(tag, in);
      case 44 -> new TooManyKeysOnLease(in.varint());
      case 45 -> new TooManyKeysInRange(in.varint(), in.varint());
      case 46 -> new QueueFull(in.varint());
      case 47 -> new AnswersFull(in.varint());
      case 48 -> new RequestMismatch();
      case 63 -> new RequestSuperseded();
      case 49 -> new ValueTooLarge(in.varint());
      case 50 -> new KeyLengthInvalid(in.varint());
      case 51 -> new MalformedCommand(FieldCodec.text(in));
      case 58 -> new KeyWithoutLease();
      case 60 -> new NoLeaseToKeep();
      case 61 -> new GrantForgotten(readNullableHolder(in));
      case 83 -> new LocksDiffer(LockName.lock(in.bytes()));
      case 84 -> new LastBusyLock(LockName.lock(in.bytes()), readHeld(in.u8(), in));
      case 85 -> readHeld(tag, in);
      case 80, 81, 82, 88, 89, 100, 109 -> readLockConflict(tag, in);
      case 52 -> new NotANumber();
      case 53 -> new CounterOverflow(in.i64());
      case 101 -> new OutOfBounds(in.i64(), in.i64(), in.i64());
      case 202 -> new OutOfBounds(in.i64(), in.i64(), in.i64(), Fields.number(in));
      case 54 -> new DuplicateKey(in.bytes());
      case 55 -> new ConditionsFalse(readPosition(in));
      case 56 -> new OperationRefused(in.bool(), readPosition(in), read(in.u8(), in, depth + 1));
      case 57 -> new TxnTooLarge(readBound(in), in.varint());
      case 112, 113, 114, 115, 116, 117 -> readOfAccess(tag, in);
      case 121, 122, 123 -> RevertCodec.readFailure(tag, in);
      case 59 -> new LimitsContradict(LimitsCodec.readLimit(in));
      case 96 -> new LeaseExists(FieldCodec.leaseId(in));
      case 97 -> new RevisionUnreadable(in.varint(), in.varint(), in.varint());
      case TreeCodec.REFUSED, EDIT_REFUSED, ImportCodec.REFUSED -> TreeCodec.readRefusal(tag, in);
      case 200 -> new Failure.TooMuchWork();
      case 201 -> new Failure.ExpiryBacklog();
      case 176, 177, 178, 179, 180, 181, 182, 183, 184, 185, 186, 187, 188, 189, 190, 191 ->
          IdResultCodec.readFailure(tag, in);
      case IdResultCodec.LAYOUT_DIFFERS -> IdResultCodec.readFailure(tag, in);
      case 220, 221, 222, 223, 224, 225, 226 -> ShardCodec.readFailure(tag, in);
      default -> throw new Malformed("unknown result " + tag);
    };
  }

  private static Failure readLockConflict(int tag, ByteReader in) {
    return switch (tag) {
      case 82 -> new CandidateNotFound(FieldCodec.text(in));
      case 100 -> new SeparateLease();
      case 88 -> new PermitsDiffer(in.varint());
      case 89 -> new SemaphoreLimitDiffers(in.varint(), in.varint());
      case 80 -> new AmbiguousToken(in.varint());
      case 81 -> new ModeConflict(FieldCodec.lockMode(in));
      case 109 -> new Failure.Deadlock(Cycle.read(in));
      default -> throw new Malformed("unknown result " + tag);
    };
  }

  private static Failure readOfAccess(int tag, ByteReader in) {
    return switch (tag) {
      case 112 -> new Forbidden(AccessCodec.readNeed(in));
      case 113 -> new AccessHasChanged();
      case 114 -> new AccessNameNotFound(FieldCodec.text(in));
      case 115 -> new ReservedName(FieldCodec.text(in));
      case 116 -> new TooManyAccessNames(in.varint());
      case 117 -> new LevelTooLow((int) FieldCodec.number(in, Integer.MAX_VALUE));
      default -> throw new Malformed("unknown result " + tag);
    };
  }

  private static LockHeld readHeld(int tag, ByteReader in) {
    if (tag != 37 && tag != 85) {
      throw new Malformed("result " + tag + " does not say that a lock is held");
    }
    LockBusyReason reason = readReason(in);
    HolderInfo holder = tag == 37 ? readHolder(in) : null;
    return new LockHeld(reason, holder, in.varint(), in.varint());
  }

  private static int readPosition(ByteReader in) {
    return (int) FieldCodec.number(in, Transaction.ITEMS_MAX - 1);
  }

  private static TxnBound readBound(ByteReader in) {
    int code = in.u8();
    for (TxnBound bound : TxnBound.values()) {
      if (bound.code() == code) {
        return bound;
      }
    }
    throw new Malformed("unknown transaction bound " + code);
  }

  private static void writeConditionFailed(ByteWriter out, ConditionFailed failed) {
    KeyMeta current = failed.current();
    Bytes value = failed.value();
    String contentType = failed.contentType();
    out.bool(current != null);
    if (current == null) {
      return;
    }
    ResultCodec.writeMeta(out, current);
    out.bool(value != null && contentType != null);
    if (value != null && contentType != null) {
      out.bytes(value).text(contentType);
    }
  }

  private static ConditionFailed readConditionFailed(ByteReader in) {
    if (!in.bool()) {
      return ConditionFailed.NO_KEY;
    }
    KeyMeta current = ResultCodec.readMeta(in);
    return in.bool()
        ? new ConditionFailed(current, in.bytes(), FieldCodec.text(in))
        : new ConditionFailed(current, null, null);
  }

  private static void writeNullable(ByteWriter out, @Nullable HolderInfo holder) {
    out.bool(holder != null);
    if (holder != null) {
      writeHolder(out, holder);
    }
  }

  private static @Nullable HolderInfo readNullableHolder(ByteReader in) {
    return in.bool() ? readHolder(in) : null;
  }

  private static void writeHolder(ByteWriter out, HolderInfo holder) {
    FieldCodec.write(out.text(holder.owner()).varint(holder.token()), holder.lease());
    out.varint(holder.sinceRevision()).varint(holder.expiresInMillis());
  }

  private static HolderInfo readHolder(ByteReader in) {
    return new HolderInfo(
        FieldCodec.text(in), in.varint(), FieldCodec.leaseId(in), in.varint(), in.varint());
  }

  private static LockBusyReason readReason(ByteReader in) {
    int code = in.u8();
    for (LockBusyReason reason : LockBusyReason.values()) {
      if (reason.code() == code) {
        return reason;
      }
    }
    throw new Malformed("unknown lock busy reason " + code);
  }
}

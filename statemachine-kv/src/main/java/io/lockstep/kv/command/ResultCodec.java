package io.lockstep.kv.command;

import io.lockstep.kv.command.RenewalResult.Alive;
import io.lockstep.kv.command.RenewalResult.Held;
import io.lockstep.kv.command.RenewalResult.Polled;
import io.lockstep.kv.command.RenewalResult.Refused;
import io.lockstep.kv.command.Result.AccessChanged;
import io.lockstep.kv.command.Result.Added;
import io.lockstep.kv.command.Result.Done;
import io.lockstep.kv.command.Result.KeyPut;
import io.lockstep.kv.command.Result.KeysDeleted;
import io.lockstep.kv.command.Result.LeaseGranted;
import io.lockstep.kv.command.Result.LeaseRevoked;
import io.lockstep.kv.command.Result.LimitsSet;
import io.lockstep.kv.command.Result.LockForced;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.command.Result.LockQueued;
import io.lockstep.kv.command.Result.LockReleased;
import io.lockstep.kv.command.Result.OfPrimitives;
import io.lockstep.kv.command.Result.OutcomeOnly;
import io.lockstep.kv.command.Result.Proclaimed;
import io.lockstep.kv.command.Result.RecordsFound;
import io.lockstep.kv.command.Result.Renewed;
import io.lockstep.kv.command.Result.Success;
import io.lockstep.kv.command.Result.Transferred;
import io.lockstep.kv.command.Result.TtlKeyPut;
import io.lockstep.kv.command.Result.TxnDone;
import io.lockstep.kv.command.Result.WaitCancelled;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * The binary encoding of results, for the connections between nodes and for stored answers. The
 * first byte is the version. Decoding any bytes returns a result or throws {@link Malformed}.
 */
public final class ResultCodec {
  private static final int VERSION = 1;
  private static final int RENEWALS_MAX = 10_000;
  private static final int FRESH = 0;
  private static final int REPLAYED = 1;
  private static final int REPLAYED_FIRST_APPLIED = 3;
  private static final int REPLAYED_FIRST_UNKNOWN = 5;
  private static final int PERMITS = 17;

  private ResultCodec() {}

  public static Bytes encode(AppliedResult applied) {
    ByteWriter out = new ByteWriter(64);
    out.u8(VERSION).varint(applied.index()).varint(applied.revision());
    out.u8(replayCode(applied));
    write(out, applied.result());
    return out.toBytes();
  }

  private static int replayCode(AppliedResult applied) {
    return switch (applied.first()) {
      case SHOWN_BY_RESULT -> applied.replayed() ? REPLAYED : FRESH;
      case APPLIED -> REPLAYED_FIRST_APPLIED;
      case UNKNOWN -> REPLAYED_FIRST_UNKNOWN;
    };
  }

  /**
   * Returns the result in {@code bytes}. Throws {@link Malformed} if they do not contain one that
   * this version supports.
   */
  public static AppliedResult decode(Bytes bytes) {
    ByteReader in = new ByteReader(bytes);
    int version = in.u8();
    if (version != VERSION) {
      throw new Malformed("unknown result format " + version);
    }
    long index = in.varint();
    long revision = in.varint();
    int replay = in.u8();
    FirstOutcome first =
        switch (replay) {
          case FRESH, REPLAYED -> FirstOutcome.SHOWN_BY_RESULT;
          case REPLAYED_FIRST_APPLIED -> FirstOutcome.APPLIED;
          case REPLAYED_FIRST_UNKNOWN -> FirstOutcome.UNKNOWN;
          default -> throw new Malformed("unknown replay code " + replay);
        };
    AppliedResult applied = new AppliedResult(index, revision, replay != FRESH, first, read(in));
    in.end();
    return applied;
  }

  /** Writes a result without the version, as a part of a larger encoding. */
  public static void write(ByteWriter out, Result result) {
    switch (result) {
      case Success success -> writeSuccess(out, success);
      case OutcomeOnly(boolean applied) -> out.u8(11).bool(applied);
      case Failure failure -> FailureCodec.write(out, failure);
    }
  }

  /** Reads what {@link #write} wrote. */
  public static Result read(ByteReader in) {
    return read(in, 0);
  }

  private static Result read(ByteReader in, int depth) {
    int tag = in.u8();
    return switch (tag) {
      case 1 -> new KeyPut(readMeta(in), in.bool());
      case 2 -> new KeysDeleted(in.varint(), in.bool());
      case RevertCodec.REVERTED, RevertCodec.REVERTED_IN_PART -> RevertCodec.readReverted(tag, in);
      case 3 -> new LeaseGranted(FieldCodec.leaseId(in), in.varint(), in.varint());
      case 4 -> readRenewed(in);
      case 5 -> new LeaseRevoked(FieldCodec.leaseId(in), in.varint());
      case 6 -> readPlainGranted(in);
      case 7 -> readQueued(LockName.lock(in.bytes()), in);
      case 8 -> new LockReleased(LockName.lock(in.bytes()), in.varint());
      case PERMITS -> readPermits(in);
      case 24 -> readGranted(in);
      case 25 -> readQueued(FieldCodec.electionOrSemaphoreName(in), in);
      case 27 -> new Proclaimed(FieldCodec.electionOrSemaphoreName(in), in.varint());
      case 28 ->
          new Transferred(FieldCodec.electionOrSemaphoreName(in), in.varint(), FieldCodec.text(in));
      case 26 -> new LockReleased(FieldCodec.electionOrSemaphoreName(in), in.varint());
      case 30, 31 -> readSeveralLocks(tag, in);
      case 29 -> new LockForced(FieldCodec.lockName(in), in.varint(), in.varint());
      case 9 -> new WaitCancelled(in.bool());
      case 10 -> new Done();
      case 11 -> new OutcomeOnly(in.bool());
      case 12 -> new Added(readMeta(in), in.i64(), in.bool());
      case 15 -> new TtlKeyPut(readMeta(in), in.bool(), in.varint(), in.varint());
      case 16 -> new LimitsSet(LimitsCodec.read(in));
      case 18 -> new AccessChanged(in.bool());
      case 13 -> readFound(in);
      case 14 -> readTxn(in, depth);
      case 160, 161, 162, 163, 164, 165, 166, 167, 168, 169, 172 ->
          IdResultCodec.readSuccess(tag, in);
      case ShardCodec.JOINED,
          ShardCodec.RELEASED,
          ShardCodec.WORKER_REMOVED,
          ShardCodec.GIVEN_BACK,
          ShardCodec.DRAINED ->
          ShardCodec.readSuccess(tag, in);
      case TreeCodec.CONNECTED, TreeCodec.WRITTEN, TreeCodec.REMOVED ->
          TreeCodec.readResult(tag, in);
      case TreeCodec.EDITED, TreeCodec.PART_ADDED -> TreeCodec.readResult(tag, in);
      case ImportCodec.IMPORTED -> ImportCodec.readResult(in);
      default -> FailureCodec.read(tag, in);
    };
  }

  private static void writeSuccess(ByteWriter out, Success success) {
    switch (success) {
      case KeyPut(KeyMeta meta, boolean created) -> {
        writeMeta(out.u8(1), meta);
        out.bool(created);
      }
      case KeysDeleted(long deleted, boolean more) -> out.u8(2).varint(deleted).bool(more);
      case Result.Reverted reverted -> RevertCodec.write(out, reverted);
      case LeaseGranted(LeaseId lease, long ttl, long expiresIn) -> {
        FieldCodec.write(out.u8(3), lease);
        out.varint(ttl).varint(expiresIn);
      }
      case Renewed(List<RenewalResult> results) -> writeRenewed(out.u8(4), results);
      case LeaseRevoked(LeaseId lease, long keys) -> {
        FieldCodec.write(out.u8(5), lease);
        out.varint(keys);
      }
      case LockGranted granted -> writeGranted(out, granted);
      case LockQueued queued -> writeQueued(out, queued);
      case LockReleased(LockName name, long token) -> writeName(out, 8, 26, name).varint(token);
      case Proclaimed(LockName name, long token) -> {
        FieldCodec.write(out.u8(27), name);
        out.varint(token);
      }
      case Transferred(LockName name, long token, String owner) -> {
        FieldCodec.write(out.u8(28), name);
        out.varint(token).text(owner);
      }
      case LockForced(LockName name, long token, long holders) -> {
        FieldCodec.write(out.u8(29), name);
        out.varint(token).varint(holders);
      }
      case WaitCancelled(boolean wasGranted) -> out.u8(9).bool(wasGranted);
      case Done() -> out.u8(10);
      case AccessChanged(boolean created) -> out.u8(18).bool(created);
      case LimitsSet(Limits limits) -> LimitsCodec.write(out.u8(16), limits);
      case Added(KeyMeta meta, long value, boolean created) -> {
        writeMeta(out.u8(12), meta);
        out.i64(value).bool(created);
      }
      case TtlKeyPut(KeyMeta meta, boolean created, long ttl, long expiresIn) -> {
        writeMeta(out.u8(15), meta);
        out.bool(created).varint(ttl).varint(expiresIn);
      }
      case OfPrimitives ids -> IdResultCodec.write(out, ids);
      case Result.OfTree tree -> TreeCodec.write(out, tree);
      case Result.OfGroup group -> ShardCodec.write(out, group);
      case RecordsFound found -> writeFound(out.u8(13), found);
      case TxnDone(boolean then, List<Success> results) -> {
        out.u8(14).bool(then).varint(results.size());
        results.forEach(result -> writeSuccess(out, result));
      }
    }
  }

  private static void writeFound(ByteWriter out, RecordsFound found) {
    out.varint(found.records().size());
    for (KeyRecord record : found.records()) {
      out.bytes(record.key()).bytes(record.value()).text(record.contentType());
      writeMeta(out, record.meta());
    }
    out.varint(found.count()).bool(found.more());
  }

  private static RecordsFound readFound(ByteReader in) {
    int count = FieldCodec.count(in, Transaction.READ_KEYS_MAX);
    List<KeyRecord> records = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      records.add(new KeyRecord(in.bytes(), in.bytes(), FieldCodec.text(in), readMeta(in)));
    }
    return new RecordsFound(records, in.varint(), in.bool());
  }

  private static TxnDone readTxn(ByteReader in, int depth) {
    if (depth == Transaction.DEPTH_MAX) {
      throw new Malformed("results are nested deeper than transactions can be");
    }
    boolean then = in.bool();
    int count = FieldCodec.count(in, Transaction.ITEMS_MAX);
    List<Success> results = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      if (!(read(in, depth + 1) instanceof Success success)) {
        throw new Malformed("a transaction that succeeded contains a failed operation");
      }
      results.add(success);
    }
    return new TxnDone(then, results);
  }

  private static void writeRenewed(ByteWriter out, List<RenewalResult> results) {
    out.varint(results.size());
    for (RenewalResult result : results) {
      switch (result) {
        case Alive(LeaseId lease, long ttl, long expiresIn, GrantReport grants, long limit) -> {
          FieldCodec.write(
              limit > 0 ? out.u8(5).varint(limit) : out.u8(grants == null ? 0 : 4), lease);
          out.varint(ttl).varint(expiresIn);
          if (grants != null) {
            grants.lost().writeTo(out.varint(grants.held()));
          }
        }
        case Refused(Failure failure) -> FailureCodec.write(out.u8(1), failure);
        case Polled(Success state) -> writeSuccess(out.u8(2), state);
        case Held(LockGranted grant) -> writeSuccess(out.u8(3), grant);
      }
    }
  }

  private static Renewed readRenewed(ByteReader in) {
    int count = FieldCodec.count(in, RENEWALS_MAX);
    List<RenewalResult> results = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      int tag = in.u8();
      results.add(
          switch (tag) {
            case 0 -> new Alive(FieldCodec.leaseId(in), in.varint(), in.varint());
            case 1 -> new Refused(FailureCodec.read(in.u8(), in));
            case 2 -> readPolled(in);
            case 3 -> readHeld(in);
            case 4 -> readReported(in, 0);
            case 5 -> readReported(in, IdResultCodec.readMaxTimestamp(in));
            default -> throw new Malformed("unknown renewal result " + tag);
          });
    }
    return new Renewed(results);
  }

  private static Alive readReported(ByteReader in, long maxTimestampMillis) {
    return new Alive(
        FieldCodec.leaseId(in),
        in.varint(),
        in.varint(),
        new GrantReport(in.varint(), LostGrants.read(in)),
        maxTimestampMillis);
  }

  private static Held readHeld(ByteReader in) {
    if (readPolled(in).state() instanceof LockGranted grant) {
      return new Held(grant);
    }
    throw new Malformed("the result of renewing a grant is not a grant");
  }

  private static Polled readPolled(ByteReader in) {
    int tag = in.u8();
    return switch (tag) {
      case 6 -> new Polled(readPlainGranted(in));
      case 7 -> new Polled(readQueued(LockName.lock(in.bytes()), in));
      case PERMITS -> new Polled(readPermits(in));
      case 24 -> new Polled(readGranted(in));
      case 25 -> new Polled(readQueued(FieldCodec.electionOrSemaphoreName(in), in));
      case 30, 31 -> new Polled(readSeveralLocks(tag, in));
      default -> throw new Malformed("result " + tag + " is not the state of a ticket");
    };
  }

  /** Reads the names of several locks, and then the fields of the first one. */
  private static Success readSeveralLocks(int tag, ByteReader in) {
    LockName first = LockName.lock(in.bytes());
    List<LockName> also = FieldCodec.namesAfter(in, first);
    if (also.isEmpty()) {
      throw new Malformed("a result for several locks names only one");
    }
    if (tag == 31) {
      return readQueued(first, in).with(also);
    }
    long token = in.varint();
    LeaseId lease = FieldCodec.leaseId(in);
    TicketId ticket = FieldCodec.ticketId(in);
    long ttl = in.varint();
    return new LockGranted(first, LockMode.EXCLUSIVE, token, lease, ticket, ttl, in.varint())
        .with(also);
  }

  private static void writeGranted(ByteWriter out, LockGranted granted) {
    if (granted.permits().count() > 0) {
      FieldCodec.write(out.u8(PERMITS), granted.permits());
      writeGranted(out, granted.of(Permits.NONE));
      return;
    }
    if (!granted.otherNames().isEmpty()) {
      FieldCodec.writeNames(out.u8(30).bytes(granted.name().text()), granted.otherNames());
    } else if (granted.mode() == LockMode.EXCLUSIVE) {
      writeName(out, 6, 24, granted.name());
    } else {
      FieldCodec.write(out.u8(24), granted.name());
    }
    out.varint(granted.token());
    FieldCodec.write(out, granted.lease());
    FieldCodec.write(out, granted.ticket());
    out.varint(granted.ttlMillis()).varint(granted.expiresInMillis());
    if (granted.mode() != LockMode.EXCLUSIVE || granted.name().kind() != LockKind.LOCK) {
      out.u8(granted.mode().code());
    }
  }

  /** Reads a number of permits, and then the grant of the semaphore without them. */
  private static LockGranted readPermits(ByteReader in) {
    Permits permits = FieldCodec.permits(in);
    LockGranted granted = in.u8() == 24 ? readGranted(in) : null;
    if (granted == null || granted.name().kind() != LockKind.SEMAPHORE) {
      throw new Malformed("permits without a grant of a semaphore");
    }
    return granted.of(permits);
  }

  private static LockGranted readPlainGranted(ByteReader in) {
    return new LockGranted(
        LockName.lock(in.bytes()),
        LockMode.EXCLUSIVE,
        in.varint(),
        FieldCodec.leaseId(in),
        FieldCodec.ticketId(in),
        in.varint(),
        in.varint());
  }

  private static LockGranted readGranted(ByteReader in) {
    LockName name = FieldCodec.lockName(in);
    long token = in.varint();
    LeaseId lease = FieldCodec.leaseId(in);
    TicketId ticket = FieldCodec.ticketId(in);
    long ttl = in.varint();
    long expiresIn = in.varint();
    LockMode mode = FieldCodec.lockMode(in);
    if (name.kind() == LockKind.LOCK && mode == LockMode.EXCLUSIVE) {
      throw new Malformed("an exclusive lock has the tag of other grants");
    }
    return new LockGranted(name, mode, token, lease, ticket, ttl, expiresIn);
  }

  /**
   * Writes a tag and a name. A plain lock gets {@code tagOfLock}, and its name is written without
   * the kind. An election or a semaphore gets {@code tag}.
   */
  private static ByteWriter writeName(ByteWriter out, int tagOfLock, int tag, LockName name) {
    if (name.kind() == LockKind.LOCK) {
      return out.u8(tagOfLock).bytes(name.text());
    }
    FieldCodec.write(out.u8(tag), name);
    return out;
  }

  private static void writeQueued(ByteWriter out, LockQueued queued) {
    if (queued.otherNames().isEmpty()) {
      writeName(out, 7, 25, queued.name());
    } else {
      FieldCodec.writeNames(out.u8(31).bytes(queued.name().text()), queued.otherNames());
    }
    FieldCodec.write(out, queued.ticket());
    Fields.write(out, queued.lease());
    out.varint(queued.position()).varint(queued.remainingWaitMillis());
  }

  private static LockQueued readQueued(LockName name, ByteReader in) {
    return new LockQueued(
        name, FieldCodec.ticketId(in), Fields.lease(in), in.varint(), in.varint());
  }

  static void writeMeta(ByteWriter out, KeyMeta meta) {
    out.varint(meta.createRevision()).varint(meta.modRevision()).varint(meta.version());
    Fields.write(out, meta.lease());
  }

  static KeyMeta readMeta(ByteReader in) {
    return new KeyMeta(in.varint(), in.varint(), in.varint(), Fields.lease(in));
  }
}

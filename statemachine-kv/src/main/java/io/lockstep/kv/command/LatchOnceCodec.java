package io.lockstep.kv.command;

import io.lockstep.kv.command.Command.ArriveLatch;
import io.lockstep.kv.command.Command.ClaimOnce;
import io.lockstep.kv.command.Command.FinishOnce;
import io.lockstep.kv.command.Command.OfLatchesAndPeriods;
import io.lockstep.kv.command.Command.RemoveLatch;
import io.lockstep.kv.command.Command.RemoveOnce;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;

/**
 * Encodes the commands for latches and for once-per-period work. Their tags in {@link CommandCodec}
 * start at 80.
 */
final class LatchOnceCodec {
  static final int FIRST_TAG = 80;
  static final int FORGET_JOB = 87;
  static final int PAUSE_JOB = 88;
  static final int FAIL_START = 91;
  private static final int CLAIM_BY_CLOCK = 82;

  private LatchOnceCodec() {}

  static void write(ByteWriter out, OfLatchesAndPeriods command) {
    switch (command) {
      case ArriveLatch(Bytes name, int parties, Bytes id) ->
          out.u8(80).bytes(name).varint(parties).bytes(id);
      case RemoveLatch(Bytes name) -> out.u8(81).bytes(name);
      case ClaimOnce claim -> writeClaim(out, claim);
      case FinishOnce(Bytes name, long token) -> out.u8(83).bytes(name).varint(token);
      case RemoveOnce(Bytes name) -> out.u8(84).bytes(name);
      case Command.ReopenPeriod(Bytes name, Bytes period) -> out.u8(89).bytes(name).bytes(period);
    }
  }

  static void write(ByteWriter out, Command.OfJobs command) {
    switch (command) {
      case Command.ForgetJob(JobName job) ->
          out.u8(FORGET_JOB).bytes(job.text()).bool(job.isLock());
      case Command.FailStart(JobName job, Bytes period) ->
          out.u8(FAIL_START).bytes(job.text()).bool(job.isLock()).bytes(period);
      case Command.PauseJob(JobName job, long until) ->
          out.u8(PAUSE_JOB).bytes(job.text()).bool(job.isLock()).varint(until);
    }
  }

  static OfLatchesAndPeriods read(int tag, ByteReader in) {
    return switch (tag) {
      case 80 -> readArrive(in);
      case 81 -> new RemoveLatch(in.bytes());
      case 83 -> new FinishOnce(in.bytes(), FieldCodec.number(in, IdCommandCodec.TOKEN_MAX));
      case 84 -> new RemoveOnce(in.bytes());
      case 85 -> readClaim(in, 0, 0);
      case 86 -> readClaim(in, readDuration(in), 0);
      case CLAIM_BY_CLOCK -> readClaim(in, FieldCodec.millis(in), readDuration(in));
      case 89 ->
          new Command.ReopenPeriod(in.bytes(), FieldCodec.bytes(in, Limits.PERIOD_BYTES_MAX));
      default -> throw new Malformed("unknown command " + tag);
    };
  }

  static Command.FailStart readFailStart(ByteReader in) {
    return new Command.FailStart(
        new JobName(Fields.name(in), in.bool()), FieldCodec.bytes(in, Limits.PERIOD_BYTES_MAX));
  }

  static Command.PauseJob readPause(ByteReader in) {
    return new Command.PauseJob(
        new JobName(in.bytes(), in.bool()), FieldCodec.number(in, Command.PauseJob.NO_END));
  }

  private static void writeClaim(ByteWriter out, ClaimOnce claim) {
    if (claim.lengthMillis() > 0) {
      out.u8(CLAIM_BY_CLOCK).varint(claim.maxHoldMillis()).varint(claim.lengthMillis());
    } else if (claim.maxHoldMillis() == 0) {
      out.u8(85);
    } else {
      out.u8(86).varint(claim.maxHoldMillis());
    }
    out.bytes(claim.name()).bytes(claim.period()).varint(claim.ttlMillis()).i64(claim.nonce());
  }

  private static long readDuration(ByteReader in) {
    long millis = FieldCodec.millis(in);
    if (millis == 0) {
      throw new Malformed("the longest hold or the length of the period of a claim is 0");
    }
    return millis;
  }

  private static ClaimOnce readClaim(ByteReader in, long maxHoldMillis, long lengthMillis) {
    return new ClaimOnce(
        in.bytes(),
        FieldCodec.bytes(in, Limits.PERIOD_BYTES_MAX),
        FieldCodec.millis(in),
        in.i64(),
        maxHoldMillis,
        lengthMillis);
  }

  private static ArriveLatch readArrive(ByteReader in) {
    Bytes name = in.bytes();
    int parties = (int) FieldCodec.number(in, Limits.LATCH_PARTIES_MAX);
    if (parties == 0) {
      throw new Malformed("a latch waits for 0 parties");
    }
    return new ArriveLatch(name, parties, FieldCodec.bytes(in, Limits.LATCH_ID_BYTES_MAX));
  }
}

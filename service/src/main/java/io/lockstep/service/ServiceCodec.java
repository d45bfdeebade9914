package io.lockstep.service;

import io.lockstep.kv.command.FieldCodec;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestPriority;
import io.lockstep.kv.command.ResultCodec;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.node.Timing;

/**
 * The binary encoding of {@link ServiceMessage}s. The first byte is the version, the second the
 * kind. For any input, decoding either returns a message or throws {@link Malformed}.
 */
final class ServiceCodec {
  /**
   * The maximum size of a message: more than the largest request of the HTTP API with its
   * conditions.
   */
  static final int BYTES_MAX = 4 << 20;

  private static final int VERSION = 2;
  private static final int FORWARD = 1;
  private static final int ANSWERED = 2;
  private static final int REFUSED = 3;
  private static final int OUTCOME_UNKNOWN = 4;
  private static final int REQUEST_CHANGE = 5;
  private static final int CHANGE_ANSWERED = 6;
  private static final int REQUEST_TRANSFER = 7;
  private static final int REQUEST_CONFIRMATION = 8;
  private static final int REPORT = 9;
  private static final int CLOCK_QUERY = 10;
  private static final int CLOCK_ANSWER = 11;
  private static final int QUIET = 12;
  private static final int HEAD_BYTES = 40;
  private static final int TIMING_BYTES = 24;
  private static final int CHANGE_BYTES = 256;

  private ServiceCodec() {}

  static Bytes encode(ServiceMessage message) {
    return switch (message) {
      case ServiceMessage.Forward forward ->
          begin(FORWARD, message, forward.payload().length())
              .u8(forward.priority().code())
              .bytes(forward.payload())
              .toBytes();
      case ServiceMessage.Answered answered -> {
        Bytes applied = ResultCodec.encode(answered.applied());
        ByteWriter out = begin(ANSWERED, message, applied.length() + TIMING_BYTES);
        yield write(out.bytes(applied), answered.timing()).toBytes();
      }
      case ServiceMessage.Refused refused ->
          begin(REFUSED, message, 0).u8(code(refused.refusal())).toBytes();
      case ServiceMessage.OutcomeUnknown unknown -> begin(OUTCOME_UNKNOWN, message, 0).toBytes();
      case ServiceMessage.RequestChange request -> {
        ByteWriter out = begin(REQUEST_CHANGE, message, CHANGE_BYTES);
        ChangeCodec.write(request.change(), out);
        yield out.toBytes();
      }
      case ServiceMessage.ChangeAnswered answered -> {
        ByteWriter out = begin(CHANGE_ANSWERED, message, CHANGE_BYTES);
        ChangeCodec.write(answered.outcome(), out);
        yield out.toBytes();
      }
      case ServiceMessage.RequestConfirmation request -> {
        ByteWriter out = begin(REQUEST_CONFIRMATION, message, 0);
        FieldCodec.write(out, request.lease());
        FieldCodec.write(out, request.ticket());
        yield out.toBytes();
      }
      case ServiceMessage.RequestTransfer request -> {
        ByteWriter out = begin(REQUEST_TRANSFER, message, 0);
        ChangeCodec.writeOptional(request.to(), out);
        yield out.toBytes();
      }
      case ServiceMessage.Report report -> {
        Bytes encoded = report.report().encode();
        yield begin(REPORT, message, encoded.length()).bytes(encoded).toBytes();
      }
      case ServiceMessage.Quiet quiet -> begin(QUIET, message, 0).bool(quiet.isQuiet()).toBytes();
      case ServiceMessage.ClockQuery query -> begin(CLOCK_QUERY, message, 0).toBytes();
      case ServiceMessage.ClockAnswer answer ->
          begin(CLOCK_ANSWER, message, 0)
              .varint(answer.ownMillis())
              .varint(answer.agreedMillis())
              .toBytes();
    };
  }

  static ServiceMessage decode(Bytes bytes) {
    if (bytes.length() > BYTES_MAX) {
      throw new Malformed(
          "the service message has " + bytes.length() + " bytes, but the limit is " + BYTES_MAX);
    }
    ByteReader in = new ByteReader(bytes);
    int version = in.u8();
    if (version != VERSION) {
      throw new Malformed("the service message has the unknown version " + version);
    }
    int kind = in.u8();
    long startNumber = in.i64();
    long id = in.i64();
    ServiceMessage message =
        switch (kind) {
          case FORWARD ->
              new ServiceMessage.Forward(startNumber, id, priority(in.u8()), in.bytes());
          case ANSWERED ->
              new ServiceMessage.Answered(
                  startNumber, id, ResultCodec.decode(in.bytes()), timing(in));
          case REFUSED -> new ServiceMessage.Refused(startNumber, id, refusal(in.u8()));
          case OUTCOME_UNKNOWN -> new ServiceMessage.OutcomeUnknown(startNumber, id);
          case REQUEST_CHANGE ->
              new ServiceMessage.RequestChange(startNumber, id, ChangeCodec.change(in));
          case CHANGE_ANSWERED ->
              new ServiceMessage.ChangeAnswered(startNumber, id, ChangeCodec.outcome(in));
          case REQUEST_CONFIRMATION ->
              new ServiceMessage.RequestConfirmation(
                  startNumber, id, FieldCodec.leaseId(in), FieldCodec.ticketId(in));
          case REQUEST_TRANSFER ->
              new ServiceMessage.RequestTransfer(startNumber, id, ChangeCodec.optional(in));
          case REPORT ->
              new ServiceMessage.Report(startNumber, id, MemberReport.decode(in.bytes()));
          case QUIET -> new ServiceMessage.Quiet(startNumber, id, in.bool());
          case CLOCK_QUERY -> new ServiceMessage.ClockQuery(startNumber, id);
          case CLOCK_ANSWER ->
              new ServiceMessage.ClockAnswer(startNumber, id, wallMillis(in), wallMillis(in));
          default -> throw new Malformed("the service message has the unknown kind " + kind);
        };
    in.end();
    return message;
  }

  private static long wallMillis(ByteReader in) {
    return FieldCodec.number(in, Request.WALL_MILLIS_MAX);
  }

  private static ByteWriter begin(int kind, ServiceMessage message, int bodyBytes) {
    return new ByteWriter(HEAD_BYTES + bodyBytes)
        .u8(VERSION)
        .u8(kind)
        .i64(message.startNumber())
        .i64(message.id());
  }

  private static ByteWriter write(ByteWriter out, Timing timing) {
    return out.varint(timing.queueNanos())
        .varint(timing.forceNanos() - Timing.NOT_FORCED)
        .varint(timing.replicateNanos())
        .varint(timing.applyNanos());
  }

  private static Timing timing(ByteReader in) {
    return new Timing(in.varint(), in.varint() + Timing.NOT_FORCED, in.varint(), in.varint());
  }

  private static RequestPriority priority(int code) {
    try {
      return RequestPriority.ofCode(code);
    } catch (IllegalArgumentException e) {
      throw new Malformed("unknown request priority " + code);
    }
  }

  private static int code(RequestRefusal refusal) {
    return switch (refusal) {
      case NO_LEADER -> 0;
      case OVERLOADED -> 1;
      case NO_SPACE -> 2;
      case SHUTTING_DOWN -> 3;
      case NOT_CONFIRMED -> 4;
      case NOT_REACHED -> 5;
      case DIVERGED -> 6;
      case TOO_LARGE -> 7;
      case BEHIND -> 8;
      case AUDIT_LOG_FULL -> 9;
    };
  }

  private static RequestRefusal refusal(int code) {
    return switch (code) {
      case 0 -> RequestRefusal.NO_LEADER;
      case 1 -> RequestRefusal.OVERLOADED;
      case 2 -> RequestRefusal.NO_SPACE;
      case 3 -> RequestRefusal.SHUTTING_DOWN;
      case 4 -> RequestRefusal.NOT_CONFIRMED;
      case 5 -> RequestRefusal.NOT_REACHED;
      case 6 -> RequestRefusal.DIVERGED;
      case 7 -> RequestRefusal.TOO_LARGE;
      case 8 -> RequestRefusal.BEHIND;
      case 9 -> RequestRefusal.AUDIT_LOG_FULL;
      default -> throw new Malformed("unknown refusal code " + code);
    };
  }
}

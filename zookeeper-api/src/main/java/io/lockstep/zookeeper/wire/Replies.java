package io.lockstep.zookeeper.wire;

import io.lockstep.kv.command.Stat;
import io.lockstep.kv.command.WriteOutcome;
import io.lockstep.raft.bytes.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The frames for a client that need no state. */
public final class Replies {
  public static final int PASSWORD_BYTES = 16;

  /** The zxid of an event whose change is not known. */
  public static final long NO_ZXID = -1;

  private static final int EVENT_XID = -1;
  private static final int PING_XID = -2;
  private static final int SYNC_CONNECTED = 3;
  private static final int HEADER_BYTES = 16;

  private Replies() {}

  /** Accepts a handshake. */
  public static Bytes connected(Hello hello, int timeoutMillis, long session, Bytes password) {
    int length = 20 + password.length() + (hello.hasReadOnlyFlag() ? 1 : 0);
    ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + length).putInt(length);
    frame.putInt(0).putInt(timeoutMillis).putLong(session);
    return Bytes.wrap(frame.putInt(password.length()).put(password.asBuffer()).array());
  }

  /** Tells a client that its session has ended. */
  public static Bytes expired(Hello hello) {
    return connected(hello, 0, 0, Bytes.wrap(new byte[PASSWORD_BYTES]));
  }

  /** A reply without a body. */
  public static List<Bytes> status(int xid, long zxid, int error) {
    return List.of(header(xid, zxid, error, 0));
  }

  /** An error with the body of a step of SASL. */
  public static List<Bytes> withoutToken(int xid, int error) {
    Bytes none = Bytes.wrap(ByteBuffer.allocate(Integer.BYTES).putInt(-1).array());
    return List.of(header(xid, 0, error, none.length()), none);
  }

  public static List<Bytes> ping(long zxid) {
    return status(PING_XID, zxid, ErrorCodes.OK);
  }

  public static Bytes event(EventType type, String path, long zxid) {
    byte[] text = path.getBytes(StandardCharsets.UTF_8);
    int length = 3 * Integer.BYTES + text.length;
    ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + HEADER_BYTES + length);
    frame.put(header(EVENT_XID, zxid, ErrorCodes.OK, length).asBuffer());
    frame.putInt(type.code).putInt(SYNC_CONNECTED).putInt(text.length).put(text);
    return Bytes.wrap(frame.array());
  }

  /** The reply to a write. */
  public static List<Bytes> written(
      Packet packet, ClientRequest.Write write, WriteOutcome outcome) {
    FrameWriter out = new FrameWriter();
    boolean isMulti = packet.operation() == OpCode.MULTI;
    switch (outcome) {
      case WriteOutcome.Refused refused when !isMulti -> {
        return status(packet.xid(), refused.revision(), refused.error().code());
      }
      case WriteOutcome.Refused refused -> {
        for (int i = 0; i < write.operations().size(); i++) {
          int other = i < refused.step() ? ErrorCodes.OK : ErrorCodes.RUNTIME_INCONSISTENCY;
          out.failedStep(i == refused.step() ? refused.error().code() : other);
        }
      }
      case WriteOutcome.Applied applied -> {
        for (int i = 0; i < applied.steps().size(); i++) {
          writeStep(out, write.operations().get(i), applied.steps().get(i), isMulti);
        }
      }
    }
    return (isMulti ? out.endOfSteps() : out).reply(packet.xid(), outcome.revision());
  }

  private static void writeStep(
      FrameWriter out, OpCode operation, WriteOutcome.StepResult result, boolean isMulti) {
    boolean creates = !result.path().isEmpty();
    if (isMulti) {
      out.step(creates && operation != OpCode.CREATE ? OpCode.CREATE2 : operation);
    }
    if (creates) {
      out.text(result.path());
    }
    Stat stat = result.stat();
    if (stat != null && operation != OpCode.CREATE) {
      out.stat(stat);
    }
  }

  /** The length and the header of a frame. */
  static Bytes header(int xid, long zxid, int error, int bodyBytes) {
    ByteBuffer header = ByteBuffer.allocate(Integer.BYTES + HEADER_BYTES);
    header.putInt(HEADER_BYTES + bodyBytes).putInt(xid).putLong(zxid).putInt(error);
    return Bytes.wrap(header.array());
  }
}

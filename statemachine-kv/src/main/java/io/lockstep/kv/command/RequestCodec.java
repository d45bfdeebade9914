package io.lockstep.kv.command;

import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The binary encoding of requests, which are the payloads of log entries. The first byte is the
 * format version. Each request uses the oldest version that can encode its command. During an
 * upgrade, an older node can therefore apply every command that it knows, and stops at the first
 * one that it does not know.
 */
public final class RequestCodec {
  /** The latest format. */
  private static final int FORMAT_MAX = Level.formatMax(Level.NEWEST);

  /**
   * The first byte of a request with a wall-clock time. The time comes next. The rest is an
   * ordinary request, which begins with its own format byte.
   */
  private static final int TIMED = 10;

  /** The first format that can have a {@link RunInfo}. */
  private static final int WITH_RUN = Level.formatMax(Level.SEVENTH);

  /** The first format that can have a {@link DueTime}. */
  private static final int WITH_DUE = Level.formatMax(Level.EIGHTH);

  /** The first format that can withdraw a schedule. */
  private static final int WITH_WITHDRAWAL = Level.formatMax(Level.NINTH);

  private static final int KEY_TEXT_BYTES_MAX = 128;
  private static final int FINGERPRINT_BYTES_MAX = 64;

  private RequestCodec() {}

  /**
   * The payload was written by a later version of Lockstep. This node must stop: if it skipped the
   * entry, its state would differ from that of nodes which can apply it.
   */
  public static final class UnknownVersion extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UnknownVersion(int format) {
      super(
          "an entry has format "
              + format
              + ", but this program supports only formats up to "
              + FORMAT_MAX
              + ": start a later version of Lockstep");
    }
  }

  public static Bytes encode(Request request) {
    ByteWriter out = new ByteWriter(256);
    if (request.wallMillis() > 0) {
      out.u8(TIMED).varint(request.wallMillis());
    }
    int format = formatOf(request);
    out.u8(format).text(request.principal());
    RequestKey key = request.key();
    out.bool(key != null);
    if (key != null) {
      out.text(key.scope()).bytes(key.text()).bytes(key.fingerprint());
    }
    if (format >= WITH_RUN) {
      out.bool(!request.run().isNone());
    }
    if (!request.run().isNone()) {
      request.run().write(out, format >= WITH_DUE, format >= WITH_WITHDRAWAL);
    }
    CommandCodec.write(out, request.command());
    return out.toBytes();
  }

  /** Whether an encoded request without a wall clock can have a {@link DueTime}. */
  public static boolean mayHaveDueTime(Bytes payload) {
    return !payload.isEmpty() && payload.at(0) >= WITH_DUE;
  }

  /** Adds the leader's wall clock to an encoded request that has none, without decoding it. */
  public static Bytes withWallMillis(Bytes payload, long wallMillis) {
    ByteWriter head = new ByteWriter(0).u8(TIMED).varint(wallMillis);
    byte[] timed = Arrays.copyOf(head.array(), head.size() + payload.length());
    payload.copyTo(timed, head.size());
    return Bytes.wrap(timed);
  }

  /** The leader's wall clock in an encoded request; 0 if it contains no valid one. */
  public static long wallMillisOf(Bytes payload) {
    try {
      ByteReader in = new ByteReader(payload);
      return in.u8() == TIMED ? FieldCodec.number(in, Request.WALL_MILLIS_MAX) : 0;
    } catch (Malformed e) {
      return 0;
    }
  }

  /** Whether this version of Lockstep supports the format of {@code payload}. */
  public static boolean knows(Bytes payload) {
    return !payload.isEmpty() && payload.at(0) >= 1 && payload.at(0) <= FORMAT_MAX;
  }

  /**
   * Whether a cluster at {@code level} may have {@code payload} in its log. This is true if all
   * programs that support the level can read its format, and for the command that raises the level.
   */
  public static boolean isAllowedAt(int level, Bytes payload) {
    try {
      ByteReader in = new ByteReader(payload);
      int format = in.u8();
      if (format == TIMED) {
        in.varint();
        format = in.u8();
      }
      return format <= Level.formatMax(level)
          || format == CommandTraits.of(new Command.RaiseLevel(level)).format()
              && decode(payload).command() instanceof Command.RaiseLevel;
    } catch (Malformed e) {
      return false;
    }
  }

  /**
   * Returns the request in {@code payload}.
   *
   * @throws Malformed if it does not contain a valid request
   * @throws UnknownVersion if a later version of Lockstep wrote it
   */
  public static Request decode(Bytes payload) {
    ByteReader in = new ByteReader(payload);
    int format = in.u8();
    long wallMillis = 0;
    if (format == TIMED) {
      wallMillis = FieldCodec.number(in, Request.WALL_MILLIS_MAX);
      format = in.u8();
      if (wallMillis == 0 || format == TIMED) {
        throw new Malformed("a request has the wall clock 0, or two wall clocks");
      }
    }
    if (format > FORMAT_MAX) {
      throw new UnknownVersion(format);
    }
    if (format < 1) {
      throw new Malformed("unknown request format " + format);
    }
    String principal = FieldCodec.text(in);
    RequestKey key = in.bool() ? readKey(in) : null;
    RunInfo run =
        format >= WITH_RUN && in.bool()
            ? RunInfo.read(in, format >= WITH_DUE, format >= WITH_WITHDRAWAL)
            : RunInfo.NONE;
    Request request = new Request(principal, key, CommandCodec.read(in), wallMillis, run);
    in.end();
    if (formatOf(request) != format) {
      throw new Malformed("format " + format + " is not the first one that has the command");
    }
    return request;
  }

  private static @Nullable RequestKey readKey(ByteReader in) {
    String scope = FieldCodec.text(in);
    Bytes text = FieldCodec.bytes(in, KEY_TEXT_BYTES_MAX);
    if (text.isEmpty()) {
      throw new Malformed("an idempotency key is empty");
    }
    return new RequestKey(scope, text, FieldCodec.bytes(in, FINGERPRINT_BYTES_MAX));
  }

  private static int formatOf(Request request) {
    return Math.max(
        CommandTraits.of(request.command(), request.run()).format(),
        request.run().isNone() ? 0 : WITH_RUN);
  }
}

package io.lockstep.raft.peer;

import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.vertx.core.buffer.Buffer;
import org.jspecify.annotations.Nullable;

/**
 * Splits the bytes that arrive on one connection into frames. The buffer grows only as bytes
 * arrive, never because a frame announces a large length. Owned by the connection's event loop.
 */
final class FrameReader {
  /** The size of a frame header, which holds the length and the checksum. */
  static final int HEADER_BYTES = 8;

  private static final int CAPACITY_MIN = 4 << 10;

  /** If the buffer is larger than this, it is replaced by a small one once it is empty. */
  private static final int CAPACITY_KEPT = 1 << 20;

  private final FrameChecksum checksum = new FrameChecksum();
  private byte[] array = new byte[CAPACITY_MIN];
  private int from;
  private int to;
  private int lengthMax;
  private long session;
  private long number;

  /**
   * One frame.
   *
   * @param payload valid until the next {@link #feed}
   */
  record Frame(FrameKind kind, ByteReader payload) {}

  /** A frame that breaks the protocol. Nothing after it on the connection can be read. */
  static final class BadFrame extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient Rejection rejection;

    BadFrame(RejectionReason reason, String message) {
      super(message, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
      this.rejection = new Rejection(reason, message);
    }

    RejectionReason reason() {
      return rejection.reason();
    }

    Rejection rejection() {
      return rejection;
    }
  }

  FrameReader(int lengthMax) {
    this.lengthMax = lengthMax;
  }

  /** Sets the session and the longest allowed frame, from the next frame on. */
  void enter(long session, int lengthMax) {
    this.session = session;
    this.lengthMax = lengthMax;
  }

  /** Adds bytes that arrived. The caller must have read all complete frames before. */
  void feed(Buffer chunk) {
    int length = chunk.length();
    if (from == to) {
      from = 0;
      to = 0;
      if (array.length > CAPACITY_KEPT) {
        array = new byte[CAPACITY_MIN];
      }
    }
    if (array.length - to < length) {
      makeRoom(length);
    }
    chunk.getBytes(0, length, array, to);
    to += length;
  }

  /** The next complete frame; null until more bytes arrive. */
  @Nullable Frame next() throws BadFrame {
    int available = to - from;
    if (available < 4) {
      return null;
    }
    int length = new ByteReader(array, from, to).i32();
    if (number == 0 && isTlsRecord(length)) {
      throw new BadFrame(
          RejectionReason.PLAIN_TEXT,
          "the other side uses TLS, and this node does not. Start this node with --tls DIR");
    }
    if (length < 1 || length > lengthMax) {
      throw new BadFrame(
          RejectionReason.OVERSIZED,
          "a frame of " + Integer.toUnsignedString(length) + " bytes; the maximum is " + lengthMax);
    }
    if (available < HEADER_BYTES + length) {
      return null;
    }
    if (new ByteReader(array, from + 4, to).i32()
        != checksum.of(session, number, array, from, length)) {
      throw new BadFrame(RejectionReason.BAD_CHECKSUM, "frame " + number + " has a wrong checksum");
    }
    int start = from + HEADER_BYTES;
    from = start + length;
    number++;
    try {
      return new Frame(
          FrameKind.ofCode(array[start] & 0xff), new ByteReader(array, start + 1, from));
    } catch (Malformed e) {
      throw malformed(e);
    }
  }

  /** Whether these four bytes begin a TLS alert or handshake record. */
  private static boolean isTlsRecord(int firstBytes) {
    int typeAndVersion = firstBytes >>> 8;
    return typeAndVersion >= 0x15_0300 && typeAndVersion <= 0x15_0304
        || typeAndVersion >= 0x16_0300 && typeAndVersion <= 0x16_0304;
  }

  /** Whether part of a frame has arrived. */
  boolean inFrame() {
    return from != to;
  }

  static BadFrame malformed(Malformed cause) {
    return new BadFrame(RejectionReason.MALFORMED, String.valueOf(cause.getMessage()));
  }

  private void makeRoom(int length) {
    int unread = to - from;
    int needed = Math.addExact(unread, length);
    byte[] target = needed <= array.length ? array : new byte[Math.max(needed, array.length * 2)];
    System.arraycopy(array, from, target, 0, unread);
    array = target;
    from = 0;
    to = unread;
  }
}

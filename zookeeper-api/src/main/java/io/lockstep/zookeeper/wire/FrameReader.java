package io.lockstep.zookeeper.wire;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** Splits the bytes of a connection into frames. Owned by one thread. */
public final class FrameReader {
  /** ZooKeeper's default limit for a request. */
  public static final int FRAME_BYTES_MAX = 0xfffff;

  /** The limit for the first frame, which comes before any check of the client. */
  public static final int HELLO_BYTES_MAX = 1 << 10;

  /** The first two bytes of a TLS handshake. */
  private static final int TLS_RECORD = 0x1603;

  private final Queue<ByteBuffer> chunks = new ArrayDeque<>();
  private final ByteBuffer header = ByteBuffer.allocate(Integer.BYTES);
  private @Nullable ByteBuffer body;

  /** Adds received bytes. The caller must not change the array afterwards. */
  public void add(byte[] chunk) {
    chunks.add(ByteBuffer.wrap(chunk));
  }

  /** Whether received bytes wait that no call has consumed. */
  public boolean hasBacklog() {
    return !chunks.isEmpty();
  }

  /** Drops the received bytes. */
  public void clear() {
    chunks.clear();
    body = null;
  }

  /** Whether the first four bytes of the next frame have arrived. */
  public boolean hasHeader() {
    return fill(header);
  }

  /** These four bytes as a text, for a client that sends a four-letter word. */
  public String word() {
    return new String(header.array(), StandardCharsets.ISO_8859_1);
  }

  /** The length of the next frame, which must {@linkplain #hasHeader have its header}. */
  public int length(int max) throws BadFrame {
    int length = header.getInt(0);
    if (length >>> Short.SIZE == TLS_RECORD) {
      throw new BadFrame(
          "TLS, but this port does not use it: turn it off, or use --zookeeper with --tls");
    }
    if (length < 0 || length > max) {
      throw new BadFrame(
          "a frame of "
              + length
              + " bytes, but the limit is "
              + max
              + (max == HELLO_BYTES_MAX ? "" : ". The option --zookeeper-request-max raises it"));
    }
    return length;
  }

  /** The next frame, whose {@link #length} must be valid; null while a part is missing. */
  public byte @Nullable [] take() {
    ByteBuffer frame = body == null ? ByteBuffer.allocate(header.getInt(0)) : body;
    if (!fill(frame)) {
      body = frame;
      return null;
    }
    body = null;
    header.clear();
    return frame.array();
  }

  private boolean fill(ByteBuffer target) {
    while (target.hasRemaining() && !chunks.isEmpty()) {
      ByteBuffer chunk = chunks.element();
      int count = Math.min(target.remaining(), chunk.remaining());
      target.put(chunk.slice(chunk.position(), count));
      if (!chunk.position(chunk.position() + count).hasRemaining()) {
        chunks.remove();
      }
    }
    return !target.hasRemaining();
  }
}

package io.lockstep.zookeeper.session;

import io.lockstep.zookeeper.wire.FrameReader;
import io.lockstep.zookeeper.wire.OpCode;
import io.lockstep.zookeeper.wire.Packet;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** The requests of a connection that have no reply yet, and their memory. Owned by the loop. */
final class RequestQueue implements Iterable<RequestQueue.Waiting> {
  /** The node stops reading a connection with this many requests, or with this much memory. */
  static final int REQUESTS_MAX = 2_000;

  private static final long BYTES_MAX = 4 << 20;
  private static final int REQUEST_BYTES = 192;
  private static final int ITEM_BYTES = 96;

  /** The most memory that one byte of a frame takes after it is parsed. */
  private static final int EXPANSION_MAX = 2 + ITEM_BYTES / Integer.BYTES / 2;

  /**
   * A request in the queue.
   *
   * @param number counts the requests of the connection
   */
  record Waiting(Packet packet, long number, int frameBytes, long arrivedNanos) {
    private long weight() {
      return REQUEST_BYTES
          + Math.min(
              2L * frameBytes + (long) ITEM_BYTES * packet.items(), parsedBytesMax(frameBytes));
    }
  }

  private final SessionParts parts;
  private final Queue<Waiting> requests = new ArrayDeque<>();
  private long arrived;
  private long bytes;

  /** The part of {@link #bytes} for the frame that is being read. */
  private long frameBytes;

  RequestQueue(SessionParts parts) {
    this.parts = parts;
  }

  /** The parser limits the items, so bytes beyond the default size are only data. */
  private static long parsedBytesMax(int length) {
    long usual = Math.min(length, FrameReader.FRAME_BYTES_MAX);
    return EXPANSION_MAX * usual + 3 * (length - usual);
  }

  /** Reserves the memory for the next frame, unless it has it. Returns false if it must wait. */
  boolean reserve(int length) {
    if (frameBytes == 0 && requests.size() < REQUESTS_MAX && bytes < BYTES_MAX) {
      long wanted = REQUEST_BYTES + parsedBytesMax(length);
      frameBytes = resize(bytes + wanted) ? wanted : 0;
    }
    return frameBytes > 0;
  }

  /** Adds the request of the reserved frame. A ping does not wait here. */
  void add(Packet packet, int length, long nowNanos) {
    Waiting waiting = new Waiting(packet, arrived + 1, length, nowNanos);
    boolean waits = packet.operation() != OpCode.PING;
    resize(bytes - frameBytes + (waits ? waiting.weight() : 0));
    frameBytes = 0;
    if (waits) {
      arrived++;
      requests.add(waiting);
      parts.stats().outstanding.increment();
    }
  }

  /** The number of the latest request. */
  long arrived() {
    return arrived;
  }

  @Nullable Waiting first() {
    return requests.peek();
  }

  /** Removes the first request, which has its reply. */
  void answered(long nowNanos) {
    Waiting done = requests.remove();
    resize(bytes - done.weight());
    parts.stats().outstanding.decrement();
    parts.stats().answered(done.packet.operation(), nowNanos - done.arrivedNanos);
  }

  void clear() {
    parts.stats().outstanding.add(-requests.size());
    requests.clear();
    frameBytes = 0;
    resize(0);
  }

  @Override
  public Iterator<Waiting> iterator() {
    return requests.iterator();
  }

  private boolean resize(long wanted) {
    boolean fits = parts.memory().resizeRequests(bytes, wanted);
    bytes = fits ? wanted : bytes;
    return fits;
  }
}

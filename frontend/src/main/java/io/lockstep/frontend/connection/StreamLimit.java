package io.lockstep.frontend.connection;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the open HTTP/2 streams of a port, and the request data that they hold. A stream may need
 * as much memory as a connection of HTTP/1.1, so the limit on connections covers only one stream of
 * each connection. Thread-safe.
 */
public final class StreamLimit {
  /** A stream may always hold this much, so that other clients cannot make it fail. */
  private static final int SMALL_BYTES = 8 << 10;

  private final ConnectionLimit open;
  private final long heldBytesMax;
  private final AtomicLong heldBytes = new AtomicLong();

  StreamLimit(int max, int perAddressMax, long heldBytesMax) {
    this.heldBytesMax = heldBytesMax;
    this.open = new ConnectionLimit(max, perAddressMax);
  }

  /** Counts a new stream. Returns false, without counting it, if a limit is reached. */
  boolean tryOpen(String address) {
    return open.opened(address) == 0;
  }

  void closed(String address) {
    open.closed(address);
  }

  /**
   * Counts the head of a request, or data that arrived for a paused stream. Returns false, without
   * counting it, if there is no room.
   *
   * @param streamBytes the bytes that the stream holds already
   */
  boolean tryHold(int length, int streamBytes) {
    if (heldBytes.addAndGet(length) > heldBytesMax && streamBytes + length > SMALL_BYTES) {
      release(length);
      return false;
    }
    return true;
  }

  void release(int length) {
    heldBytes.addAndGet(-length);
  }
}

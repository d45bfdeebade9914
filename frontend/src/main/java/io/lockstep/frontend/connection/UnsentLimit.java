package io.lockstep.frontend.connection;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the data that all clients of a node leave unread. Above half of the limit, only clients
 * without unread data get new data. This leaves room for the clients that read. Thread-safe.
 */
public final class UnsentLimit {
  /**
   * Response bodies up to this size are sent even at the limit. The limits on connections and
   * streams bound them.
   */
  public static final int SMALL_BODY_BYTES = 16 << 10;

  /** A part of the limit is large if this many such parts exceed it. */
  private static final int LARGE_PARTS = 64;

  private final long bytesMax;
  private final AtomicLong bytes = new AtomicLong();

  public UnsentLimit(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /** The number of unread bytes. */
  public long count() {
    return bytes.get();
  }

  /** Counts unread bytes; a negative length removes them. */
  public void add(int length) {
    bytes.addAndGet(length);
  }

  void remove(int length) {
    bytes.addAndGet(-length);
  }

  /** The number of unread bytes above half of the limit; 0 or less if there is room. */
  public long excess() {
    return bytes.get() - bytesMax / 2;
  }

  /** Whether the limit is reached, and a client with this many unsent bytes has a large part. */
  boolean isExhaustedBy(long clientBytes) {
    return clientBytes > bytesMax / LARGE_PARTS && bytes.get() >= bytesMax;
  }

  /** Whether a client with this many unsent bytes may get no new data now. */
  public boolean refuses(long clientBytes) {
    long all = bytes.get();
    return all >= bytesMax || all > bytesMax / 2 && clientBytes > 0;
  }
}

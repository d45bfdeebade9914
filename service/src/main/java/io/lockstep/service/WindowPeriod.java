package io.lockstep.service;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The time for which the requests in a {@link SendWindow} may occupy the cluster. A window can grow
 * only if this exceeds the time of a commit without a queue. Thread-safe: a race loses one sample.
 */
final class WindowPeriod {
  static final long NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(200);
  private static final long NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  /** On a slower disk, a request with the default timeout fails anyway. */
  private static final long DISK_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);

  /** The shortest commit expires, because the way to a quorum can become longer. */
  private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** While a window is full, each commit includes a queue. So the shortest one expires later. */
  private static final long VALID_UNDER_LOAD_NANOS = TimeUnit.SECONDS.toNanos(60);

  private record Commit(long term, long nanos, long atNanos) {}

  private final CoordinatorParts parts;
  private volatile Commit shortest = new Commit(0, 0, 0);

  private volatile long fullAtNanos;

  /** The bytes in all windows of the node. */
  final AtomicLong bytesInFlight = new AtomicLong();

  WindowPeriod(CoordinatorParts parts) {
    this.parts = parts;
    this.fullAtNanos = parts.clock().nanoTime() - VALID_NANOS;
  }

  /** A request that was sent in {@code term} has its result after {@code nanos}. */
  void committed(long term, long nanos, long nowNanos) {
    Commit known = shortest;
    boolean queued = nowNanos - fullAtNanos < VALID_NANOS;
    long valid = queued ? VALID_UNDER_LOAD_NANOS : VALID_NANOS;
    if (known.term() != term || nanos < known.nanos() || nowNanos - known.atNanos() > valid) {
      shortest = new Commit(term, nanos, nowNanos);
    }
  }

  void windowFull(long nowNanos) {

    fullAtNanos = nowNanos;
  }

  /** The time in which an entry waits for the disk. It then takes no room on a link. */
  private long diskNanos() {
    // An entry waits for the force in progress and for its own, which may have become slower.
    return Math.min(2 * parts.raft().forceNanos(), DISK_NANOS_MAX);
  }

  long nanos() {

    return Math.min(NANOS_MIN + 2 * (shortest.nanos() + diskNanos()), NANOS_MAX);
  }

  /**
   * Whether the windows may exceed their limits. A slow disk allows too few commits to find the
   * rate before the requests time out. So the node assumes that its links carry the least window in
   * the shortest period.
   */
  boolean hasRoomBehindDisk() {
    return bytesInFlight.get() < SendWindow.BYTES_MIN * diskNanos() / NANOS_MIN;
  }
}

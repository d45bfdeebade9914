package io.lockstep.service;

import io.lockstep.kv.command.RequestPriority;
import io.lockstep.raft.node.RaftHandle;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Limits the number and the total size of outstanding requests. Thread-safe. */
final class Admission {
  /**
   * A request up to this size that cannot grow the state is exempt from the byte limit, so that
   * single renewals and releases pass under any load. The limit on the count bounds their memory.
   */
  static final int SMALL_BYTES = 4 << 10;

  /** A lease id has 11 bytes in a request, and many times more as objects with its result. */
  private static final int BULK_RENEWAL_FACTOR = 16;

  private final int outstandingMax;
  private final long bytesMax;
  private final AtomicInteger outstanding = new AtomicInteger();
  private final AtomicLong outstandingBytes = new AtomicLong();
  private volatile boolean leads;
  private volatile boolean commitsNothing;
  private volatile boolean shuttingDown;

  Admission(int outstandingMax, long bytesMax) {
    this.outstandingMax = outstandingMax;
    this.bytesMax = bytesMax;
  }

  /**
   * Admits a request if the limits allow it. Call {@link #leave} once for each admitted request.
   * Small requests, and those that cannot grow the state, may exceed the byte limit by half, so
   * that large writes do not crowd them out.
   */
  boolean enter(RequestPriority priority, int bytes) {
    if (isStalled() && priority.growsState()) {
      return false;
    }
    boolean fits = outstanding.incrementAndGet() <= priority.limit(outstandingMax);
    long total = outstandingBytes.addAndGet(weight(priority, bytes));
    boolean small = bytes <= SMALL_BYTES;
    long limit = small || !priority.growsState() ? bytesMax + bytesMax / 2 : bytesMax;
    fits &= total <= limit || (small && !priority.growsState());
    if (!fits) {
      leave(priority, bytes);
    }
    return fits;
  }

  void leave(RequestPriority priority, int bytes) {
    outstanding.decrementAndGet();
    outstandingBytes.addAndGet(-weight(priority, bytes));
  }

  private static long weight(RequestPriority priority, int bytes) {
    boolean isBulkRenewal = priority == RequestPriority.RENEW && bytes > SMALL_BYTES;
    return isBulkRenewal ? (long) bytes * BULK_RENEWAL_FACTOR : bytes;
  }

  /**
   * Whether requests may wait for a snapshot. Waiting ones take memory, which is short then, and
   * must leave room for deletes.
   */
  boolean hasRoomToWait() {
    return outstanding.get() <= outstandingMax / 4 && outstandingBytes.get() <= bytesMax / 4;
  }

  int outstanding() {
    return outstanding.get();
  }

  /**
   * Sets whether the entries of this node's log remain uncommitted. While they do, a leader's
   * {@link #enter} refuses requests that may grow the state.
   */
  void setProgress(boolean leads, boolean commitsNothing) {
    this.leads = leads;
    this.commitsNothing = commitsNothing;
  }

  boolean isStalled() {
    return leads && commitsNothing;
  }

  boolean commitsNothing() {
    return commitsNothing;
  }

  void shutDown() {
    shuttingDown = true;
  }

  boolean isShuttingDown() {
    return shuttingDown;
  }

  /** Whether the log disk of {@code raft} has room for a request of this priority. */
  static boolean hasRoom(RaftHandle<?> raft, RequestPriority priority) {
    return !priority.growsState()
        || switch (raft.room()) {
          case AMPLE -> true;
          case RESERVE, NONE -> false;
        };
  }
}

package io.lockstep.http.service;

import io.lockstep.raft.node.RaftHandle;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Limits the number and the total size of outstanding requests. Thread-safe. */
final class Admission {
  private final int outstandingMax;
  private final long bytesMax;
  private final AtomicInteger outstanding = new AtomicInteger();
  private final AtomicLong outstandingBytes = new AtomicLong();
  private volatile boolean stalled;
  private volatile boolean shuttingDown;

  Admission(int outstandingMax, long bytesMax) {
    this.outstandingMax = outstandingMax;
    this.bytesMax = bytesMax;
  }

  /**
   * Admits a request if the limits allow it. Call {@link #leave} once for each admitted request.
   * The byte limit applies only to requests that may grow the state, because the others are small.
   */
  boolean enter(RequestPriority priority, int bytes) {
    if (stalled && priority.growsState()) {
      return false;
    }
    boolean fits = outstanding.incrementAndGet() <= priority.limit(outstandingMax);
    fits &= outstandingBytes.addAndGet(bytes) <= bytesMax || !priority.growsState();
    if (!fits) {
      leave(bytes);
    }
    return fits;
  }

  void leave(int bytes) {
    outstanding.decrementAndGet();
    outstandingBytes.addAndGet(-bytes);
  }

  int outstanding() {
    return outstanding.get();
  }

  /**
   * Sets whether this node is a leader that cannot commit. While it is, {@link #enter} refuses
   * requests that may grow the state.
   */
  void setStalled(boolean commitsNothing) {
    stalled = commitsNothing;
  }

  boolean isStalled() {
    return stalled;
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

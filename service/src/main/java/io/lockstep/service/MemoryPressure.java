package io.lockstep.service;

import io.lockstep.kv.command.RequestPriority;
import io.lockstep.raft.NodeId;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Keeps writes out of the log while the leader is short of memory for its snapshot (ADR 52). A
 * write must wait before it enters the log: after that, it would delay the renewals behind it.
 * Thread-safe, except {@link #check}.
 */
final class MemoryPressure {
  /** Small writes go on at this rate, because some clients renew their locks with writes. */
  static final long SMALL_BYTES_PER_SECOND = 128 << 10;

  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  private record Second(long beginNanos, long bytes) {}

  private final CoordinatorParts parts;
  private final MemberReports reports;
  private final AtomicReference<Second> smallWrites;
  private final AtomicLong heldNanos = new AtomicLong();
  private long checkedAtNanos;

  MemoryPressure(CoordinatorParts parts, MemberReports reports) {
    this.parts = parts;
    this.reports = reports;
    this.smallWrites = new AtomicReference<>(new Second(parts.clock().nanoTime(), 0));
    this.checkedAtNanos = parts.clock().nanoTime();
  }

  /** Counts the time under pressure. Called periodically on the service loop. */
  void check(long nowNanos) {
    if (isHigh()) {
      heldNanos.addAndGet(nowNanos - checkedAtNanos);
    }
    checkedAtNanos = nowNanos;
  }

  /** The time for which this node has held back large writes since its start. */
  long heldNanos() {
    return heldNanos.get();
  }

  /** Whether pressure keeps such a request out of the log: it is large, and may grow the state. */
  static boolean isLarge(RequestPriority priority, int bytes) {
    return bytes > Admission.SMALL_BYTES && priority.growsState();
  }

  /** Whether a request is large, may grow the state, and must not enter the log now. */
  boolean blocksLarge(RequestPriority priority, int bytes) {
    return isLarge(priority, bytes) && isHigh();
  }

  /** Whether a request of this node must wait. */
  boolean holds(Submission submission) {
    return blocksLarge(submission.priority, submission.payload.length())
        || submission.isPausedAt(parts.clock().nanoTime())
        || (isRateLimited(submission)
            && currentSecond(smallWrites.get()).bytes() >= SMALL_BYTES_PER_SECOND);
  }

  void sent(Submission submission) {
    if (isRateLimited(submission)) {
      smallWrites.updateAndGet(last -> {
        Second second = currentSecond(last);
        return new Second(second.beginNanos(), second.bytes() + submission.payload.length());
      });
    }
  }

  private boolean isRateLimited(Submission submission) {
    return submission.priority == RequestPriority.WRITE && isHigh();
  }

  private Second currentSecond(Second last) {
    long now = parts.clock().nanoTime();
    return now - last.beginNanos() < SECOND_NANOS ? last : new Second(now, 0);
  }

  private boolean isHigh() {
    NodeId leader = parts.raft().status().leader();
    return leader != null && reports.strainOf(leader) == SnapshotStrain.SHORT_OF_MEMORY;
  }
}

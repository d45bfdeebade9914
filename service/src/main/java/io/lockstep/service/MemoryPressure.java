package io.lockstep.service;

import io.lockstep.kv.command.RequestPriority;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftStatus;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Keeps writes out of the log while the leader, or a voter that the majority needs, is short of
 * memory for its snapshot (ADR 43). A write must wait before it enters the log: after that, it
 * would delay the renewals behind it. Thread-safe, except {@link #check}.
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
      smallWrites.updateAndGet(
          last -> {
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
    RaftStatus status = parts.raft().status();
    NodeId leader = status.leader();
    return (leader != null && isShortOfMemory(leader))
        || shortageBlocksMajority(status.membership().voters())
        || shortageBlocksMajority(status.membership().outgoing());
  }

  private boolean shortageBlocksMajority(List<NodeId> voters) {
    for (NodeId voter : voters) {
      if (isShortOfMemory(voter)) {
        return voters.stream().filter(this::isHealthy).count() <= voters.size() / 2;
      }
    }
    return false;
  }

  private boolean isShortOfMemory(NodeId member) {
    return reports.strainOf(member) == SnapshotStrain.SHORT_OF_MEMORY;
  }

  private boolean isHealthy(NodeId member) {
    return reports.strainOf(member) == SnapshotStrain.NONE;
  }
}

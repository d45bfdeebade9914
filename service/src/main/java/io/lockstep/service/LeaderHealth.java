package io.lockstep.service;

import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.TransferCause;
import io.lockstep.raft.spi.LogStore.Room;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Transfers the leadership if this node keeps writes out of the log for lack of disk space or
 * memory, and a majority of the voters lacks neither. Any leader can run short of memory under a
 * flood, so for memory the successor also needs a larger heap. Owned by the service loop.
 */
final class LeaderHealth {
  /** A shortage must last this long, because other voters may be about to report one too. */
  private static final long SHORTAGE_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);

  /** A transfer that fails stops all writes for an election timeout, so attempts are rare. */
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final CoordinatorParts parts;
  private final MemberReports reports;
  private long transferAtNanos;

  LeaderHealth(CoordinatorParts parts, MemberReports reports) {
    this.parts = parts;
    this.reports = reports;
    this.transferAtNanos = parts.clock().nanoTime() + SHORTAGE_NANOS_MIN;
  }

  /** Called periodically. */
  void check(RaftStatus status, long nowNanos) {
    TransferCause cause = status.isLeader() ? shortage() : null;
    NodeId successor = cause == null ? null : successor(status.membership().voters(), cause);
    if (cause == null || successor == null) {
      transferAtNanos = nowNanos + SHORTAGE_NANOS_MIN;
    } else if (nowNanos - transferAtNanos >= 0) {
      transferAtNanos = nowNanos + RETRY_NANOS;
      parts.raft().transferLeadership(successor, cause);
    }
  }

  private @Nullable TransferCause shortage() {
    if (parts.raft().room() != Room.AMPLE) {
      return TransferCause.DISK_FULL;
    }
    return parts.raft().isShortOfMemory() ? TransferCause.MEMORY : null;
  }

  /** The suitable voter with the newest state; null if the healthy voters have no majority. */
  private @Nullable NodeId successor(List<NodeId> voters, TransferCause cause) {
    long heapBytesMin =
        cause == TransferCause.MEMORY ? parts.host().heapBytes().getAsLong() / 4 * 5 : 0;
    int healthy = 0;
    Map<NodeId, Long> staleness = new TreeMap<>();
    for (NodeId voter : voters) {
      MemberReports.Known known =
          reports.strainOf(voter) == SnapshotStrain.NONE ? reports.of(voter) : null;
      if (known != null && !known.report().diskShort()) {
        healthy++;
        if (known.report().heapBytes() >= heapBytesMin) {
          staleness.put(voter, known.stalenessMillis());
        }
      }
    }
    return healthy <= voters.size() / 2 || staleness.isEmpty()
        ? null
        : Collections.min(staleness.entrySet(), Map.Entry.comparingByValue()).getKey();
  }
}

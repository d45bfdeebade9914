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
 * Transfers the leadership if this node keeps writes out of the log for lack of disk space, and a
 * majority of the voters has enough. Owned by the service loop.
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
    boolean lacksSpace = status.isLeader() && parts.raft().room() != Room.AMPLE;
    NodeId successor = lacksSpace ? successor(status.membership().voters()) : null;
    if (successor == null) {
      transferAtNanos = nowNanos + SHORTAGE_NANOS_MIN;
    } else if (nowNanos - transferAtNanos >= 0) {
      transferAtNanos = nowNanos + RETRY_NANOS;
      parts.raft().transferLeadership(successor, TransferCause.DISK_FULL);
    }
  }

  /** The healthy voter with the newest state; null if the healthy voters have no majority. */
  private @Nullable NodeId successor(List<NodeId> voters) {
    Map<NodeId, Long> staleness = new TreeMap<>();
    for (NodeId voter : voters) {
      MemberReports.Known known =
          reports.strainOf(voter) == SnapshotStrain.NONE ? reports.of(voter) : null;
      if (known != null && !known.report().diskShort()) {
        staleness.put(voter, known.stalenessMillis());
      }
    }
    return staleness.size() <= voters.size() / 2
        ? null
        : Collections.min(staleness.entrySet(), Map.Entry.comparingByValue()).getKey();
  }
}

package io.lockstep.service;

import io.lockstep.raft.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a leader outside the preferred zone transfers its leadership into that zone. Owned
 * by the service loop.
 *
 * <p>A voter of the zone must be ready without interruption for some time. That time doubles with
 * each failed transfer, and each time the zone loses the leadership. Followers count these losses
 * too, because any of them may be the next leader.
 */
final class LeaderPlacement {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderPlacement.class);

  private static final long WAIT_NANOS_MIN = TimeUnit.SECONDS.toNanos(10);

  /** Also the time for which the zone must keep the leadership until its losses are forgotten. */
  private static final long WAIT_NANOS_MAX = TimeUnit.MINUTES.toNanos(10);

  private static final int DOUBLINGS_MAX = 6;

  /** The greatest age of a ready member's report, and of its state at the time of the report. */
  private static final long AGE_MILLIS_MAX = 2_500;

  private final NodeId self;

  /** Returns the latest report of a member that is connected; else null. */
  private final Function<NodeId, MemberReports.@Nullable Known> reports;

  private final Map<NodeId, Long> readySinceNanos = new TreeMap<>();
  private String zone = "";
  private @Nullable Long inZoneSinceNanos;
  private int losses;
  private int attempts;

  LeaderPlacement(NodeId self, Function<NodeId, MemberReports.@Nullable Known> reports) {
    this.self = self;
    this.reports = reports;
  }

  /**
   * Returns the voter to which this node must transfer its leadership now, or null. Called
   * periodically on every node.
   *
   * @param preferred empty if no zone is preferred
   */
  @Nullable NodeId due(String preferred, @Nullable NodeId leader, List<NodeId> voters, long now) {
    if (!preferred.equals(zone)) {
      zone = preferred;
      inZoneSinceNanos = null;
      losses = 0;
      attempts = 0;
      readySinceNanos.clear();
    }
    MemberReports.Known report = leader == null || zone.isEmpty() ? null : reports.apply(leader);
    if (report != null) {
      observeLeader(report.report().zone().equals(zone), now);
    }
    if (report == null || inZoneSinceNanos != null || !self.equals(leader)) {
      readySinceNanos.clear();
      return null;
    }
    return nextTarget(voters, now);
  }

  private void observeLeader(boolean inZone, long now) {
    Long since = inZoneSinceNanos;
    if (!inZone) {
      losses += since == null ? 0 : 1;
      inZoneSinceNanos = null;
    } else if (since == null) {
      inZoneSinceNanos = now;
      attempts = 0;
    } else if (now - since >= WAIT_NANOS_MAX) {
      losses = 0;
    }
  }

  private @Nullable NodeId nextTarget(List<NodeId> voters, long now) {
    List<NodeId> ready = voters.stream().filter(this::isReady).toList();
    readySinceNanos.keySet().retainAll(ready);
    ready.forEach(voter -> readySinceNanos.putIfAbsent(voter, now));
    long wait =
        Math.min(WAIT_NANOS_MAX, WAIT_NANOS_MIN << Math.min(losses + attempts, DOUBLINGS_MAX));
    List<NodeId> due =
        readySinceNanos.entrySet().stream()
            .filter(since -> now - since.getValue() >= wait)
            .map(Map.Entry::getKey)
            .toList();
    if (due.isEmpty()) {
      return null;
    }
    readySinceNanos.clear();
    // A voter can look ready and still be unable to lead, so the attempts take turns.
    NodeId target = due.get(attempts++ % due.size());
    LOG.info("{} transfers its leadership to {} in the preferred zone {}", self, target, zone);
    return target;
  }

  private boolean isReady(NodeId voter) {
    MemberReports.Known known = reports.apply(voter);
    if (known == null || known.ageMillis() > AGE_MILLIS_MAX) {
      return false;
    }
    MemberReport report = known.report();
    return report.zone().equals(zone)
        && !report.diskShort()
        && report.strain() == SnapshotStrain.NONE
        && report.stalenessMillis() >= 0
        && report.stalenessMillis() <= AGE_MILLIS_MAX;
  }
}

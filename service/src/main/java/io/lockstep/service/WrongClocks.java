package io.lockstep.service;

import io.lockstep.raft.NodeId;
import java.time.Duration;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Names the members whose wall clock differs from the cluster's {@link WallClock time}. */
final class WrongClocks {
  private static final Logger LOG = LoggerFactory.getLogger(WrongClocks.class);

  /** The alert LockstepClockDiffers has the same limit. */
  private static final long SKEW_MILLIS_MAX = 2_000;

  private final CoordinatorParts parts;
  private final WallClock time;

  /** The members that the log has named last. Used by the service loop only. */
  private Set<NodeId> logged = Set.of();

  WrongClocks(CoordinatorParts parts, WallClock time) {
    this.parts = parts;
    this.time = time;
  }

  /** Logs each clock that has begun to differ, or that is right again. */
  void logChanges() {
    SortedMap<NodeId, String> wrong = warnings();
    wrong.forEach((member, warning) -> {
      if (!logged.contains(member)) {
        LOG.warn("{}", warning);
      }
    });
    for (NodeId member : logged) {
      if (!wrong.containsKey(member) && (member.equals(parts.self()) || time.hasRead(member))) {
        LOG.info("the clock of {} agrees with the cluster's clock again", member);
      }
    }
    logged = wrong.keySet();
  }

  /** A warning for each such member. Callable from any thread. */
  SortedMap<NodeId, String> warnings() {
    SortedMap<NodeId, String> wrong = new TreeMap<>();
    for (NodeId member : parts.raft().status().membership().members()) {
      long skew = time.skewMillis(member);
      if (Math.abs(skew) > SKEW_MILLIS_MAX) {
        wrong.put(member, warning(member, skew));
      }
    }
    return wrong;
  }

  private static String warning(NodeId member, long skewMillis) {
    Duration skew = Duration.ofSeconds(Math.round(Math.abs(skewMillis) / 1e3));
    return "The clock of %s is %s %s the cluster's clock. Synchronize it, for example with NTP."
        .formatted(
            member,
            skew.toString().substring("PT".length()).toLowerCase(Locale.ROOT),
            skewMillis > 0 ? "ahead of" : "behind");
  }
}

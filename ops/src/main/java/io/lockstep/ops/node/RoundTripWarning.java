package io.lockstep.ops.node;

import io.lockstep.ops.config.NodeConfig.Timing;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftOptions;
import io.lockstep.raft.peer.PeerStats;
import java.util.Locale;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once for each peer whose round-trip time is too long for {@code --timing}, because
 * elections would often fail. Owned by one event loop.
 */
final class RoundTripWarning {
  /** How often to {@link #check}. */
  static final long PERIOD_MILLIS = 10_000;

  private static final Logger LOG = LoggerFactory.getLogger(RoundTripWarning.class);

  private final Timing timing;
  private final long nanosMax;
  private final SortedSet<NodeId> warned = new TreeSet<>();

  RoundTripWarning(Timing timing, RaftOptions options) {
    this.timing = timing;
    this.nanosMax = TimeUnit.MILLISECONDS.toNanos(options.roundTripMillisMax());
  }

  /** Checks the links, and returns all peers that have caused a warning so far. */
  SortedSet<NodeId> check(SortedMap<NodeId, PeerStats.Link> links) {
    links.forEach((peer, link) -> {
      if (link.roundTripNanos() > nanosMax && warned.add(peer)) {
        LOG.warn(
            "a round trip to {} takes {} ms, but --timing {} allows up to {} ms{}",
            peer,
            TimeUnit.NANOSECONDS.toMillis(link.roundTripNanos()),
            timing.name().toLowerCase(Locale.ROOT),
            TimeUnit.NANOSECONDS.toMillis(nanosMax),
            timing == Timing.LAN ? ": use --timing wan on all nodes" : "");
      }
    });
    return warned;
  }
}

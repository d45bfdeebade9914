package io.lockstep.ops.node;

import io.lockstep.raft.NodeId;
import io.lockstep.raft.core.Majority;
import io.lockstep.raft.peer.PeerStats;
import io.lockstep.raft.peer.PeerStats.Denial;
import io.lockstep.raft.peer.RejectionReason;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Decides whether a starting node gives up because its peers say that it is not a member.
 *
 * <p>A single peer may be wrong, for example because its own data directory was replaced. So the
 * node gives up only when a majority of its peers deny its membership. Only answers on connections
 * that this node opened count.
 */
final class MembershipDenials {
  /**
   * How many successive denials a peer must send. A membership change in progress may cause a
   * single denial.
   */
  static final long TIMES_MIN = 3;

  private MembershipDenials() {}

  /**
   * Returns the peers that deny this node's membership, with their reasons. Returns an empty map if
   * they are not a majority of the peers, or if any peer is connected to this node.
   */
  static SortedMap<NodeId, RejectionReason> find(PeerStats stats) {
    boolean linked = stats.links().values().stream().anyMatch(PeerStats.Link::connected);
    if (linked || stats.incoming() > 0) {
      return Collections.emptySortedMap();
    }
    TreeMap<NodeId, RejectionReason> denials = new TreeMap<>();
    stats
        .links()
        .forEach((peer, link) -> {
          Denial denial = link.denial();
          if (denial != null && denial.times() >= TIMES_MIN) {
            denials.put(peer, denial.reason());
          }
        });
    // If a majority of the peers deny this node, it cannot form a quorum with the rest.
    int others = stats.links().size();
    return denials.size() >= Majority.of(others) ? denials : Collections.emptySortedMap();
  }

  /** The peers and their reasons, for the operator. */
  static String text(SortedMap<NodeId, RejectionReason> denials) {
    return denials.entrySet().stream()
        .map(denial -> denial.getKey() + ": " + denial.getValue().label())
        .collect(Collectors.joining(", "));
  }
}

package io.lockstep.ops.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.NodeId;
import io.lockstep.raft.peer.PeerStats;
import io.lockstep.raft.peer.PeerStats.Denial;
import io.lockstep.raft.peer.PeerStats.Link;
import io.lockstep.raft.peer.RejectionReason;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class MembershipDenialsTest {
  private static final Link SILENT = new Link(false, 0, -1, null);
  private static final Link LINKED = new Link(true, 0, -1, null);
  private static final Link DENIES = denies(MembershipDenials.TIMES_MIN);

  private static Link denies(long times) {
    return new Link(false, 0, -1, new Denial(RejectionReason.FOREIGN_CLUSTER, times));
  }

  private static PeerStats figures(long incoming, Link... peers) {
    SortedMap<NodeId, Link> links = new TreeMap<>();
    for (Link peer : peers) {
      links.put(new NodeId("n" + (links.size() + 2)), peer);
    }
    return new PeerStats(
        links,
        incoming,
        /* framesIn= */ 0,
        /* framesOut= */ 0,
        /* bytesIn= */ 0,
        /* bytesOut= */ 0,
        /* writes= */ 0,
        /* connects= */ 0,
        /* dialsFailed= */ 0,
        /* messagesDropped= */ 0,
        /* serviceRefused= */ 0,
        new PeerStats.Snapshots(0, 0, 0, 0, 0),
        Collections.emptySortedMap(),
        new TreeMap<>(Collections.singletonMap(RejectionReason.FOREIGN_CLUSTER, 1_000L)));
  }

  private static void assertWaits(PeerStats figures) {
    assertTrue(MembershipDenials.find(figures).isEmpty(), figures::toString);
  }

  private static void assertGivesUp(PeerStats figures) {
    assertEquals(
        figures.links().values().stream().filter(DENIES::equals).count(),
        MembershipDenials.find(figures).size(),
        figures::toString);
  }

  @Test
  void aSingleNodeNeverGivesUp() {
    assertWaits(figures(0));
  }

  @Test
  void oneDenialCountsOnlyInAClusterOfTwo() {
    assertGivesUp(figures(0, DENIES));
    assertWaits(figures(0, DENIES, SILENT));
    assertWaits(figures(0, DENIES, SILENT, SILENT));
    assertWaits(figures(0, DENIES, SILENT, SILENT, SILENT));
  }

  @Test
  void itWaitsWhileTheOthersCanBeAMajority() {
    assertGivesUp(figures(0, DENIES, DENIES));
    assertGivesUp(figures(0, DENIES, SILENT, DENIES));
    assertWaits(figures(0, DENIES, DENIES, SILENT, SILENT));
    assertGivesUp(figures(0, DENIES, DENIES, SILENT, DENIES));
  }

  @Test
  void oneConnectedPeerIsEnoughToWait() {
    assertWaits(figures(0, DENIES, DENIES, LINKED));
    assertWaits(figures(1, DENIES, DENIES));
  }

  @Test
  void aPeerMustRepeatItsDenial() {
    assertWaits(figures(0, DENIES, denies(MembershipDenials.TIMES_MIN - 1)));
  }

  @Test
  void theMessageListsPeersAndReasons() {
    assertEquals(
        "n2: foreign-cluster, n3: foreign-cluster",
        MembershipDenials.text(MembershipDenials.find(figures(0, DENIES, DENIES))));
  }
}

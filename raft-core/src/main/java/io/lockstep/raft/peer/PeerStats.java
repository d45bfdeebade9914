package io.lockstep.raft.peer;

import io.lockstep.raft.NodeId;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Metrics of the connections to peers. Totals count from the start of the process.
 *
 * @param links the outgoing link to each peer
 * @param incoming open incoming connections that passed the handshake
 * @param framesIn frames received after a handshake
 * @param framesOut frames sent after a handshake on connections that this node opened
 * @param bytesIn bytes received on all connections
 * @param bytesOut the total size of the frames counted in {@code framesOut}
 * @param writes the socket writes that sent those frames
 * @param connects outgoing connections that passed the handshake
 * @param dialsFailed dials that reached no peer
 * @param messagesDropped Raft messages dropped because the link was down or its queue full
 * @param serviceRefused service messages refused for the same reasons, or because they were too
 *     long
 * @param snapshots transfers of snapshots
 * @param refusals connections that this node rejected or closed, by reason
 * @param refusedByPeers connections that peers rejected, by reason
 */
public record PeerStats(
    SortedMap<NodeId, Link> links,
    long incoming,
    long framesIn,
    long framesOut,
    long bytesIn,
    long bytesOut,
    long writes,
    long connects,
    long dialsFailed,
    long messagesDropped,
    long serviceRefused,
    Snapshots snapshots,
    SortedMap<RejectionReason, Long> refusals,
    SortedMap<RejectionReason, Long> refusedByPeers) {
  public PeerStats {
    links = Collections.unmodifiableSortedMap(new TreeMap<>(links));
    refusals = Collections.unmodifiableSortedMap(new TreeMap<>(refusals));
    refusedByPeers = Collections.unmodifiableSortedMap(new TreeMap<>(refusedByPeers));
  }

  /**
   * The link to one peer.
   *
   * @param waitingBytes about how many bytes are queued
   * @param roundTripNanos the shortest round-trip time of the last few pings; -1 before the first
   *     answer
   * @param denial set if the last answer of the peer was that this node is not a member
   */
  public record Link(
      boolean connected, long waitingBytes, long roundTripNanos, @Nullable Denial denial) {}

  /**
   * A peer's answer that this node is not a member of the cluster.
   *
   * @param reason the reason in the latest answer; {@link RejectionReason#deniesMembership} is true
   *     for it
   * @param times the number of consecutive dials that got such an answer
   */
  public record Denial(RejectionReason reason, long times) {}

  /**
   * Transfers of snapshots, in both directions.
   *
   * @param sent snapshots that the receiver has confirmed
   * @param received snapshots received and stored
   * @param failed transfers that ended early
   * @param bytesOut bytes of state written to sockets
   * @param bytesIn bytes of state received
   */
  public record Snapshots(long sent, long received, long failed, long bytesOut, long bytesIn) {}
}

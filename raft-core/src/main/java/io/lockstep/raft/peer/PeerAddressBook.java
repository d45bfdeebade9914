package io.lockstep.raft.peer;

import io.lockstep.raft.NodeId;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The addresses at which this node may reach each peer. Owned by the event loop. */
final class PeerAddressBook {
  private final SortedMap<NodeId, PeerAddress> configured;
  private final PeerLogger log;
  private final SortedMap<NodeId, PeerAddress> lastReachedAt = new TreeMap<>();
  private final SortedMap<NodeId, PeerAddress> announced = new TreeMap<>();
  private final SortedMap<NodeId, String> remoteHosts = new TreeMap<>();

  /** {@code configured} holds the addresses of {@code --cluster}. */
  PeerAddressBook(SortedMap<NodeId, PeerAddress> configured, PeerLogger log) {
    this.configured = configured;
    this.log = log;
  }

  /**
   * The addresses to dial, in this order: where the peer answered last, the address in the roster,
   * the address in {@code --cluster}, the address that the peer announced.
   */
  List<PeerAddress> addresses(NodeId peer, Roster roster) {
    return Stream.of(
            Roster.listOf(lastReachedAt.get(peer)),
            roster.addresses(peer),
            Roster.listOf(configured.get(peer)),
            Roster.listOf(announced.get(peer)))
        .flatMap(List::stream)
        .distinct()
        .toList();
  }

  /** Whether {@code peer} has last connected from {@code host}, or has not connected yet. */
  boolean mayConnectFrom(NodeId peer, String host) {
    return remoteHosts.getOrDefault(peer, host).equals(host);
  }

  /** Records that {@code peer} answered at {@code address} with {@code hello}. */
  void recordAnswer(NodeId peer, PeerAddress address, Hello hello) {
    lastReachedAt.put(peer, address);
    PeerAddress announcedAddress = Roster.parse(hello.address());
    if (announcedAddress != null) {
      announced.put(peer, announcedAddress);
    }
  }

  /**
   * Records a connection that a peer opened from {@code remoteHost}. If that host is new, it is
   * dialed first: caches of name servers may return the peer's old address for a long time.
   *
   * @return whether the peer has moved since its last connection: it announces another address, or
   *     connects from another host
   */
  boolean recordIncomingLink(Hello hello, String remoteHost, Roster roster) {
    NodeId peer = hello.introduction().node();
    PeerAddress address = Roster.parse(hello.address());
    PeerAddress before = address == null ? null : announced.put(peer, address);
    String hostBefore = remoteHosts.put(peer, remoteHost);
    if (address != null && before != null && !before.equals(address)) {
      log.info("{} has moved from {} to {}", peer, before, address);
      lastReachedAt.put(peer, address);
      return true;
    }
    if (hostBefore == null || hostBefore.equals(remoteHost)) {
      return false;
    }
    log.info("{} now connects from {} instead of {}", peer, remoteHost, hostBefore);
    List<PeerAddress> known = addresses(peer, roster);
    if (!known.isEmpty()) {
      lastReachedAt.put(peer, new PeerAddress(remoteHost, known.getFirst().port()));
    }
    return true;
  }
}

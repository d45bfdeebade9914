package io.lockstep.raft.peer;

import io.lockstep.raft.NodeId;
import io.lockstep.raft.identity.ClusterId;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Knows whether a cluster that has replaced this node's one answers at the address of a member (ADR
 * 40). Only the event loop records; any thread may ask.
 */
final class SuccessorCheck {
  private final LongSupplier nanoTime;
  private final long memoryNanos;
  private final PeerLogger log;

  /** The peers whose address this node has dialed to the end since its start. */
  private final Set<NodeId> dialed = ConcurrentHashMap.newKeySet();

  private volatile @Nullable Sighting sighting;

  private record Sighting(NodeId address, long atNanos) {}

  /**
   * Creates the check of a node that has dialed nobody yet.
   *
   * @param memoryNanos how long a successor may be silent, so that its restart changes nothing
   */
  SuccessorCheck(LongSupplier nanoTime, long memoryNanos, PeerLogger log) {
    this.nanoTime = nanoTime;
    this.memoryNanos = memoryNanos;
    this.log = log;
  }

  /** Records that {@code successor} has answered at the address of {@code peer}. */
  void recordSuccessor(NodeId peer, ClusterId successor) {
    if (sighting == null) {
      log.replaced(peer, successor);
    }
    sighting = new Sighting(peer, nanoTime.getAsLong());
  }

  /** Called after each dial, and after the probe that a rejection has caused. */
  void recordEndOfDial(NodeId peer) {
    dialed.add(peer);
    Sighting last = sighting;
    if (last != null
        && last.address.equals(peer)
        && nanoTime.getAsLong() - last.atNanos > memoryNanos) {
      sighting = null;
      log.info("the later cluster no longer answers at the address of {}", peer);
    }
  }

  boolean hasSuccessor() {
    return sighting != null;
  }

  /** Whether this node has looked at the address of each of these peers, and found no successor. */
  boolean rulesOutSuccessorAt(Set<NodeId> peers) {
    return dialed.containsAll(peers) && !hasSuccessor();
  }
}

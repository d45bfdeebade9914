package io.lockstep.service;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.node.RaftNode;
import io.lockstep.raft.spi.SnapshotSink;
import io.lockstep.raft.spi.Transport;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Passes the messages and events of the transport to the Raft node and to the service. */
public final class PeerMessageRouter implements Transport.Receiver {
  private final RaftNode<AppliedResult> raft;
  private final Coordinator coordinator;

  public PeerMessageRouter(RaftNode<AppliedResult> raft, Coordinator coordinator) {
    this.raft = raft;
    this.coordinator = coordinator;
  }

  @Override
  public void onMessage(NodeId from, Message message) {
    raft.receive(from, message);
  }

  @Override
  public void onService(NodeId from, Bytes payload) {
    coordinator.onService(from, payload);
  }

  @Override
  public void onDisconnected(NodeId peer) {
    coordinator.onDisconnected(peer);
  }

  @Override
  public boolean hasHadLeader() {
    return raft.status().leaderChanges() > 0;
  }

  @Override
  public long epoch() {
    return raft.status().lastLog().epoch();
  }

  @Override
  public @Nullable SnapshotSink onSnapshot(NodeId from, long term, SnapshotMeta meta)
      throws IOException {
    return raft.acceptSnapshot(term, meta);
  }

  @Override
  public void onSnapshotReceived(NodeId from, long term, SnapshotMeta meta) {
    raft.receiveSnapshot(from, term, meta);
  }

  /**
   * Checks the age of the applied state. A membership takes effect when it is appended, before it
   * is applied, so this node's membership is at least as new as that state.
   */
  @Override
  public boolean confirmedWithin(long millis) {
    return coordinator.local().within(millis);
  }

  @Override
  public void onGone(NodeId peer) {
    raft.peerGone(peer);
    coordinator.onGone(peer);
  }
}

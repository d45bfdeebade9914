package io.lockstep.raft.sim;

import io.lockstep.raft.EntryId;
import io.lockstep.raft.Membership;
import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.peer.Door;
import io.lockstep.raft.spi.SnapshotSource;
import io.lockstep.raft.spi.Transport;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The transport of one process of a node. */
final class SimTransport implements Transport {
  private final SimNetwork network;
  private final int node;
  private final SimProcess process;
  private final Simulation simulation;
  private final @Nullable Door door;
  private @Nullable Receiver receiver;
  private @Nullable VirtualLoop snapshotLoop;
  private @Nullable SimTransfer incoming;

  SimTransport(
      SimNetwork network,
      int node,
      SimProcess process,
      Simulation simulation,
      @Nullable Door door) {
    this.network = network;
    this.node = node;
    this.process = process;
    this.simulation = simulation;
    this.door = door;
  }

  /** The loop that owns this process's snapshot files. */
  void snapshotLoop(VirtualLoop loop) {
    snapshotLoop = loop;
  }

  VirtualLoop snapshotLoop() {
    return Objects.requireNonNull(snapshotLoop);
  }

  /** Decides which peers this transport communicates with; null allows all peers. */
  @Nullable Door door() {
    return door;
  }

  int node() {
    return node;
  }

  /** The receiver; null before the start of the process is complete, and after its end. */
  @Nullable Receiver receiver() {
    return process.alive() ? receiver : null;
  }

  /**
   * Accepts {@code transfer} if no other snapshot is being received. Returns whether it is
   * accepted.
   */
  boolean takes(SimTransfer transfer) {
    if (incoming == null) {
      incoming = transfer;
    }
    return incoming == transfer;
  }

  void ends(SimTransfer transfer) {
    if (incoming == transfer) {
      incoming = null;
    }
  }

  /** Passes a message to the receiver. */
  @FunctionalInterface
  interface Delivery {
    void to(Receiver receiver);
  }

  @Override
  public void start(Receiver installed) {
    receiver = installed;
  }

  @Override
  public void members(EntryId since, Membership membership, List<NodeId> others) {
    if (door != null) {
      door.members(since, membership, others);
    }
  }

  @Override
  public void send(NodeId to, Message message) {
    if (process.alive()) {
      network.send(node, network.indexOf(to), message);
    }
  }

  @Override
  public boolean sendService(NodeId to, Bytes payload) {
    return process.alive() && network.sendService(node, network.indexOf(to), payload);
  }

  @Override
  public void sendSnapshot(NodeId to, long term, SnapshotSource snapshot, SnapshotSent done) {
    if (process.alive()) {
      new SimTransfer(simulation, network, this, network.indexOf(to), term, snapshot, done).start();
    }
  }

  @Override
  public boolean connected(NodeId peer) {
    return network.connected(node, network.indexOf(peer));
  }

  /** Delivers a message. A paused process gets it when it continues. */
  void deliver(Delivery delivery) {
    if (!process.alive() || receiver == null) {
      return;
    }
    long at = process.runnable(simulation.now());
    if (at > simulation.now()) {
      simulation.at(at, () -> deliver(delivery));
    } else {
      delivery.to(receiver);
    }
  }
}

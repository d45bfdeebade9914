package io.lockstep.zookeeper.sim;

import io.lockstep.raft.sim.Chance;
import io.lockstep.raft.sim.Simulation;
import io.lockstep.zookeeper.session.ClientConnection;
import io.lockstep.zookeeper.session.Wire;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A TCP connection between a client and a port. Bytes arrive in order, late after a cut. The node's
 * buffer is sometimes full, and its close often does not reach the client.
 */
final class SimSocket implements Wire {
  private static final long MILLI = 1_000_000;

  /** One direction of a client's network. */
  static final class Link {
    long cutUntil;
  }

  final SimPort port;

  private final SimClient client;
  private final Simulation simulation;
  private final Chance chance;
  private final Consumer<byte[]> reader;
  private final Queue<byte[]> unread = new ArrayDeque<>();
  private @Nullable ClientConnection connection;
  private long arrivalAtNode;
  private long arrivalAtClient;
  private boolean reading = true;
  private boolean full;
  private boolean closed;

  SimSocket(ZooKeeperWorkload workload, SimClient client, SimPort port) {
    this.client = client;
    this.port = port;
    simulation = workload.simulation;
    chance = client.chance;
    reader = ZooKeeperBug.reader(workload.bug, this, this::receiveInPieces);
    toNode(() -> connection = port.accept(this, client.number));
  }

  /** The client sends a frame. */
  void send(byte[] frame) {
    toNode(() -> {
      unread.add(frame);
      read();
    });
  }

  /** The client closes its end. */
  void hangUp() {
    toNode(() -> Objects.requireNonNull(connection).close());
  }

  private void toNode(Runnable task) {
    arrivalAtNode = arrival(arrivalAtNode, client.toNodes);
    simulation.at(
        arrivalAtNode,
        () -> {
          if (port.process.isOver()) {
            close();
          } else {
            port.execute(task);
          }
        });
  }

  private void toClient(Runnable task) {
    arrivalAtClient = arrival(arrivalAtClient, client.fromNodes);
    simulation.at(arrivalAtClient, task);
  }

  private long arrival(long previous, Link link) {
    return Math.max(previous + 1, Math.max(simulation.now(), link.cutUntil) + chance.delay(MILLI));
  }

  private void read() {
    while (reading && !closed && !unread.isEmpty()) {
      reader.accept(unread.remove());
    }
  }

  private void receiveInPieces(byte[] frame) {
    int first = chance.oneIn(8) ? 1 + chance.below(frame.length) : frame.length;
    Objects.requireNonNull(connection).received(Arrays.copyOf(frame, first));
    if (first < frame.length) {
      connection.received(Arrays.copyOfRange(frame, first, frame.length));
    }
  }

  @Override
  public void write(byte[] bytes) {
    if (full || closed) {
      throw new IllegalStateException("the node writes to a socket that is full or closed");
    }
    long writtenAt = simulation.now();
    Runnable arrive = () -> client.received(this, bytes, writtenAt);
    full = chance.oneIn(50);
    if (full) {
      port.schedule(chance.delay(20 * MILLI), () -> drain(arrive));
    } else {
      toClient(arrive);
    }
  }

  private void drain(Runnable arrive) {
    if (!closed) {
      full = false;
      toClient(arrive);
      Objects.requireNonNull(connection).drained();
    }
  }

  @Override
  public boolean isFull() {
    return full;
  }

  @Override
  public void setReading(boolean wanted) {
    if (wanted && !reading) {
      port.execute(this::read);
    }
    reading = wanted;
  }

  @Override
  public void close() {
    if (!closed && chance.oneIn(2)) {
      toClient(() -> client.closed(this));
    }
    closed = true;
  }
}

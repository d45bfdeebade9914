package io.lockstep.zookeeper.sim;

import static io.lockstep.sim.ScriptedSystem.MILLI;

import io.lockstep.raft.sim.Simulation;
import io.lockstep.zookeeper.session.ClientConnection;
import io.lockstep.zookeeper.session.Wire;
import io.lockstep.zookeeper.wire.Replies;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * An idle client on a faultless socket. Like Apache's Java client, it pings after a third of its
 * timeout, and counts as disconnected after two thirds without a frame.
 */
final class HealthySession implements Wire {
  private static final int TIMEOUT_MILLIS = 10_000;
  private static final long READ_TIMEOUT = TIMEOUT_MILLIS * 2 / 3 * MILLI;

  final SimPort port;

  private final Simulation simulation;
  private final Queue<byte[]> unread = new ArrayDeque<>();
  private @Nullable ClientConnection connection;
  private boolean reading = true;
  private boolean closed;
  private long lastHeard;
  private long longestSilence;

  HealthySession(Simulation simulation, SimPort port) {
    this.simulation = simulation;
    this.port = port;
  }

  void connect(int clientPort) {
    lastHeard = simulation.now();
    port.execute(() -> connection = port.accept(this, clientPort));
    send(Frames.hello(0, TIMEOUT_MILLIS, 0, new byte[Replies.PASSWORD_BYTES]));
  }

  /** How close the client has come to a disconnection; 0 if it was disconnected. */
  long margin() {
    long silence = Math.max(longestSilence, simulation.now() - lastHeard);
    return closed ? 0 : Math.max(0, READ_TIMEOUT - silence);
  }

  private void send(byte[] frame) {
    if (margin() > 0) {
      unread.add(frame);
      port.execute(this::read);
      simulation.after(READ_TIMEOUT / 2, () -> send(Frames.ping()));
    }
  }

  private void read() {
    while (reading && !closed && !unread.isEmpty()) {
      Objects.requireNonNull(connection).received(unread.remove());
    }
  }

  @Override
  public void write(byte[] bytes) {
    longestSilence = Math.max(longestSilence, simulation.now() - lastHeard);
    lastHeard = simulation.now();
  }

  @Override
  public boolean isFull() {
    return false;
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
    closed = true;
  }
}

package io.lockstep.zookeeper.fuzz;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Level;
import io.lockstep.raft.sim.PlantedBug;
import io.lockstep.raft.sim.RunReport;
import io.lockstep.raft.sim.RunSettings;
import io.lockstep.raft.sim.SimCluster;
import io.lockstep.raft.sim.SimNode;
import io.lockstep.raft.sim.Simulation;
import io.lockstep.raft.sim.Workload;
import io.lockstep.sim.SimulatedSystem;
import io.lockstep.zookeeper.session.SessionRules;
import io.lockstep.zookeeper.session.SessionTimeouts;
import io.lockstep.zookeeper.session.Wire;
import io.lockstep.zookeeper.sim.SimPort;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/**
 * The fuzz target for whole connections. The real connection of a new simulated node reads the
 * input, so handshakes, reads and watches also get it. No part of the node may throw.
 */
final class ConnectionFuzzing implements Workload<AppliedResult>, Wire {
  private static final long POLL_NANOS = 20_000_000;

  /** The run ends when the node has written nothing for this long. */
  private static final long QUIET_NANOS = 100_000_000;

  private final SimulatedSystem system;
  private final Simulation simulation;
  private final byte[] input;
  private final ByteArrayOutputStream output;
  private int level;
  private long lastActivity = Long.MAX_VALUE;

  private ConnectionFuzzing(SimulatedSystem system, byte[] input, ByteArrayOutputStream output) {
    this.system = system;
    this.input = input;
    this.output = output;
    simulation = system.cluster().simulation();
    system.observe(state -> level = state.level());
  }

  /** Returns the bytes that the node has sent. */
  static byte[] check(byte[] input) {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    RunReport report =
        SimulatedSystem.run(
            RunSettings.calm(1, 1),
            PlantedBug.NONE,
            system -> new ConnectionFuzzing(system, input, output),
            null);
    assertTrue(report.passed(), () -> String.valueOf(report.violation()));
    return output.toByteArray();
  }

  @Override
  public void start() {
    simulation.after(POLL_NANOS, level == Level.NEWEST ? this::connect : this::start);
  }

  private void connect() {
    SimCluster<AppliedResult> cluster = system.cluster();
    SimPort port =
        new SimPort(cluster, cluster.node(0), SessionTimeouts.DEFAULT, SessionRules.CORRECT);
    lastActivity = simulation.now();
    port.execute(() -> port.accept(this, 1).received(input));
  }

  @Override
  public void write(byte[] bytes) {
    output.writeBytes(bytes);
    lastActivity = simulation.now();
  }

  @Override
  public boolean isFull() {
    return false;
  }

  @Override
  public void setReading(boolean reading) {}

  @Override
  public void close() {}

  @Override
  public void flood(SimNode<AppliedResult> node) {
    system.flood(node);
  }

  @Override
  public void stop() {}

  /** Rises as soon as the node has the input. */
  @Override
  public long progress() {
    return lastActivity == Long.MAX_VALUE ? 0 : lastActivity;
  }

  @Override
  public long operations() {
    return output.size();
  }

  @Override
  public boolean settled() {
    return simulation.now() - lastActivity > QUIET_NANOS && system.membersAgree();
  }

  /** The node has sent whole frames, unless it has answered a four-letter word. */
  @Override
  public void checkEnd() {
    ByteBuffer sent = ByteBuffer.wrap(output.toByteArray());
    while (sent.hasRemaining() && input[0] == 0) {
      int length = sent.getInt();
      assertTrue(length > 0 && length <= sent.remaining(), "a frame of " + length + " bytes");
      sent.position(sent.position() + length);
    }
  }
}

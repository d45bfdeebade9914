package io.lockstep.zookeeper.sim;

import io.lockstep.raft.sim.RaftScenario;
import io.lockstep.raft.sim.Scenario;
import io.lockstep.raft.sim.SimMain;
import io.lockstep.sim.SystemScenario;
import java.util.List;

/** Runs the simulator from a shell. This module is the only one that sees all levels. */
public final class SimulatorMain {
  private SimulatorMain() {}

  public static void main(String[] args) throws InterruptedException {
    List<Scenario> levels =
        List.of(new RaftScenario(), new SystemScenario(), new ZooKeeperScenario());
    System.exit(new SimMain(levels, System.out).run(args));
  }
}

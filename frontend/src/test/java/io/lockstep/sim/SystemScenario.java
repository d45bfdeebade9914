package io.lockstep.sim;

import io.lockstep.raft.sim.PlantedBug;
import io.lockstep.raft.sim.RunReport;
import io.lockstep.raft.sim.RunSettings;
import io.lockstep.raft.sim.Scenario;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Simulates everything except sockets and HTTP: clients call coordinators, which use the real log.
 */
public final class SystemScenario implements Scenario {
  private final SystemTally tally = new SystemTally();

  /** Returns the counts of all runs so far. */
  SystemTally tally() {
    return tally;
  }

  @Override
  public String name() {
    return "system";
  }

  @Override
  public RunReport run(RunSettings settings, PlantedBug bug, @Nullable Appendable echo) {
    SystemBug planted = bug instanceof SystemBug system ? system : null;
    return SimulatedSystem.run(
        settings, bug, system -> new SystemWorkload(system, planted, tally), echo);
  }

  @Override
  public List<PlantedBug> bugs() {
    return List.of(SystemBug.values());
  }
}

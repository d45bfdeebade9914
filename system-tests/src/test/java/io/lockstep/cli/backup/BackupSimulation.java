package io.lockstep.cli.backup;

import io.lockstep.cli.common.Durations;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster and two machines for schedulers. These tests are in this module because they need the
 * classes of the command line, of the state machine and of {@code restore}.
 */
abstract class BackupSimulation {
  final SimulatedClock clock = new SimulatedClock();
  final SimulatedCluster cluster = new SimulatedCluster(clock, 0);
  SimulatedMachine first;
  SimulatedMachine second;
  private final List<SimulatedProcess> processes = new ArrayList<>();

  @BeforeEach
  void createMachines(@TempDir Path folder) {
    first = new SimulatedMachine(folder.resolve("first"));
    second = new SimulatedMachine(folder.resolve("second"));
  }

  @AfterEach
  void finishProcesses() throws InterruptedException {
    for (SimulatedProcess process : processes) {
      process.finish();
    }
  }

  SimulatedProcess start(SimulatedMachine machine, String options) {
    processes.add(new SimulatedProcess(clock, cluster, machine, options));
    return processes.getLast();
  }

  void pass(String duration) throws InterruptedException {
    clock.pass(Durations.parse(duration));
  }
}

package io.lockstep.raft.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests the settings that a seed chooses. */
@Execution(ExecutionMode.CONCURRENT)
class RunSettingsTest {
  @Test
  void theSettingsOfASeedDoNotChangeWithItsOwnPlan() {
    for (long seed = 1; seed <= 500; seed++) {
      RunSettings settings = RunSettings.of(seed);
      assertEquals(settings, RunSettings.of(seed, settings.plan()), "seed " + seed);
    }
  }

  @InGroup(Group.SIMULATION)
  @Test
  void excludedFaultsDoNotOccur() {
    Scenario plain = new RaftScenario();
    Scenario without = plain.with(PlantedBug.NONE, List.of(Fault.KILL, Fault.MEMBERSHIP));
    for (long seed = 1; seed <= 30; seed++) {
      RunReport report = without.run(seed);
      assertEquals(0, report.faults().of(Fault.KILL), "seed " + seed);
      assertEquals(0, report.faults().of(Fault.MEMBERSHIP), "seed " + seed);
    }
  }

  @Test
  void everyClassOfFaultIsOnInSomeRunsAndOffInOthers() {
    for (Fault fault : Fault.values()) {
      TreeSet<Boolean> seen = new TreeSet<>();
      for (long seed = 1; seed <= 300; seed++) {
        seen.add(RunSettings.of(seed).plan().has(fault));
      }
      assertTrue(seen.size() == 2, fault + " is always " + seen);
    }
  }
}

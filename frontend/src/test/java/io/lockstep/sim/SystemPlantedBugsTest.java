package io.lockstep.sim;

import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The simulator finds each planted bug of the service and of the state machine. */
@InGroup(Group.MODEL)
class SystemPlantedBugsTest {
  private static final PlantedBugsCheck CHECK = new PlantedBugsCheck(new SystemScenario());

  @ParameterizedTest
  @EnumSource
  void plantedBugIsFound(SystemBug bug) {
    CHECK.requireFound(bug);
  }
}

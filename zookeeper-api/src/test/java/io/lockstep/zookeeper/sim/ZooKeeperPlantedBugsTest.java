package io.lockstep.zookeeper.sim;

import io.lockstep.sim.PlantedBugsCheck;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The simulator finds each planted bug of a connection at its recorded seed or one of the next. */
@InGroup(Group.MODEL)
class ZooKeeperPlantedBugsTest {
  private static final PlantedBugsCheck CHECK = new PlantedBugsCheck(new ZooKeeperScenario());

  @ParameterizedTest
  @EnumSource
  void plantedBugIsFound(ZooKeeperBug bug) {
    CHECK.requireFound(bug);
  }
}

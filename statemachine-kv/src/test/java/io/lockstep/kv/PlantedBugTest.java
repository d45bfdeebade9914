package io.lockstep.kv;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.lockstep.kv.apply.SafetyRules;
import io.lockstep.kv.random.PlantedKvRules;
import io.lockstep.kv.random.Profile;
import io.lockstep.kv.random.SmallShardSteps;
import io.lockstep.raft.Invariant;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that the random runs find each planted bug within a few seeds. Tests that never failed
 * would prove nothing.
 */
class PlantedBugTest {
  private static final int SEEDS = 20;

  static SafetyRules[] bugs() {
    return new SafetyRules[] {
      new PlantedKvRules.LeaseDueEarly(),
      new PlantedKvRules.GrantNotValidated(),
      new PlantedKvRules.RetryExecuted(),
      new PlantedKvRules.GuardIgnored(),
      new PlantedKvRules.GuardAcceptsOlder(),
      new PlantedKvRules.TokenNotIncreasing(),
      new PlantedKvRules.OutdatedBlockAccepted(),
      new PlantedKvRules.FenceGoesBack(),
      new PlantedKvRules.PermitsOvercommitted(),
      new PlantedKvRules.WorkerIdReusedAtOnce(),
      new PlantedKvRules.EarlierClocksIgnored(),
      new PlantedKvRules.ForcedStillGuards(),
      new PlantedKvRules.SeveralLocksOvertakeWaiters(),
      new PlantedKvRules.SeveralLocksGrantedInPart(),
      new PlantedKvRules.DelayIgnored(),
      new PlantedKvRules.GrantsWithoutConfirmation(),
    };
  }

  @InGroup(Group.SIMULATION)
  @ParameterizedTest
  @MethodSource("bugs")
  void randomRunsFindThePlantedBug(SafetyRules bug) {
    for (int seed = 1; seed <= SEEDS; seed++) {
      if (findsBug(seed, bug, Profile.EVERYTHING) || findsBug(seed, bug, Profile.LOCKS)) {
        return;
      }
    }
    fail(bug.getClass().getSimpleName() + " was not found in " + SEEDS + " seeds");
  }

  @Test
  void randomRunFindsAShardThatIsGrantedBeforeItsRelease() {
    Profile profile = Profile.CLIENTS.withShards();
    assertTrue(findsBug(1, new PlantedKvRules.ShardGrantedBeforeRelease(), profile));
    assertFalse(findsBug(1, new SmallShardSteps(), profile));
  }

  private static boolean findsBug(long seed, SafetyRules bug, Profile profile) {
    try {
      new RandomRun(seed, profile, bug, new TreeMap<>()).play();
      return false;
    } catch (AssertionError | Invariant.Broken e) {
      return true;
    }
  }
}

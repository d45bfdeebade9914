package io.lockstep.system.upgrade;

import io.lockstep.kv.command.Level;
import io.lockstep.kv.random.Profile;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * With the same log, this version and the last release compute the same results, state hashes and
 * snapshots at the first level. So both replay a log of the first release alike. {@code
 * -Dlevel.seed=N -Dlevel.seeds=1} runs one seed.
 */
@Execution(ExecutionMode.CONCURRENT)
@InGroup(Group.UPGRADE)
class FirstLevelTest {
  private static final long FIRST_SEED = Long.getLong("level.seed", 1);
  private static final long SEEDS = Long.getLong("level.seeds", 1);
  private static final int ENTRIES = 1_000;

  @Test
  void everyCommandHasTheSameResultAsInTheFirstRelease() throws IOException {
    run(Profile.EVERYTHING);
  }

  @Test
  void commandsOfClientsHaveTheSameResultAsInTheFirstRelease() throws IOException {
    run(Profile.CLIENTS);
  }

  @Test
  void locksAndLeasesAreTheSameAsInTheFirstRelease() throws IOException {
    run(Profile.LOCKS);
  }

  private void run(Profile profile) throws IOException {
    for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
      ReplicaPair pair = new ReplicaPair(Level.FIRST, seed, profile);
      for (int i = 0; i < ENTRIES; i++) {
        pair.applyRandom(UnaryOperator.identity());
      }
    }
  }
}

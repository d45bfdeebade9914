package io.lockstep.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Level;
import io.lockstep.kv.random.Profile;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * With the same log, this version and the third release compute the same results, state hashes and
 * snapshots up to the third level. After the level is raised, a member that started from a snapshot
 * of the release agrees with one that applied the log. {@code -Dlevel.seed=N -Dlevel.seeds=1} runs
 * one seed.
 */
@Execution(ExecutionMode.CONCURRENT)
@InGroup(Group.UPGRADE)
class ThirdLevelTest {
  static final List<Profile> PROFILES = List.of(Profile.EVERYTHING, Profile.CLIENTS, Profile.LOCKS);

  @ParameterizedTest
  @FieldSource("PROFILES")
  void randomLogsHaveTheSameResultsAsInTheThirdRelease(Profile profile) throws IOException {
    Set<String> results = LogsWithQuotas.compareRandomLogs(Level.THIRD, profile);
    List<String> needed =
        List.of("Forbidden", "OutOfBounds", "QuotaReached", "RequestSuperseded", "Reverted");
    assertTrue(results.containsAll(needed), results::toString);
  }

  @Test
  void manyLeasesExpireInTheSameStepsAsInTheThirdRelease() throws IOException {
    LogsWithQuotas.compareExpiryOfManyLeases(Level.THIRD);
  }
}

package io.lockstep.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.random.Profile;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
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
@Tag("slow")
class ThirdLevelTest {
  static final List<Profile> PROFILES = List.of(Profile.EVERYTHING, Profile.CLIENTS, Profile.LOCKS);

  private static final long FIRST_SEED = Long.getLong("level.seed", 1);
  private static final long SEEDS = Long.getLong("level.seeds", 4);
  private static final int ENTRIES_AT_OTHER_LEVELS = 200;
  private static final int ENTRIES_AT_THIRD_LEVEL = 2_000;
  private static final int ENTRIES_PER_ACCESS_CHANGE = 15;
  private static final int ENTRIES_PER_QUOTA_CHANGE = 40;
  private static final int FIRST_ACCESS_CHANGES = 30;

  /** Several times as many as one entry ends. */
  private static final int LEASES_DUE_TOGETHER = 2_500;

  @ParameterizedTest
  @FieldSource("PROFILES")
  void randomLogsHaveTheSameResultsAsInTheThirdRelease(Profile profile) throws IOException {
    Set<String> results = new TreeSet<>();
    for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
      ReplicaPair pair = new ReplicaPair(Release.THIRD, seed, profile).withThirdLevelCommands();
      RandomUsers users = new RandomUsers(seed);
      pair.raise(Level.SECOND);
      for (int i = 0; i < FIRST_ACCESS_CHANGES; i++) {
        pair.apply(users.change());
      }
      run(pair, users, ENTRIES_AT_OTHER_LEVELS);
      pair.raise(Level.THIRD);
      results.addAll(run(pair, users, ENTRIES_AT_THIRD_LEVEL));
      pair.apply(new Request(Principal.NODES, null, new Command.RaiseRevision(1_000_000)));
      run(pair, users, ENTRIES_AT_OTHER_LEVELS);
      pair.upgradeOther();
      pair.raise(Level.NEWEST);
      run(pair, users, ENTRIES_AT_OTHER_LEVELS);
    }
    List<String> needed =
        List.of("Forbidden", "OutOfBounds", "QuotaReached", "RequestSuperseded", "Reverted");
    assertTrue(results.containsAll(needed), results::toString);
  }

  @Test
  void manyLeasesExpireInTheSameStepsAsInTheThirdRelease() throws IOException {
    ReplicaPair pair =
        new ReplicaPair(Release.THIRD, FIRST_SEED, Profile.LOCKS).withThirdLevelCommands();
    pair.raise(Level.THIRD);
    for (int i = 0; i < LEASES_DUE_TOGETHER; i++) {
      Command grant = new Command.LeaseGrant(1_000, i, List.of());
      assertInstanceOf(
          Result.LeaseGranted.class, pair.applyAtOnce(new Request("anonymous", null, grant)));
    }
    for (int i = 0; i < ENTRIES_AT_THIRD_LEVEL / 4; i++) {
      pair.applyRandom(UnaryOperator.identity());
    }
  }

  /** Returns the types of the results. */
  private static Set<String> run(ReplicaPair pair, RandomUsers users, int entries)
      throws IOException {
    Set<String> types = new TreeSet<>();
    for (int i = 1; i <= entries; i++) {
      if (i % ENTRIES_PER_ACCESS_CHANGE == 0) {
        pair.apply(users.change());
      }
      if (i % ENTRIES_PER_QUOTA_CHANGE == 0) {
        pair.apply(users.quotaChange());
      }
      types.add(pair.applyRandom(users::fromSomeClient).getClass().getSimpleName());
    }
    return types;
  }
}

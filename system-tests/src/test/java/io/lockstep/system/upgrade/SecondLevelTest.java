package io.lockstep.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.random.Profile;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * With the same log, this version and the second release compute the same results, state hashes and
 * snapshots up to the second level, with users and permissions. After the level is raised, a member
 * that started from a snapshot of the release agrees with one that applied the log. {@code
 * -Dlevel.seed=N -Dlevel.seeds=1} runs one seed.
 */
@Execution(ExecutionMode.CONCURRENT)
@InGroup(Group.UPGRADE)
class SecondLevelTest {
  static final List<Profile> PROFILES = List.of(Profile.EVERYTHING, Profile.CLIENTS, Profile.LOCKS);

  private static final long FIRST_SEED = Long.getLong("level.seed", 1);
  private static final long SEEDS = Long.getLong("level.seeds", 4);
  private static final int ENTRIES_AT_FIRST_LEVEL = 100;
  private static final int ENTRIES_AT_SECOND_LEVEL = 2_000;
  private static final int ENTRIES_AT_NEWEST_LEVEL = 500;
  private static final int ENTRIES_PER_ACCESS_CHANGE = 15;
  private static final int FIRST_ACCESS_CHANGES = 30;

  @ParameterizedTest
  @FieldSource("PROFILES")
  void randomLogsHaveTheSameResultsAsInTheSecondRelease(Profile profile) throws IOException {
    Set<String> results = new TreeSet<>();
    for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
      ReplicaPair pair = new ReplicaPair(Level.SECOND, seed, profile);
      RandomUsers users = new RandomUsers(seed);
      run(pair, users, ENTRIES_AT_FIRST_LEVEL);
      pair.raise(Level.SECOND);
      for (int i = 0; i < FIRST_ACCESS_CHANGES; i++) {
        pair.apply(users.change());
      }
      results.addAll(run(pair, users, ENTRIES_AT_SECOND_LEVEL));
      pair.upgradeOther();
      pair.raise(Level.NEWEST);
      run(pair, users, ENTRIES_AT_NEWEST_LEVEL);
    }
    List<String> needed = List.of("AccessChanged", "Forbidden", "LockGranted", "Renewed");
    assertTrue(results.containsAll(needed), results::toString);
  }

  /** Returns the types of the results. */
  private static Set<String> run(ReplicaPair pair, RandomUsers users, int entries)
      throws IOException {
    Set<String> types = new TreeSet<>();
    for (int i = 1; i <= entries; i++) {
      Result result =
          i % ENTRIES_PER_ACCESS_CHANGE == 0
              ? pair.apply(users.change())
              : pair.applyRandom(users::fromSomeClient);
      types.add(result.getClass().getSimpleName());
    }
    return types;
  }
}

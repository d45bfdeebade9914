package io.lockstep.kv;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.apply.SafetyRules;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.TreeError;
import io.lockstep.kv.model.ModelLatchesAndPeriods.IntervalRule;
import io.lockstep.kv.random.Profile;
import io.lockstep.kv.random.SmallShardSteps;
import io.lockstep.kv.watch.Event.ShardChange;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Compares long random runs with the slow model: each result, each event and, from time to time,
 * the whole state. {@code -Dkv.seeds=1000} makes a longer test, {@code -Dkv.seed=N -Dkv.seeds=1}
 * runs a single seed.
 */
@Execution(ExecutionMode.CONCURRENT)
class RandomRunTest {
  private static final long FIRST_SEED = Long.getLong("kv.seed", 1);
  private static final long SEEDS = Long.getLong("kv.seeds", 72);

  /** Fewer seeds are enough, because {@link Profile#EVERYTHING} includes these requests. */
  private static final long SEEDS_OF_OTHER_PROFILES = (SEEDS + 4) / 5;

  private static final long SEEDS_OF_SHARDS = (SEEDS + 11) / 12;

  private static final int FEW_SEEDS = 6;
  private static final int LEAST_SEEDS_FOR_COVERAGE = 70;
  private static final int LEAST_OF_EACH_RESULT = 10;

  @Test
  void firstSeedsMatchTheModel() {
    run(Profile.EVERYTHING, FEW_SEEDS);
    run(Profile.EVERYTHING.withTree(), 1);
    run(Profile.EVERYTHING.withShards(), 1, new SmallShardSteps());
  }

  @InGroup(Group.SIMULATION)
  @Test
  void allRequestsMatchTheModel() {
    SortedMap<String, Integer> resultCounts = run(Profile.EVERYTHING, SEEDS);
    if (SEEDS >= LEAST_SEEDS_FOR_COVERAGE) {
      checkCoverage(Result.Success.class, resultCounts);
      checkCoverage(Failure.class, resultCounts);
      assertTrue(resultCounts.getOrDefault("PolledLockQueued", 0) >= LEAST_OF_EACH_RESULT, "polls");
      assertTrue(
          resultCounts.getOrDefault("PolledLockGranted", 0) >= LEAST_OF_EACH_RESULT, "polls");
      assertTrue(
          resultCounts.getOrDefault("LostGrant", 0) >= LEAST_OF_EACH_RESULT,
          () -> "lost grants: " + resultCounts);
      assertTrue(resultCounts.getOrDefault("TogetherLockQueued", 0) >= 100, "several locks");
      assertTrue(resultCounts.getOrDefault("TogetherLockGranted", 0) >= 100, "several locks");
      assertTrue(
          resultCounts.getOrDefault("ConfirmedLockGranted", 0) >= 100,
          () -> "confirmations that grant a lock: " + resultCounts);
      assertTrue(
          resultCounts.getOrDefault("ConfirmedLockQueued", 0) >= 100,
          "confirmations of waiters that are not next");
      for (IntervalRule rule : IntervalRule.values()) {
        assertTrue(
            resultCounts.getOrDefault(rule.name(), 0) >= LEAST_OF_EACH_RESULT,
            () -> rule + " was too rare: " + resultCounts);
      }
    }
  }

  @InGroup(Group.MODEL)
  @Test
  void clientRequestsMatchTheModel() {
    run(Profile.CLIENTS, SEEDS_OF_OTHER_PROFILES);
  }

  @InGroup(Group.MODEL)
  @Test
  void locksAndLeasesMatchTheModel() {
    run(Profile.LOCKS, SEEDS_OF_OTHER_PROFILES);
  }

  @InGroup(Group.SIMULATION)
  @Test
  void treeMatchesTheModel() {
    SortedMap<String, Integer> counts = run(Profile.EVERYTHING.withTree(), SEEDS_OF_OTHER_PROFILES);
    if (SEEDS >= LEAST_SEEDS_FOR_COVERAGE) {
      List<String> names =
          new ArrayList<>(
              List.of(
                  "Applied",
                  "Removed",
                  "Imported",
                  "ImportRefused",
                  "Edited",
                  "EditRefused",
                  "MOVED",
                  "WRONG_PASSWORD"));
      Arrays.stream(TreeError.values()).forEach(error -> names.add(error.name()));
      for (String name : names) {
        assertTrue(
            counts.getOrDefault(name, 0) >= LEAST_OF_EACH_RESULT,
            () -> name + " was too rare: " + counts);
      }
    }
  }

  @InGroup(Group.SIMULATION)
  @Test
  void shardsMatchTheModel() {
    run(Profile.EVERYTHING.withShards(), SEEDS_OF_SHARDS);
  }

  @InGroup(Group.SIMULATION)
  @Test
  void shardsMatchTheModelInSmallSteps() {
    SortedMap<String, Integer> counts =
        run(Profile.EVERYTHING.withShards(), SEEDS_OF_SHARDS, new SmallShardSteps());
    if (SEEDS >= LEAST_SEEDS_FOR_COVERAGE) {
      checkCoverage(Result.OfGroup.class, counts);
      checkCoverage(Failure.OfShards.class, counts);
      for (ShardChange change : ShardChange.values()) {
        assertTrue(
            counts.getOrDefault(change.name(), 0) >= LEAST_OF_EACH_RESULT,
            () -> change + " was too rare: " + counts);
      }
    }
  }

  /**
   * Checks that each result type occurred often enough, because a run tests only the results that
   * it gets. No run is long enough to reach the limits on users, roles or tokens.
   */
  private static void checkCoverage(Class<?> type, SortedMap<String, Integer> resultCounts) {
    for (Class<?> subtype : type.getPermittedSubclasses()) {
      if (subtype == Failure.OfQuota.class) {
        continue; // QuotaRandomTest has the runs with quotas.
      }
      if (subtype == Failure.TooMuchWork.class || subtype == Failure.ExpiryBacklog.class) {
        continue; // They need a large state: see ContractWorkTest and ContractBacklogTest.
      }
      if (subtype == Result.OfGroup.class || subtype == Failure.OfShards.class) {
        continue; // Only the runs with shards have them.
      }
      if (subtype == Result.OfTree.class
          || subtype == Failure.SessionRefused.class
          || subtype == Failure.ImportRefused.class
          || subtype == Failure.EditRefused.class) {
        continue; // Only the runs with the tree have them.
      }
      if (subtype == Failure.TooManyGroups.class || subtype == Failure.TooManyWorkers.class) {
        continue; // They need a thousand joins or more.
      }
      if (subtype == Failure.SequenceWaiting.class) {
        continue; // It needs a restore: see ContractSequencesTest.
      }
      if (subtype == Failure.NotDue.class) {
        continue; // Only a request with a schedule gets it: see ScheduledJobsTest.
      }
      if (subtype == Result.BackupPeriod.class || subtype == Failure.TooManySchedules.class) {
        continue; // ContractBackupsTest has the random runs with schedules.
      }
      if (subtype == Failure.Deadlock.class) {
        continue; // DeadlockRandomTest has the runs with intents.
      }
      if (subtype.isSealed()) {
        checkCoverage(subtype, resultCounts);
        continue;
      }
      int count = resultCounts.getOrDefault(subtype.getSimpleName(), 0);
      int least =
          subtype == Failure.AmbiguousToken.class
              ? 1
              : subtype == Failure.TooManyAccessNames.class ? 0 : LEAST_OF_EACH_RESULT;
      assertTrue(count >= least, () -> subtype.getSimpleName() + " was too rare: " + resultCounts);
    }
  }

  private static SortedMap<String, Integer> run(Profile profile, long seeds) {
    return run(profile, seeds, new SafetyRules());
  }

  private static SortedMap<String, Integer> run(Profile profile, long seeds, SafetyRules rules) {
    SortedMap<String, Integer> resultCounts = new TreeMap<>();
    for (long seed = FIRST_SEED; seed < FIRST_SEED + seeds; seed++) {
      RandomRun run = new RandomRun(seed, profile, rules, resultCounts);
      try {
        run.play();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError(
            "seed " + seed + " of " + profile + ", entry " + run.index + ": " + run.lastRequest, e);
      }
    }
    return resultCounts;
  }
}

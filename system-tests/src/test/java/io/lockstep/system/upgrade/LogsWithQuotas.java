package io.lockstep.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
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

/**
 * Compares this version with the last release, from the third level on, in logs with users and
 * quotas.
 */
final class LogsWithQuotas {
  static final long FIRST_SEED = Long.getLong("level.seed", 1);

  private static final long SEEDS = Long.getLong("level.seeds", 4);
  private static final int ENTRIES_AT_OTHER_LEVELS = 200;
  private static final int ENTRIES_AT_LEVEL_OF_RELEASE = 2_000;
  private static final int ENTRIES_PER_ACCESS_CHANGE = 15;
  private static final int ENTRIES_PER_QUOTA_CHANGE = 40;
  private static final int FIRST_ACCESS_CHANGES = 30;

  /** Several times as many as one entry ends. */
  private static final int LEASES_DUE_TOGETHER = 2_500;

  private LogsWithQuotas() {}

  /**
   * Each log begins one level below the given one, and ends at the newest level. Returns the types
   * of the results at the given level.
   */
  static Set<String> compareRandomLogs(int level, Profile profile) throws IOException {
    Set<String> results = new TreeSet<>();
    for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
      ReplicaPair pair = new ReplicaPair(level, seed, profile);
      RandomUsers users = new RandomUsers(seed);
      pair.raise(level - 1);
      changeAccess(pair, users);
      run(pair, users, ENTRIES_AT_OTHER_LEVELS);
      pair.raise(level);
      if (level >= Level.FOURTH) {
        changeAccess(pair, users.withLevel(level));
      }
      results.addAll(run(pair, users, ENTRIES_AT_LEVEL_OF_RELEASE));
      pair.apply(new Request(Principal.NODES, null, new Command.RaiseRevision(1_000_000)));
      run(pair, users, ENTRIES_AT_OTHER_LEVELS);
      pair.upgradeOther();
      pair.raise(Level.NEWEST);
      run(pair, users, ENTRIES_AT_OTHER_LEVELS);
    }
    return results;
  }

  /** Random entries follow while many leases expire in steps. */
  static void compareExpiryOfManyLeases(int level) throws IOException {
    ReplicaPair pair = new ReplicaPair(level, FIRST_SEED, Profile.LOCKS);
    pair.raise(level);
    for (int i = 0; i < LEASES_DUE_TOGETHER; i++) {
      Command grant = new Command.LeaseGrant(1_000, i, List.of());
      assertInstanceOf(
          Result.LeaseGranted.class, pair.applyAtOnce(new Request("anonymous", null, grant)));
    }
    for (int i = 0; i < ENTRIES_AT_LEVEL_OF_RELEASE / 4; i++) {
      pair.applyRandom(UnaryOperator.identity());
    }
  }

  private static void changeAccess(ReplicaPair pair, RandomUsers users) throws IOException {
    for (int i = 0; i < FIRST_ACCESS_CHANGES; i++) {
      pair.apply(users.change());
    }
  }

  /** Returns the types of the results, and the limits of quotas that were reached. */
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
      Result result = pair.applyRandom(users::fromSomeClient);
      types.add(result.getClass().getSimpleName());
      if (result instanceof Failure.QuotaReached reached) {
        types.add(reached.limit().name());
      }
    }
    return types;
  }
}

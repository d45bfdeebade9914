package io.lockstep.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Role;
import io.lockstep.kv.job.JobTable;
import io.lockstep.kv.random.Profile;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** As {@link NinthLevelTest}, for the tenth release and level. */
@Execution(ExecutionMode.CONCURRENT)
@InGroup(Group.UPGRADE)
class TenthLevelTest {
  private static final Instant START = Instant.parse("2027-01-01T00:00:00Z");
  private static final String ADMINISTRATOR = Principal.ADMINISTRATOR.text();

  @Test
  void commandsOfShardsHaveTheSameResultAsInTheTenthRelease() throws IOException {
    compare(Profile.EVERYTHING.withShards(), "Forbidden", "GroupJoined", "ShardsGivenBack");
  }

  @Test
  void commandsOfTheTreeHaveTheSameResultAsInTheTenthRelease() throws IOException {
    compare(Profile.EVERYTHING.withTree(), "Written", "Edited", "EditRefused", "PartAdded");
  }

  @Test
  void commandsOfClientsHaveTheSameResultAsInTheTenthRelease() throws IOException {
    compare(Profile.CLIENTS, "KeysChanged", "LockGranted", "Reverted", "HISTORY_BYTES");
  }

  @Test
  void commandsOfIdsAndPeriodsHaveTheSameResultAsInTheTenthRelease() throws IOException {
    compare(Profile.EVERYTHING, "SequenceSet", "SequenceBound", "WorkerLeased", "PeriodRunning");
  }

  private void compare(Profile profile, String... needed) throws IOException {
    Set<String> results = LogsWithQuotas.compareRandomLogs(Level.TENTH, profile);
    assertTrue(results.containsAll(List.of(needed)), results::toString);
  }

  @Test
  void manyLeasesExpireInTheSameStepsAsInTheTenthRelease() throws IOException {
    LogsWithQuotas.compareExpiryOfManyLeases(Level.TENTH);
  }

  @Test
  void runsOfJobsTakeTurnsAsInTheTenthRelease() throws IOException {
    Set<String> seen = new RandomJobs(Level.TENTH).compareRuns();
    assertTrue(seen.containsAll(List.of("PeriodRunning", "skipped start")), seen::toString);
  }

  @Test
  void fullTableDropsIdleJobsAsInTheTenthRelease() throws IOException {
    JobTable table = new RandomJobs(Level.TENTH).compareFullTable();
    assertEquals(64, table.jobs().size());
    assertTrue(table.omittedMillis() > 0);
  }

  @Test
  void tokenAgesDuringAStopAndStaysExpiredAsInTheTenthRelease() throws IOException {
    ReplicaPair pair = new ReplicaPair(Level.TENTH, LogsWithQuotas.FIRST_SEED, Profile.LOCKS);
    pair.raise(Level.TENTH);
    long hour = Duration.ofHours(1).toMillis();
    Bytes hash = Bytes.wrap(new byte[32]);
    for (AccessChange change :
        List.of(
            new AccessChange.PutUser("ann", List.of(Role.ROOT), null),
            new AccessChange.AddToken("ann", "t", "", hash, List.of(), hour))) {
      pair.applyAtOnce(
          new Request(
              ADMINISTRATOR, null, new Command.ChangeAccess(0, change), START.toEpochMilli()));
    }

    assertInstanceOf(Result.AccessChanged.class, useTokenAfter(pair, Duration.ofMinutes(59)));
    assertInstanceOf(Failure.Forbidden.class, useTokenAfter(pair, Duration.ofMinutes(61)));
    assertInstanceOf(Failure.Forbidden.class, useTokenAfter(pair, Duration.ZERO));
  }

  /** Only the wall clock advances, as during a stop of all nodes. */
  private static Result useTokenAfter(ReplicaPair pair, Duration stop) throws IOException {
    Command put = new Command.ChangeAccess(0, new AccessChange.PutUser("bob", List.of(), null));
    return pair.applyAtOnce(new Request("ann t", null, put, START.plus(stop).toEpochMilli()));
  }
}

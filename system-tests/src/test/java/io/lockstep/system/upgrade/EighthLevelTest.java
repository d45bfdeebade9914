package io.lockstep.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Level;
import io.lockstep.kv.job.JobTable;
import io.lockstep.kv.job.RunStart;
import io.lockstep.kv.random.Profile;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** As {@link SeventhLevelTest}, for the eighth release and level. */
@Execution(ExecutionMode.CONCURRENT)
@InGroup(Group.UPGRADE)
class EighthLevelTest {
  @Test
  void commandsOfShardsHaveTheSameResultAsInTheEighthRelease() throws IOException {
    compare(Profile.EVERYTHING.withShards(), "Forbidden", "GroupJoined", "ShardsGivenBack");
  }

  @Test
  void commandsOfTheTreeHaveTheSameResultAsInTheEighthRelease() throws IOException {
    compare(Profile.EVERYTHING.withTree(), "Written", "Edited", "EditRefused", "PartAdded");
  }

  @Test
  void commandsOfClientsHaveTheSameResultAsInTheEighthRelease() throws IOException {
    compare(Profile.CLIENTS, "KeysChanged", "LockGranted", "Reverted", "HISTORY_BYTES");
  }

  private void compare(Profile profile, String... needed) throws IOException {
    Set<String> results = LogsWithQuotas.compareRandomLogs(Level.EIGHTH, profile);
    assertTrue(results.containsAll(List.of(needed)), results::toString);
  }

  @Test
  void manyLeasesExpireInTheSameStepsAsInTheEighthRelease() throws IOException {
    LogsWithQuotas.compareExpiryOfManyLeases(Level.EIGHTH);
  }

  @Test
  void schedulesPausesAndFailedStartsAreRecordedAsInTheEighthRelease() throws IOException {
    Set<String> seen = new RandomJobs(Level.EIGHTH).compareRuns();
    Set<String> missing =
        new TreeSet<>(Set.of("NotDue", "paused", "waiters", "SUCCESS", "FAILURE"));
    Stream.of(RunStart.Cause.values()).forEach(cause -> missing.add(cause.name()));
    missing.removeAll(seen);
    assertEquals(Set.of(), missing);
  }

  @Test
  void fullTableDropsIdleJobsAsInTheEighthRelease() throws IOException {
    JobTable table = new RandomJobs(Level.EIGHTH).compareFullTable();
    assertEquals(64, table.jobs().size());
    assertTrue(table.omittedMillis() > 0);
  }
}

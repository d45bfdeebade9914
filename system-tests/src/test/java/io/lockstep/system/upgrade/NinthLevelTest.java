package io.lockstep.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.JobName;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Quota;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.command.QuotaSubject;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.job.Job;
import io.lockstep.kv.job.JobTable;
import io.lockstep.kv.random.Profile;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** As {@link EighthLevelTest}, for the ninth release and level. */
@Execution(ExecutionMode.CONCURRENT)
@InGroup(Group.UPGRADE)
class NinthLevelTest {
  @Test
  void commandsOfShardsHaveTheSameResultAsInTheNinthRelease() throws IOException {
    compare(Profile.EVERYTHING.withShards(), "Forbidden", "GroupJoined", "ShardsGivenBack");
  }

  @Test
  void commandsOfTheTreeHaveTheSameResultAsInTheNinthRelease() throws IOException {
    compare(Profile.EVERYTHING.withTree(), "Written", "Edited", "EditRefused", "PartAdded");
  }

  @Test
  void commandsOfClientsHaveTheSameResultAsInTheNinthRelease() throws IOException {
    compare(Profile.CLIENTS, "KeysChanged", "LockGranted", "Reverted", "HISTORY_BYTES");
  }

  private void compare(Profile profile, String... needed) throws IOException {
    Set<String> results = LogsWithQuotas.compareRandomLogs(Level.NINTH, profile);
    assertTrue(results.containsAll(List.of(needed)), results::toString);
  }

  @Test
  void manyLeasesExpireInTheSameStepsAsInTheNinthRelease() throws IOException {
    LogsWithQuotas.compareExpiryOfManyLeases(Level.NINTH);
  }

  @Test
  void pausesSkippedStartsAndWithdrawalsAreRecordedAsInTheNinthRelease() throws IOException {
    Set<String> seen = new RandomJobs(Level.NINTH).compareRuns();
    String mostSpans = Job.UNPAUSED_MAX + " unpaused spans";
    Set<String> missing = new TreeSet<>(Set.of(mostSpans, "skipped start", "withdrawn schedule"));
    missing.removeAll(seen);
    assertEquals(Set.of(), missing);
  }

  @Test
  void pauseCountsAgainstStoredAnswersAsInTheNinthRelease() throws IOException {
    ReplicaPair pair = new ReplicaPair(Level.NINTH, LogsWithQuotas.FIRST_SEED, Profile.LOCKS);
    pair.raise(Level.NINTH);
    Command user = new Command.ChangeAccess(0, new AccessChange.PutUser("ann", List.of(), null));
    pair.applyAtOnce(new Request(Principal.ADMINISTRATOR.text(), null, user));
    Quota quota =
        new Quota(QuotaSubject.user("ann"), new TreeMap<>(Map.of(QuotaLimit.STORED_ANSWERS, 1L)));
    pair.applyAtOnce(
        new Request(Principal.ADMINISTRATOR.text(), null, new Command.SetQuota(quota)));

    assertInstanceOf(Failure.NameNotFound.class, pair.applyAtOnce(pauseWithKey("first")));
    assertInstanceOf(Failure.QuotaReached.class, pair.applyAtOnce(pauseWithKey("second")));
  }

  private static Request pauseWithKey(String text) {
    RequestKey key = new RequestKey("ann", Bytes.utf8(text), Bytes.utf8("pause"));
    JobName job = new JobName(Bytes.utf8("job"), true);
    return new Request("ann", key, new Command.PauseJob(job, Command.PauseJob.NO_END));
  }

  @Test
  void fullTableDropsIdleJobsAsInTheNinthRelease() throws IOException {
    JobTable table = new RandomJobs(Level.NINTH).compareFullTable();
    assertEquals(64, table.jobs().size());
    assertTrue(table.omittedMillis() > 0);
  }
}

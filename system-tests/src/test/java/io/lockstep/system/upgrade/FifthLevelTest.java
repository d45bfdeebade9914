package io.lockstep.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.BackupReport;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.SessionOrigin;
import io.lockstep.kv.command.TreeLimits;
import io.lockstep.kv.random.Profile;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** As {@link FourthLevelTest}, for the fifth release and level. */
@Execution(ExecutionMode.CONCURRENT)
@InGroup(Group.UPGRADE)
class FifthLevelTest {
  @Test
  void commandsOfShardsHaveTheSameResultAsInTheFifthRelease() throws IOException {
    compare(
        Profile.EVERYTHING.withShards(),
        "Forbidden",
        "GroupJoined",
        "ShardsGivenBack",
        "WorkersDrained",
        "HISTORY_BYTES",
        "OBJECT_BYTES");
  }

  @Test
  void commandsOfTheTreeHaveTheSameResultAsInTheFifthRelease() throws IOException {
    compare(
        Profile.EVERYTHING.withTree(),
        "Connected",
        "Written",
        "Removed",
        "Imported",
        "ImportRefused",
        "SessionRefused");
  }

  @Test
  void commandsOfClientsHaveTheSameResultAsInTheFifthRelease() throws IOException {
    compare(Profile.CLIENTS, "KeysChanged", "LockGranted", "Reverted", "HISTORY_BYTES");
  }

  private void compare(Profile profile, String... needed) throws IOException {
    Set<String> results = LogsWithQuotas.compareRandomLogs(Level.FIFTH, profile);
    assertTrue(results.containsAll(List.of(needed)), results::toString);
  }

  @Test
  void manyLeasesExpireInTheSameStepsAsInTheFifthRelease() throws IOException {
    LogsWithQuotas.compareExpiryOfManyLeases(Level.FIFTH);
  }

  @Test
  void backupsAreScheduledAsInTheFifthRelease() throws IOException {
    ReplicaPair pair = pairAtFifthLevel();
    SplittableRandom random = new SplittableRandom(LogsWithQuotas.FIRST_SEED);
    Set<Result.BackupPeriod.Status> seen = EnumSet.noneOf(Result.BackupPeriod.Status.class);
    long token = 1;
    for (int i = 0; i < 1_000; i++) {
      long time = 1_000_000 + 100L * i;
      Command command =
          switch (random.nextInt(10)) {
            case 0 -> new Command.RetireBackups("a");
            case 1 -> new Command.ReportBackup("a", token, new BackupReport.Working());
            case 2 ->
                new Command.ReportBackup(
                    "a", token, new BackupReport.Failed("upload", random.nextBoolean()));
            case 3 -> new Command.ReportBackup("a", token, new BackupReport.Saved(1, time, "a:/b"));
            default -> new Command.ClaimBackup("a", 2_000, 1_000);
          };
      if (pair.apply(request(command).proposedAt(time)) instanceof Result.BackupPeriod period) {
        seen.add(period.status());
        token = Math.max(token, period.token());
      }
    }
    assertEquals(EnumSet.allOf(Result.BackupPeriod.Status.class), seen);
  }

  @Test
  void fullQuotaRefusesASessionAsInTheFifthRelease() throws IOException {
    ReplicaPair pair = pairAtFifthLevel();
    pair.apply(request(new Command.FirstQuota(1)));
    Bytes hash = Bytes.wrap(new byte[TreeLimits.PASSWORD_HASH_BYTES]);
    Command open = new Command.OpenSession(10_000, hash, new SessionOrigin("", ""));
    assertInstanceOf(Failure.QuotaExceeded.class, pair.apply(request(open)));
  }

  private ReplicaPair pairAtFifthLevel() throws IOException {
    ReplicaPair pair = new ReplicaPair(Level.FIFTH, LogsWithQuotas.FIRST_SEED, Profile.LOCKS);
    pair.raise(Level.FIFTH);
    return pair;
  }

  private static Request request(Command command) {
    return new Request("lockstep", null, command);
  }
}

package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.b;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.AccessChange;
import io.lockstep.kv.command.AccessChange.AddToken;
import io.lockstep.kv.command.AccessChange.PutRole;
import io.lockstep.kv.command.AccessChange.PutUser;
import io.lockstep.kv.command.AccessChange.RemoveRole;
import io.lockstep.kv.command.AccessChange.RemoveToken;
import io.lockstep.kv.command.AccessChange.RemoveUser;
import io.lockstep.kv.command.AccessChange.SetMode;
import io.lockstep.kv.command.AccessToken;
import io.lockstep.kv.command.AuthMode;
import io.lockstep.kv.command.BackupLimits;
import io.lockstep.kv.command.BackupReport;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.ClaimBackup;
import io.lockstep.kv.command.Command.ReportBackup;
import io.lockstep.kv.command.Command.RetireBackups;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Limit;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.BackupPeriod;
import io.lockstep.kv.command.Result.BackupPeriod.Status;
import io.lockstep.kv.command.Role;
import io.lockstep.kv.primitive.BackupSchedule;
import io.lockstep.kv.primitive.BackupSchedule.Moment;
import io.lockstep.kv.snapshot.Chunks;
import io.lockstep.kv.snapshot.KvSnapshot;
import io.lockstep.raft.bytes.Bytes;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Schedules of backups: their claims, their record and their bounds. */
class ContractBackupsTest {
  private static final long HOUR = 3_600_000;
  private static final long TTL = 15_000;
  private static final long NOON = 490_000 * HOUR;
  private static final ClaimBackup CLAIM = new ClaimBackup("default", HOUR, TTL);

  private final TestMachine cluster = TestMachine.newest();

  ContractBackupsTest() {
    cluster.leaderWallMillis = NOON;
  }

  private void pass(long millis) {
    cluster.after(millis).leaderWallMillis += millis;
  }

  private BackupPeriod claim() {
    return cluster.apply(BackupPeriod.class, CLAIM);
  }

  private Result report(BackupPeriod claim, BackupReport report) {
    return cluster.apply(new ReportBackup("default", claim.token(), report));
  }

  private Result save(BackupPeriod claim) {
    return report(claim, new BackupReport.Saved(7, claim.timeMillis(), "host:/backups"));
  }

  private BackupSchedule schedule() {
    return cluster.view().backups().require("default");
  }

  @Test
  void periodHasOneClaimAndThenOneBackup() {
    BackupPeriod first = claim();
    pass(1_000);
    assertEquals(
        new BackupPeriod("default", Status.RUNNING, 0, NOON + 1_000, TTL - 1_000), claim());
    assertEquals(new Result.Done(), save(first));
    assertEquals(new Result.Done(), save(first));
    assertEquals(new BackupPeriod("default", Status.DONE, 0, NOON + 1_000, HOUR - 1_000), claim());
    pass(HOUR - 1_000);
    assertEquals(Status.CLAIMED, claim().status());
  }

  @Test
  void silentSchedulerLosesItsClaimOnlyToAnother() {
    BackupPeriod first = claim();
    pass(TTL);
    assertEquals(new Result.Done(), report(first, new BackupReport.Working()));
    assertEquals(Status.RUNNING, claim().status());
    pass(TTL);
    assertEquals(Status.CLAIMED, claim().status());
    assertEquals(new Failure.ClaimLost(first.token()), save(first));
    assertNull(schedule().last());
  }

  @Test
  void failureIsRecordedAndFreesThePeriodUnlessTheSchedulerRetries() {
    BackupPeriod first = claim();
    report(first, new BackupReport.Failed("upload", true));
    assertTrue(schedule().isFailing());
    assertEquals(Status.RUNNING, claim().status());
    report(first, new BackupReport.Failed("upload again", false));
    save(claim());
    assertFalse(schedule().isFailing());
    assertEquals("upload again", requireNonNull(schedule().failure()).reason());
  }

  @Test
  void clockThatIsBehindRepeatsNoPeriodAndClockThatWasFarAheadStopsNoBackup() {
    save(claim());
    cluster.leaderWallMillis -= 60_000;
    assertEquals(Status.DONE, claim().status());
    cluster.leaderWallMillis = NOON + 9_000 * HOUR;
    save(claim());
    cluster.leaderWallMillis = NOON + HOUR;
    assertEquals(Status.CLAIMED, claim().status());
    assertTrue(schedule().isOverdue(new Moment(NOON + 3 * HOUR, cluster.now + 2 * HOUR)));
  }

  @Test
  void schedulerCannotCompleteALaterPeriod() {
    report(claim(), new BackupReport.Saved(7, NOON + HOUR, "host:/backups"));
    assertEquals(NOON, schedule().since().wallMillis());
  }

  @Test
  void backupIsOverdueAfterOneAndAHalfPeriods() {
    save(claim());
    assertFalse(schedule().isOverdue(new Moment(NOON + HOUR * 3 / 2, cluster.now)));
    assertTrue(schedule().isOverdue(new Moment(NOON + HOUR * 3 / 2 + 1, cluster.now)));
  }

  @Test
  void fullQuotaRefusesNoBackup() {
    cluster.apply(TestMachine.put("large", "x".repeat(10_000)));
    cluster.setLimit(Limit.QUOTA_BYTES, 1);
    cluster.apply(Failure.QuotaExceeded.class, new Command.ClaimOnce(b("job"), b("p"), TTL, 1));
    assertEquals(new Result.Done(), save(claim()));
  }

  @Test
  void numberOfSchedulesIsBoundedAndRetiringMakesRoom() {
    for (int i = 0; i < BackupLimits.SCHEDULES_MAX; i++) {
      cluster.apply(BackupPeriod.class, new ClaimBackup("s" + i, HOUR, TTL));
    }
    cluster.apply(Failure.TooManySchedules.class, CLAIM);
    cluster.apply(Result.Done.class, new RetireBackups("s0"));
    cluster.apply(Failure.NameNotFound.class, new RetireBackups("s0"));
    assertEquals(Status.CLAIMED, claim().status());
  }

  @Test
  void invalidNameOrDurationIsMalformed() {
    cluster.apply(Failure.MalformedCommand.class, new ClaimBackup("../a", HOUR, TTL));
    cluster.apply(Failure.MalformedCommand.class, new ClaimBackup("a", 0, TTL));
    cluster.apply(Failure.MalformedCommand.class, new ClaimBackup("a", HOUR, HOUR));
  }

  @Test
  void retryOfAnEndedClaimIsRefused() {
    save((BackupPeriod) cluster.submit("key", CLAIM).result());
    assertInstanceOf(Failure.ClaimLost.class, cluster.submit("key", CLAIM).result());
  }

  @Test
  void restoreKeepsTheScheduleWithoutItsBackup() {
    save(claim());
    TestMachine restored = cluster.restored(0);
    restored.leaderWallMillis = NOON + 1;
    assertEquals(
        BackupSchedule.unused(HOUR, schedule().since()), restored.view().backups().get("default"));
    assertEquals(Status.CLAIMED, restored.apply(BackupPeriod.class, CLAIM).status());
  }

  @Test
  void levelFourHasNoSchedules() {
    TestMachine old = new TestMachine();
    old.apply(new Command.RaiseLevel(Level.FOURTH));
    assertEquals(new Failure.LevelTooLow(Level.FIFTH), old.apply(CLAIM));
  }

  @Test
  void randomSchedulersCompleteNoPeriodTwiceAndSnapshotsKeepTheRecord() {
    Random random = new Random(1);
    BackupPeriod[] claims = new BackupPeriod[3];
    Set<Long> completed = new HashSet<>();
    for (int step = 0; step < 2_000; step++) {
      pass(random.nextInt(20) == 0 ? random.nextLong(HOUR) : random.nextLong(TTL));
      int scheduler = random.nextInt(claims.length);
      BackupPeriod held = claims[scheduler];
      if (held == null || held.status() != Status.CLAIMED) {
        claims[scheduler] = claim();
      } else if (random.nextBoolean()) {
        report(held, new BackupReport.Failed("failure " + step, random.nextBoolean()));
      } else {
        assertTrue(save(held) instanceof Failure || completed.add(held.timeMillis() / HOUR));
        claims[scheduler] = null;
      }
      KvView read = Chunks.restored(Chunks.of((KvSnapshot) cluster.machine.snapshot())).view();
      assertEquals(schedule(), read.backups().get("default"));
    }
    assertTrue(completed.size() > 30, "completed periods: " + completed.size());
  }

  private BackupPeriod claimAfterRevocation() {
    return cluster.apply(BackupPeriod.class, new ClaimBackup("default", HOUR, TTL, true));
  }

  private void assertMakesABackupDue(boolean expected, AccessChange change) {
    cluster.administer(change);
    pass(10_000);
    assertEquals(Status.DONE, claim().status(), "the period keeps its backup");
    BackupPeriod further = claimAfterRevocation();
    assertEquals(expected ? Status.CLAIMED : Status.DONE, further.status(), change::toString);
    save(further);
  }

  @Test
  void onlyAChangeThatTakesRightsAwayMakesABackupDue() {
    save(claim());
    Permission read = new Permission(ObjectKind.KEY, Permission.ALL_NAMES, true, false, false);
    Bytes hash = b("h".repeat(AccessToken.HASH_BYTES));
    assertMakesABackupDue(false, new PutRole(new Role("r", List.of())));
    assertMakesABackupDue(false, new PutRole(new Role("r", List.of(read))));
    assertMakesABackupDue(false, new PutUser("u", List.of(), null));
    assertMakesABackupDue(false, new PutUser("u", List.of("r"), b("first password")));
    assertMakesABackupDue(false, new AddToken("u", "t", "", hash, List.of(), 0));
    assertMakesABackupDue(false, new SetMode(AuthMode.OBSERVE));
    assertMakesABackupDue(true, new RemoveToken("u", "t"));
    assertMakesABackupDue(true, new PutUser("u", List.of("r"), b("second password")));
    assertMakesABackupDue(true, new PutUser("u", List.of(), null));
    assertMakesABackupDue(true, new PutRole(new Role("r", List.of())));
    assertMakesABackupDue(true, new RemoveRole("r"));
    assertMakesABackupDue(true, new RemoveUser("u"));
    cluster.administer(new SetMode(AuthMode.ENFORCE));
    assertNotNull(schedule().revocations());
  }

  private void revoke() {
    cluster.administer(new PutUser("u", List.of(), null));
    cluster.administer(new RemoveUser("u"));
  }

  @Test
  void endlessBurstOfRevocationsGetsItsBackupAfterFiveMinutes() {
    save(claim());
    for (int seconds = 0; seconds < 300; seconds += 5) {
      revoke();
      assertEquals(Status.RUNNING, claimAfterRevocation().status());
      pass(5_000);
    }
    assertEquals(
        schedule(), Chunks.restored(Chunks.of(cluster.machine)).view().backups().get("default"));
    assertEquals(Status.CLAIMED, claimAfterRevocation().status());
  }

  @Test
  void revocationDuringABackupNeedsAnotherOne() {
    BackupPeriod claim = claim();
    revoke();
    save(claim);
    pass(10_000);
    assertEquals(Status.CLAIMED, claimAfterRevocation().status());
  }

  @Test
  void repeatedUploadOfAnEarlierFileDoesNotCoverARevocation() {
    BackupPeriod first = claim();
    report(first, new BackupReport.Failed("the upload failed", false));
    revoke();
    pass(10_000);
    report(claim(), new BackupReport.Saved(7, first.timeMillis(), "host:/backups"));
    assertEquals(Status.CLAIMED, claimAfterRevocation().status());
  }
}

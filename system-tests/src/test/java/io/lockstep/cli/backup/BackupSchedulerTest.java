package io.lockstep.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.cli.backup.SimulatedMachine.Fault;
import java.io.File;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One problem at a time for {@code backup run}, on a simulated clock. */
class BackupSchedulerTest extends BackupSimulation {
  private static void assertHas(String text, String part) {
    assertTrue(text.contains(part), text);
  }

  private long periodHours() {
    return Duration.ofMillis(cluster.schedule().everyMillis()).toHours();
  }

  @Test
  void failingUploadKeepsTheFolderWithinItsRules() throws Exception {
    first.fault = Fault.UPLOAD_FAILS;
    start(first, "--every=1h --keep=2");
    pass("510m");
    assertEquals(2, first.backups().size());
    assertHas(first.backups().getLast().getName(), "T080000Z");
  }

  @Test
  void diskThatFailedUploadsHaveFilledShowsTheirCauseAndHealsWithThem() throws Exception {
    first.fault = Fault.UPLOAD_FAILS;
    first.uploadMoves = true;
    first.leaveRoomFor(cluster.backup().length * 7L / 2);
    start(first, "--every=1h");
    pass("510m");
    assertEquals(3, first.backups().size());
    assertHas(cluster.reasons.getLast(), "exited with status 3");

    first.fault = Fault.NONE;
    pass("16m");
    assertTrue(cluster.isHealthy());
    assertEquals(4, first.uploaded.size());
  }

  @Test
  void fullDiskCostsNoKeptBackupAndALowerKeepHealsIt() throws Exception {
    SimulatedProcess keepsAll = start(first, "--every=1h --keep=all");
    pass("270m");
    List<File> kept = first.backups();
    first.leaveRoomFor(0);
    pass("3h");
    assertEquals(kept, first.backups());
    assertHas(cluster.reasons.getLast(), "would leave less than 4.0 MiB free");

    keepsAll.kill();
    start(first, "--every=1h --keep=2");
    pass("1m");
    assertTrue(cluster.isHealthy());
  }

  @Test
  void diskWithoutANodeHasAReserveOnlyOnRequest() throws Exception {
    first.hasNode = false;
    first.leaveRoomFor(0);
    SimulatedProcess reserving = start(first, "--every=1h --min-free=4MiB");
    pass("1m");
    assertEquals(List.of(), first.backups());

    reserving.kill();
    start(first, "--every=1h");
    pass("30m");
    assertEquals(1, first.backups().size());
  }

  @Test
  void dailyJobBesideAnHourlyOneGetsItsFilesAndLeavesThePeriod() throws Exception {
    start(first, "--every=1h --keep=1");
    for (int day = 1; day <= 2; day++) {
      pass(day == 1 ? "31m" : "1d");
      start(second, "--every=24h --once");
      pass("1m");
      assertEquals(day, second.backups().size());
      assertEquals(1, periodHours());
    }
    assertHas(second.log(), "give it its own --name");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void longerPeriodReplacesThatOfAJobThatHasEnded(boolean samePlace) throws Exception {
    start(first, "--every=1h --once");
    pass("1m");
    start(samePlace ? first : second, "--every=6h");
    pass(samePlace ? "1m" : "7h");
    assertEquals(6, periodHours());
    assertTrue(cluster.isHealthy());
  }

  @ParameterizedTest
  @CsvSource({
    "UPLOAD_HANGS, 60, upload command",
    "UPLOAD_HANGS, 1, upload command",
    "DOWNLOAD_HANGS, 60, download"
  })
  void hangCostsOnePeriodAndItsStepIsReported(Fault fault, int minutes, String step)
      throws Exception {
    first.fault = fault;
    start(first, "--every=" + minutes + "m");
    start(second, "--keep=1 --every=" + minutes + "m");
    clock.pass(Duration.ofMinutes(minutes).multipliedBy(31).dividedBy(2));
    assertEquals(15, second.uploaded.size());
    assertHas(cluster.reasons.getFirst(), step);
    assertHas(cluster.reasons.getFirst(), "has not ended within");
  }

  @Test
  void uploadThatTimesOutFreesThePeriodAtOnce() throws Exception {
    first.fault = Fault.UPLOAD_HANGS;
    start(first, "--every=1h --upload-timeout=10m");
    start(second, "--every=1h");
    pass("12m");
    assertEquals(1, second.uploaded.size());
  }

  @Test
  void uploadsThatTakeSeveralPeriodsSucceedAndAreRecorded() throws Exception {
    for (SimulatedMachine machine : List.of(first, second)) {
      machine.uploadTime = Duration.ofMinutes(4);
      start(machine, "--every=1m");
    }
    pass("30m");
    assertFalse(cluster.schedule().isFailing());
    assertTrue(cluster.schedule().ageMillis(cluster.now()) < Duration.ofMinutes(9).toMillis());
    assertFalse((first.log() + second.log()).contains("has failed"));
  }

  @Test
  void failedSchedulerLetsAHealthyOneClaimFirst() throws Exception {
    first.fault = Fault.UPLOAD_FAILS;
    start(first, "--every=20s");
    start(second, "--every=20s");
    pass("110s");
    assertEquals(6, second.uploaded.size());
    assertEquals(3, cluster.reasons.size());
  }

  @Test
  void lastingFailureIsRetriedFourTimesInAPeriod() throws Exception {
    first.leaveRoomFor(100);
    start(first, "--every=24h");
    pass("1d");
    cluster.reasons.clear();
    pass("1d");
    assertEquals(4, cluster.reasons.size());
  }

  @Test
  void schedulerWhoseJavaWasUpdatedExitsAndSaysSo() throws Exception {
    first.fault = Fault.JAVA_UPDATED;
    SimulatedProcess process = start(first, "--every=1h");
    pass("1m");
    assertEquals(1, process.error.status());
    assertHas(cluster.reasons.getLast(), "Java was updated");
  }

  @Test
  void schedulerReturnsToAReplacedClusterIfNoOtherAnswers() throws Exception {
    start(first, "--every=1h").refusesCluster = true;
    pass("14m");
    assertFalse(cluster.isHealthy());
    pass("2m");
    assertTrue(cluster.isHealthy());
  }

  @Test
  void schedulerOutlivesAFullDiskOfTheCluster() throws Exception {
    cluster.failure = 507;
    start(first, "--every=1h");
    pass("1m");
    cluster.failure = 0;
    pass("1m");
    assertTrue(cluster.isHealthy());
  }

  @Test
  void defaultRulesKeepTheLastBackupsOfAShortPeriod() throws Exception {
    start(first, "--every=2m");
    pass("29m");
    assertEquals(
        first.uploaded.subList(3, 15), first.backups().stream().map(File::toPath).toList());
  }

  @Test
  void burstOfRevocationsCausesOneBackupAndCostsNoKeptOne() throws Exception {
    start(first, "--every=1h --keep=2");
    pass("61m");
    List<File> kept = first.backups();
    for (int burst = 1; burst <= 3; burst++) {
      for (int i = 0; i < 20; i++) {
        cluster.revoke();
        pass("5s");
      }
      pass("10m");
      assertEquals(2 + burst, first.uploaded.size());
      assertEquals(3, first.backups().size());
      assertTrue(first.backups().containsAll(kept));
      assertNull(cluster.schedule().revocations());
    }
    pass("30m");
    assertEquals(List.of(kept.getLast(), first.uploaded.getLast().toFile()), first.backups());
  }
}

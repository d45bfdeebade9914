package io.lockstep.ops.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.kv.TestMachine;
import io.lockstep.kv.command.BackupReport;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Result.BackupPeriod;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackupMetersTest {
  private final TestMachine machine = TestMachine.newest();
  private final NodeMetrics metrics = new NodeMetrics(found -> {});

  private List<String> series() {
    return metrics.text().lines().filter(line -> line.startsWith("lockstep_backup")).toList();
  }

  @Test
  void seriesShowALateScheduleAndEndWhenItIsRetired() {
    machine.leaderWallMillis = 1_000_000;
    BackupMeters.bind(metrics, machine::view, () -> machine.leaderWallMillis);
    assertEquals(List.of(), series());
    BackupPeriod claim =
        machine.apply(BackupPeriod.class, new Command.ClaimBackup("a", 3_600_000, 15_000));
    assertEquals(expected(0, 0, 0), series());

    machine.apply(
        new Command.ReportBackup("a", claim.token(), new BackupReport.Failed("x", false)));
    machine.leaderWallMillis += 7_200_000;
    assertEquals(expected(7_200, 1, 1), series());

    machine.apply(new Command.RetireBackups("a"));
    assertEquals(List.of(), series());
  }

  private static List<String> expected(double age, double failing, double overdue) {
    return List.of(
        "lockstep_backup_age_seconds{schedule=\"a\"} " + age,
        "lockstep_backup_failing{schedule=\"a\"} " + failing,
        "lockstep_backup_overdue{schedule=\"a\"} " + overdue);
  }
}

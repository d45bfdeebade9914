package io.lockstep.http.findings;

import io.lockstep.frontend.request.Utf8;
import io.lockstep.kv.KvView;
import io.lockstep.kv.primitive.BackupSchedule.FailedAttempt;
import io.lockstep.kv.primitive.BackupSchedule.Moment;
import java.util.ArrayList;
import java.util.List;

/** Finds the schedules of backups that are overdue, or whose last attempt has failed. */
final class BackupFindings {
  private BackupFindings() {}

  static List<Finding> of(KvView view, long wallMillis) {
    Moment now = new Moment(wallMillis, view.clusterTimeMillis());
    List<Finding> findings = new ArrayList<>();
    for (var entry : view.backups()) {
      String name = entry.key();
      Finding.Subject subject = Finding.Subject.named("backup_schedule", name);
      FailedAttempt failure = entry.value().failure();
      if (entry.value().isOverdue(now)) {
        findings.add(
            new Finding(
                FindingCode.BACKUP_OVERDUE,
                subject,
                "The backup of the schedule '"
                    + name
                    + "' is overdue. Check that 'lockstep backup run' is running, or end the"
                    + " schedule with 'lockstep backup retire "
                    + name
                    + "'."));
      }
      if (failure != null && entry.value().isFailing()) {
        findings.add(
            new Finding(
                FindingCode.BACKUP_FAILING,
                subject,
                "The last backup of the schedule '"
                    + name
                    + "' has failed: "
                    + Utf8.printable(failure.reason())
                    + "."));
      }
    }
    return findings;
  }
}

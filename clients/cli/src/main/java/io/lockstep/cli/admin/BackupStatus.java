package io.lockstep.cli.admin;

import io.lockstep.cli.common.Durations;
import io.lockstep.client.Json;
import java.time.Duration;
import java.util.List;

/** The lines of {@code status} about backups. The node itself writes the warnings. */
final class BackupStatus {
  private static final String LABEL = "Backup   ";

  private BackupStatus() {}

  static List<String> lines(Json cluster) {
    if (!cluster.has("backups")) {
      return List.of(); // The node has no state yet.
    }
    List<Json> schedules = cluster.list("backups");
    return schedules.isEmpty()
        ? List.of(LABEL + "no schedule; 'lockstep backup run' takes backups regularly")
        : schedules.stream().map(BackupStatus::line).toList();
  }

  private static String line(Json schedule) {
    String start = LABEL + schedule.text("name") + ", every " + duration(schedule, "every_ms");
    Json last = schedule.get("last");
    return last.isObject()
        ? start
            + ": revision "
            + last.number("revision")
            + ", "
            + duration(last, "age_ms")
            + " ago, at "
            + last.text("place")
        : start + ": none yet";
  }

  private static String duration(Json object, String field) {
    return Durations.format(Duration.ofMillis(object.number(field)));
  }
}

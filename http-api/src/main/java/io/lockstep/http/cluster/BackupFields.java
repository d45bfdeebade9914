package io.lockstep.http.cluster;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Times;
import io.lockstep.kv.KvView;
import io.lockstep.kv.primitive.BackupSchedule;
import io.lockstep.kv.primitive.BackupSchedule.Backup;
import io.lockstep.kv.primitive.BackupSchedule.FailedAttempt;
import io.lockstep.kv.primitive.BackupSchedule.Moment;

/** Describes the schedules of backups in {@code /v1/cluster}. */
final class BackupFields {
  private BackupFields() {}

  /** Writes the field {@code backups}. */
  static void write(JsonWriter json, KvView view, long wallMillis) {
    Moment now = new Moment(wallMillis, view.clusterTimeMillis());
    json.name("backups").beginArray();
    for (var entry : view.backups()) {
      BackupSchedule schedule = entry.value();
      json.begin()
          .field("name", entry.key())
          .field("every_ms", schedule.everyMillis())
          .field("overdue", schedule.isOverdue(now))
          .field("failing", schedule.isFailing());
      Backup last = schedule.last();
      if (last != null) {
        json.name("last").begin().field("time", Times.text(schedule.since().wallMillis()));
        json.field("age_ms", schedule.ageMillis(now));
        json.field("revision", last.revision()).field("place", last.place()).end();
      }
      FailedAttempt failure = schedule.failure();
      if (failure != null) {
        json.name("last_failure").begin().field("time", Times.text(failure.wallMillis()));
        json.field("reason", failure.reason()).end();
      }
      json.end();
    }
    json.endArray();
  }
}

package io.lockstep.ops.metrics;

import io.lockstep.kv.KvView;
import io.lockstep.kv.primitive.BackupSchedule;
import io.lockstep.kv.primitive.BackupSchedule.Moment;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleBiFunction;

/** The metrics of the schedules of backups. Their series come and go with the schedules. */
public final class BackupMeters {
  private final NodeMetrics metrics;
  private final Supplier<KvView> views;
  private final LongSupplier wallMillis;

  private BackupMeters(NodeMetrics metrics, Supplier<KvView> views, LongSupplier wallMillis) {
    this.metrics = metrics;
    this.views = views;
    this.wallMillis = wallMillis;
  }

  /** Registers the metrics. Each scrape reads them on a worker thread. */
  public static void bind(NodeMetrics metrics, Supplier<KvView> views, LongSupplier wallMillis) {
    BackupMeters meters = new BackupMeters(metrics, views, wallMillis);
    meters.gauge(
        "lockstep.backup.age.seconds",
        "The time since the last good backup, or since the start of a schedule without one",
        (schedule, now) -> schedule.ageMillis(now) / 1_000.0);
    meters.gauge(
        "lockstep.backup.overdue",
        "1 if the next backup is late by half a period, and by at least a minute",
        (schedule, now) -> schedule.isOverdue(now) ? 1 : 0);
    meters.gauge(
        "lockstep.backup.failing",
        "1 if no good backup has followed the last failure",
        (schedule, _) -> schedule.isFailing() ? 1 : 0);
  }

  private void gauge(
      String name, String description, ToDoubleBiFunction<BackupSchedule, Moment> value) {
    MultiGauge gauge =
        MultiGauge.builder(name).description(description).register(metrics.registry());
    metrics.beforeScrape(() -> gauge.register(rows(value), true));
  }

  private List<MultiGauge.Row<?>> rows(ToDoubleBiFunction<BackupSchedule, Moment> value) {
    KvView view = views.get();
    Moment now = new Moment(wallMillis.getAsLong(), view.clusterTimeMillis());
    List<MultiGauge.Row<?>> rows = new ArrayList<>();
    for (var entry : view.backups()) {
      Tags tags = Tags.of("schedule", entry.key());
      rows.add(MultiGauge.Row.of(tags, value.applyAsDouble(entry.value(), now)));
    }
    return rows;
  }
}

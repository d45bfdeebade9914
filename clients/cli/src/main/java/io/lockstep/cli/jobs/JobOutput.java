package io.lockstep.cli.jobs;

import io.lockstep.cli.common.Fields;
import io.lockstep.cli.common.Table;
import io.lockstep.cli.common.Times;
import io.lockstep.client.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes jobs and their runs. Due times keep the offset of the schedule's zone. */
final class JobOutput {
  /** A column with a {@code needs} appears only if a row has that field. */
  private record Column(String heading, String needs, Function<Json, Object> cell) {
    Column(String heading, Function<Json, Object> cell) {
      this(heading, "", cell);
    }
  }

  private static final List<String> BY_IMPORTANCE =
      List.of(
          "LAST SUCCESS",
          "RESULT",
          "NEXT DUE",
          "SCHEDULE",
          "EVERY",
          "MISSED",
          "PAUSED UNTIL",
          "DURATION",
          "OWNER",
          "REFUSED");

  private JobOutput() {}

  /** All columns, in the order that scripts expect. */
  static Table list(List<Json> jobs, Times times) {
    return table(jobs, jobColumns(times));
  }

  /** The jobs with problems first, and the columns that have a value and fit. */
  static Table fitted(List<Json> jobs, Times times, int width) {
    List<Json> rows = jobs.stream().sorted(Comparator.comparing(job -> !hasProblem(job))).toList();
    List<Column> all = jobColumns(times);
    List<String> chosen = new ArrayList<>(List.of("NAME", "STATE"));
    Supplier<Table> table =
        () -> table(rows, all.stream().filter(c -> chosen.contains(c.heading)).toList());
    for (String heading : BY_IMPORTANCE) {
      Column column = all.stream().filter(c -> c.heading.equals(heading)).findAny().orElseThrow();
      chosen.add(heading);
      if (rows.stream().allMatch(row -> Objects.toString(column.cell.apply(row), "").isEmpty())
          || table.get().width() > width) {
        chosen.remove(heading);
      }
    }
    return table.get();
  }

  static boolean hasProblem(Json job) {
    return !problems(job).isEmpty();
  }

  private static List<String> problems(Json job) {
    return Stream.of("overrunning", "failing", "late", "conflicting").filter(job::flag).toList();
  }

  private static List<Column> jobColumns(Times times) {
    return List.of(
        new Column("NAME", job -> Fields.bytes(job, "name")),
        new Column("STATE", job -> state(job)),
        new Column("EVERY", job -> Fields.duration(job, "every_ms")),
        new Column("LAST SUCCESS", job -> lastSuccess(job, times)),
        new Column("DURATION", job -> Fields.duration(job.get("run"), "duration_ms")),
        new Column("OWNER", job -> Fields.text(job.get("run"), "owner")),
        new Column("REFUSED", job -> Fields.text(job.get("run"), "refused")),
        new Column("RESULT", job -> Fields.result(job.get("run"))),
        new Column("SCHEDULE", "schedule", job -> schedule(job, "schedule")),
        new Column("NEXT DUE", "schedule", job -> Fields.text(job, "next_due")),
        new Column("MISSED", "schedule", JobOutput::missed),
        new Column("PAUSED UNTIL", "paused_until", job -> Fields.time(job, "paused_until", times)));
  }

  static Table runs(List<Json> runs, Times times) {
    return table(
        runs,
        List.of(
            new Column("START", run -> Fields.time(run, "start_time", times)),
            new Column("DURATION", run -> Fields.duration(run, "duration_ms")),
            new Column("OWNER", run -> Fields.text(run, "owner")),
            new Column("PERIOD", run -> Fields.text(run, "period")),
            new Column("TOKEN", run -> run.number("token")),
            new Column("REFUSED", run -> run.number("refused")),
            new Column("RESULT", Fields::result),
            new Column("DUE", "due", run -> Fields.text(run, "due")),
            new Column("MANUAL", "manual", run -> run.flag("manual") ? "yes" : "")));
  }

  private static Table table(List<Json> rows, List<Column> columns) {
    List<Column> shown =
        columns.stream()
            .filter(c -> c.needs.isEmpty() || rows.stream().anyMatch(row -> row.has(c.needs)))
            .toList();
    Table table = new Table(shown.stream().map(Column::heading).toArray(String[]::new));
    rows.forEach(row -> table.row(shown.stream().map(c -> c.cell.apply(row)).toArray()));
    return table;
  }

  /** The lines above the runs of one job. */
  static List<String> summary(Json job, Times times) {
    List<String> lines = new ArrayList<>();
    lines.add("State: " + state(job) + ". Last success: " + lastSuccess(job, times) + ".");
    if (job.has("paused_until")) {
      lines.add("Paused until " + Fields.time(job, "paused_until", times) + ".");
    }
    if (job.has("schedule")) {
      lines.add(
          "Schedule: %s. Grace: %s. Next due: %s."
              .formatted(
                  schedule(job, "schedule"),
                  Fields.duration(job.get("schedule"), "grace_ms"),
                  job.text("next_due", "never")));
    }
    List<Json> missed = job.list("missed");
    if (!missed.isEmpty()) {
      lines.add(
          missed.stream().map(Json::asText).collect(Collectors.joining(", ", "Missed: ", ".")));
    }
    if (job.has("last_skipped_start")) {
      Json start = job.get("last_skipped_start");
      String owner = start.text("owner", "");
      lines.add(
          "Last start that found its period done: %s%s, for the period %s."
              .formatted(
                  Fields.time(start, "start_time", times),
                  owner.isEmpty() ? "" : ", by " + owner,
                  Fields.bytes(start, "period")));
    }
    return lines;
  }

  static Optional<String> warning(Json job) {
    if (!job.has("other_schedule")) {
      return Optional.empty();
    }
    return Optional.of(
        "hosts state different schedules for the job '%s', %s and %s: give all hosts the same one"
            .formatted(
                Fields.bytes(job, "name"),
                schedule(job, "schedule"),
                schedule(job, "other_schedule")));
  }

  private static String state(Json job) {
    List<String> words = new ArrayList<>(List.of(job.text("state")));
    if (hasProblem(job)) {
      words.remove("ok");
      words.addAll(problems(job));
    }
    return Stream.concat(words.stream(), Stream.of("paused").filter(job::flag))
        .distinct()
        .collect(Collectors.joining(", "));
  }

  private static String lastSuccess(Json job, Times times) {
    return job.has("last_success")
        ? Fields.time(job.get("last_success"), "start_time", times)
        : "none";
  }

  private static String schedule(Json job, String field) {
    Json schedule = job.get(field);
    return job.has(field) ? schedule.text("cron") + " in " + schedule.text("zone") : "";
  }

  /** The newest missed due time, and the number of the others that the node has listed. */
  private static String missed(Json job) {
    List<Json> missed = job.list("missed");
    if (missed.isEmpty()) {
      return "";
    }
    return missed.get(0).asText() + (missed.size() > 1 ? " +" + (missed.size() - 1) : "");
  }
}

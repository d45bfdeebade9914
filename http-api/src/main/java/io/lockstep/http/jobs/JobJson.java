package io.lockstep.http.jobs;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Times;
import io.lockstep.frontend.resource.RunHeaders;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.JobSchedule;
import io.lockstep.kv.job.Job;
import io.lockstep.kv.job.JobCalendar;
import io.lockstep.kv.job.Run;
import io.lockstep.kv.job.SkippedStart;
import io.lockstep.kv.lock.LockProblem;
import io.lockstep.service.job.JobHealth;
import io.lockstep.service.job.Timetable;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes a job and its runs. */
final class JobJson {
  private static final int DUE_TIMES_CHECKED_MIN = 10;

  private final Job job;
  private final JobHealth health;
  private final long now;

  JobJson(Job job, KvView view, long now) {
    this.job = job;
    this.health = new JobHealth(job, view, now);
    this.now = now;
  }

  /** How many due times of a job are checked for a missed run. */
  static int dueTimesChecked(int runs) {
    return Math.max(DUE_TIMES_CHECKED_MIN, runs);
  }

  /** Writes the fields into an open object, with at most {@code runs} runs. */
  JsonWriter write(JsonWriter json, int runs) {
    List<LockProblem> problems = health.problems();
    json.key("name", job.name().text())
        .field("kind", job.name().kind().text())
        .field("state", state(problems))
        .field("problem", !problems.isEmpty())
        .field("late", problems.contains(LockProblem.LATE))
        .field("failing", problems.contains(LockProblem.FAILING))
        .field("overrunning", problems.contains(LockProblem.OVERRUNNING))
        .field("conflicting", problems.contains(LockProblem.CONFLICTING))
        .field("paused", health.isPaused());
    if (health.isPaused() && job.pausedUntilMillis() < Command.PauseJob.NO_END) {
      json.field("paused_until", Times.text(job.pausedUntilMillis()));
    }
    if (job.everyMillis() > 0) {
      json.field("every_ms", job.everyMillis());
    }
    writeSchedule(json, runs);
    writeIfPresent(json, "last_success", job.lastSuccess());
    SkippedStart skipped = job.skipped();
    if (skipped != null) {
      json.name("last_skipped_start").begin().field("owner", skipped.owner().utf8());
      json.key("period", skipped.period()).field("start_time", Times.text(skipped.millis())).end();
    }
    writeIfPresent(json, "run", health.current());
    json.name("runs").beginArray();
    job.runs().reversed().stream().limit(runs).forEach(run -> writeRun(json, run));
    return json.endArray();
  }

  private void writeSchedule(JsonWriter json, int runs) {
    JobCalendar calendar = job.calendar();
    if (calendar != null) {
      writeSchedule(json.name("schedule"), calendar.schedule());
    }
    Timetable times = health.times();
    if (times != null) {
      json.field("next_due", times.text(times.next(now))).name("missed").beginArray();
      health.missed(dueTimesChecked(runs)).forEach(due -> json.value(times.text(due)));
      json.endArray();
    }
    JobSchedule other = health.conflictingSchedule();
    if (other != null) {
      writeSchedule(json.name("other_schedule"), other);
    }
  }

  private static void writeSchedule(JsonWriter json, JobSchedule schedule) {
    json.begin().field("cron", schedule.cron()).field("zone", schedule.zone());
    json.field("grace_ms", schedule.graceMillis()).end();
  }

  private void writeIfPresent(JsonWriter json, String field, @Nullable Run run) {
    if (run != null) {
      writeRun(json.name(field), run);
    }
  }

  private void writeRun(JsonWriter json, Run run) {
    json.begin().field("owner", run.owner().utf8()).field("token", run.token());
    if (!run.period().isEmpty()) {
      json.key("period", run.period());
    }
    long due = run.start().dueMillis();
    if (due > 0) {
      Timetable times = health.times();
      json.field("due", times == null ? Times.text(due) : times.text(due));
    }
    if (run.isByHand()) {
      json.field("manual", true);
    }
    json.field("start_time", Times.text(run.startMillis()))
        .field("duration_ms", run.durationMillis(now));
    RunHeaders.write(json, run.result());
    json.field("refused", run.refused()).end();
  }

  private String state(List<LockProblem> problems) {
    Run run = health.current();
    if (health.isPaused()) {
      return "paused";
    } else if (run != null && run.isRunning()) {
      return problems.contains(LockProblem.OVERRUNNING) ? "overrunning" : "running";
    } else if (problems.contains(LockProblem.FAILING)) {
      return "failing";
    } else if (problems.contains(LockProblem.LATE)) {
      return "late";
    } else if (problems.contains(LockProblem.CONFLICTING)) {
      return "conflicting";
    }
    return run != null && run.result().isKnown() ? "ok" : "unknown";
  }
}

package io.lockstep.http.reports;

import io.lockstep.frontend.request.CycleText;
import io.lockstep.frontend.request.Durations;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Times;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.http.resource.VisibleNames;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.Cycle;
import io.lockstep.kv.command.GuardKind;
import io.lockstep.kv.command.JobSchedule;
import io.lockstep.kv.command.LockKind;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.RunResult;
import io.lockstep.kv.job.Job;
import io.lockstep.kv.job.JobCalendar;
import io.lockstep.kv.job.Run;
import io.lockstep.kv.job.SkippedStart;
import io.lockstep.kv.lock.DeadlockSearch;
import io.lockstep.kv.lock.HoldLimit;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.lock.LockProblem;
import io.lockstep.kv.lock.Turnover;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.job.JobHealth;
import io.lockstep.service.job.Timetable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lists deadlocks, overdue grants, locks whose holders keep failing, and the problems of jobs. It
 * reads the state in steps.
 */
public final class ProblemReport {
  private static final int STEP_ITEMS = 1_000;
  private static final int STEP_JOBS = 50;

  /** One problem of one name. */
  public record Item(LockProblem problem, ObjectKind kind, Bytes name, String text) {}

  /**
   * The result.
   *
   * @param more whether the limit has cut off {@code items}
   * @param isComplete false if the search for deadlocks has stopped at its limit
   * @param omitsJobs whether the cluster has had no room to record a job in the last day
   */
  public record Found(List<Item> items, boolean more, boolean isComplete, boolean omitsJobs) {
    JsonWriter write(JsonWriter json) {
      json.name("items").beginArray();
      for (Item item : items) {
        json.begin().field("problem", item.problem().text()).field("kind", item.kind().text());
        json.key("name", item.name()).field("text", item.text()).end();
      }
      json.endArray().field("more", more).field("complete", isComplete);
      return json.field("jobs_omitted", omitsJobs);
    }
  }

  private final Exchange exchange;
  private final KvView view;
  private final ReportScope scope;
  private final VisibleNames names;
  private final int limit;
  private final List<Item> items = new ArrayList<>();
  private boolean more;

  ProblemReport(Exchange exchange, KvView view, ReportScope scope, int limit) {
    this.exchange = exchange;
    this.view = view;
    this.scope = scope;
    this.names = VisibleNames.of(exchange, view);
    this.limit = limit;
  }

  /** A report on all names that the client may read. */
  public ProblemReport(Exchange exchange, KvView view, int limit) {
    this(exchange, view, new ReportScope(null, Bytes.EMPTY, /* isExact= */ false), limit);
  }

  public void find(DeadlockSearch.Found deadlocks, long wallMillis, Consumer<Found> then) {
    Runnable jobs =
        () ->
            scan(
                STEP_JOBS,
                view.jobs().jobs().cursor()::nextValue,
                job -> addIfUnwell(job, wallMillis),
                () ->
                    then.accept(
                        new Found(
                            items,
                            more,
                            deadlocks.isComplete(),
                            view.jobs().hasOmitted(wallMillis))));
    deadlocks.lasting().stream().filter(view.waiters()::isIntact).forEach(this::addDeadlock);
    scan(
        STEP_ITEMS,
        view.waiters().intents().limits().cursor()::nextValue,
        this::addIfOverdue,
        () -> scan(STEP_ITEMS, scope.candidates(view), this::addIfFailing, jobs));
  }

  private <T> void scan(
      int stepItems, Supplier<@Nullable T> source, Consumer<T> action, Runnable then) {
    new Steps(exchange, stepItems).<T>scan(() -> more ? null : source.get(), action, then);
  }

  private void addIfUnwell(Job job, long now) {
    JobHealth health = new JobHealth(job, view, now);
    String name = job.name().text().utf8();
    Run failure = health.failure();
    if (failure != null) {
      add(LockProblem.FAILING, job, () -> failureText(name, failure.result()));
    }
    if (health.isLate()) {
      add(
          LockProblem.LATE,
          job,
          () -> lateText(job, health, now) + skippedText(job, health) + forgetText(job));
    }
    Run overrun = health.overrun();
    if (overrun != null) {
      add(
          LockProblem.OVERRUNNING,
          job,
          () ->
              "Overrunning: a run of the job %s has lasted %s, and has refused %s starts"
                  .formatted(
                      name,
                      Durations.text(overrun.durationMillis(now) / 1_000 * 1_000),
                      overrun.refused()));
    }
    JobCalendar calendar = job.calendar();
    JobSchedule other = health.conflictingSchedule();
    if (calendar != null && other != null) {
      add(
          LockProblem.CONFLICTING,
          job,
          () ->
              "Conflicting: the hosts of the job %s state both %s and %s"
                  .formatted(name, text(calendar.schedule()), text(other)));
    }
  }

  private static String failureText(String name, RunResult result) {
    return "Failing: the last run of the job %s has the result %s%s"
        .formatted(
            name,
            result.kind().text(),
            result.detail().isEmpty() ? "" : " (" + result.detail() + ")");
  }

  private static String lateText(Job job, JobHealth health, long now) {
    String name = job.name().text().utf8();
    Timetable times = health.times();
    return times != null
        ? "Late: no run of the job %s has begun for %s"
            .formatted(name, times.text(health.lastExpected()))
        : "Late: the job %s has had no success for %s, and its period is %s"
            .formatted(
                name,
                Durations.text((now - job.goodMillis()) / 1_000 * 1_000),
                Durations.text(job.everyMillis()));
  }

  private static String skippedText(Job job, JobHealth health) {
    SkippedStart start = job.skipped();
    if (start == null) {
      return "";
    }
    Timetable times = health.times();
    long millis = start.millis() / 1_000 * 1_000;
    return ". The last start that found its period done was at %s%s"
        .formatted(
            times == null ? Times.text(millis) : times.text(millis),
            start.owner().isEmpty() ? "" : ", by " + start.owner().utf8());
  }

  private static String forgetText(Job job) {
    return ". To retire the job, use 'lockstep jobs forget', which needs the permission %s:admin"
        .formatted(job.name().kind().text());
  }

  private void addDeadlock(Cycle cycle) {
    cycle.links().stream()
        .map(Cycle.Link::waitsFor)
        .filter(name -> scope.covers(name) && names.mayRead(name))
        .findFirst()
        .ifPresent(name ->
            add(
                LockProblem.DEADLOCK,
                ObjectKind.of(name.kind()),
                name.text(),
                () -> "Deadlock: " + CycleText.of(cycle, names::mayRead)));
  }

  private void addIfOverdue(HoldLimit hold) {
    if (hold.isOverdue(view.knownMillis())) {
      add(LockProblem.OVERDUE, hold.kind().object(), hold.name(), () -> overdueText(hold));
    }
  }

  private String overdueText(HoldLimit hold) {
    return "Overdue: %s has held the %s %s for %s, and its limit is %s"
        .formatted(
            hold.owner().isEmpty() ? "a client" : hold.owner(),
            hold.kind() == GuardKind.ONCE ? "claim of" : hold.kind().object().text(),
            hold.name().utf8(),
            Durations.text(
                Math.ceilDiv(view.elapsedMillisSince(hold.sinceMillis()), 1_000) * 1_000),
            Durations.text(hold.maxHoldMillis()));
  }

  private static String text(JobSchedule schedule) {
    return "'" + schedule.cron() + "' in " + schedule.zone();
  }

  private void addIfFailing(Lock lock) {
    Turnover turnover = Turnover.of(lock, view.knownMillis());
    LockProblem problem = turnover.problem();
    if (problem != null) {
      add(
          problem,
          ObjectKind.of(turnover.kind()),
          lock.name().text(),
          () -> failingText(lock.name().text().utf8(), turnover));
    }
  }

  private static String failingText(String name, Turnover turnover) {
    String atLeast = turnover.ended() == Lock.PAST_MAX ? "at least " : "";
    String fact =
        turnover.kind() == LockKind.ELECTION
            ? "Unstable: the election %s has lost %s%s leaders"
                .formatted(name, atLeast, turnover.ended())
            : "Expiring: %s%s grants of the %s %s have expired"
                .formatted(
                    atLeast, turnover.expired(), ObjectKind.of(turnover.kind()).text(), name);
    return fact + " in " + Turnover.WINDOW_MINUTES + " minutes";
  }

  private void add(LockProblem problem, Job job, Supplier<String> text) {
    add(problem, job.name().kind(), job.name().text(), text);
  }

  private void add(LockProblem problem, ObjectKind kind, Bytes name, Supplier<String> text) {
    if (scope.covers(kind, name) && names.mayRead(kind, name)) {
      more = items.size() == limit;
      if (!more) {
        items.add(new Item(problem, kind, name, text.get()));
      }
    }
  }
}

package io.lockstep.kv.job;

import io.lockstep.kv.command.DueTime;
import io.lockstep.kv.command.JobName;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.RunInfo;
import io.lockstep.kv.command.RunResult;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.map.Digest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The recent runs of a job. Its times are those of the leader's wall clock. Below level 8 it has no
 * calendar, no pause and no waiters. Below level 9 it has no unpaused spans and no skipped start.
 *
 * @param user the user whose request has created it
 * @param everyMillis the period in which it must succeed; 0 if no client has stated one
 * @param goodMillis the end of its last good run, or else its creation
 * @param runs in the order of their starts in the log
 * @param calendar null unless it has a schedule. A job has a schedule or an interval, never both
 * @param pausedUntilMillis the end of its last pause; 0 if it has had none
 * @param waiters the last requests for its lock that begin no regular run
 * @param unpaused the spans before its last pauses, the oldest first. All other time up to {@code
 *     pausedUntilMillis} counts as paused
 * @param skipped the last start that did not run because its period was done
 */
public record Job(
    JobName name,
    String user,
    long everyMillis,
    long goodMillis,
    @Nullable Run lastSuccess,
    List<Run> runs,
    @Nullable JobCalendar calendar,
    long pausedUntilMillis,
    List<Waiter> waiters,
    List<Span> unpaused,
    @Nullable SkippedStart skipped) {
  public static final int RUNS_MAX = 50;
  public static final int WAITERS_MAX = 8;
  public static final int UNPAUSED_MAX = 8;

  /** A span of time that excludes both of its ends. */
  public record Span(long afterMillis, long beforeMillis) {}

  /** A request for the lock of a job, and how its run will begin. */
  public record Waiter(TicketId ticket, RunStart start) {}

  public Job {
    runs = List.copyOf(runs);
    waiters = List.copyOf(waiters);
    unpaused = List.copyOf(unpaused);
  }

  public static Job created(JobName name, String user, long now) {
    return new Job(name, user, 0, now, null, List.of(), null, 0, List.of(), List.of(), null);
  }

  /** The job after a client has stated its interval or its schedule, or withdrawn the schedule. */
  public Job stated(RunInfo info) {
    DueTime due = info.due();
    if (due == null && info.everyMillis() == 0 && !(info.withdrawsSchedule() && calendar != null)) {
      return this;
    }
    JobCalendar stated = due == null ? null : JobCalendar.after(calendar, due);
    return new Job(
        name,
        user,
        info.everyMillis(),
        goodMillis,
        lastSuccess,
        runs,
        stated,
        pausedUntilMillis,
        waiters,
        unpaused,
        skipped);
  }

  /** Whether a schedule or an interval says that it will run again. */
  public boolean isExpected() {
    return everyMillis > 0 || calendar != null;
  }

  public Job pausedUntil(long millis) {
    return new Job(
        name,
        user,
        everyMillis,
        goodMillis,
        lastSuccess,
        runs,
        calendar,
        millis,
        waiters,
        unpaused,
        skipped);
  }

  /** Call when a pause begins. Records the unpaused span that ends now, if there is one. */
  public Job unpausedBefore(long now) {
    if (pausedUntilMillis >= now) {
      return this;
    }
    List<Span> kept =
        new ArrayList<>(unpaused.subList(unpaused.size() == UNPAUSED_MAX ? 1 : 0, unpaused.size()));
    kept.add(new Span(pausedUntilMillis, now));
    return with(waiters, kept, skipped);
  }

  public Job withSkipped(SkippedStart start) {
    return with(waiters, unpaused, start);
  }

  /** Remembers how the run of a request for the lock will begin, unless that is the usual way. */
  public Job requested(TicketId ticket, RunStart start) {
    if (start.equals(usualStart())) {
      return this;
    }
    List<Waiter> kept =
        new ArrayList<>(waiters.subList(waiters.size() == WAITERS_MAX ? 1 : 0, waiters.size()));
    kept.add(new Waiter(ticket, start));
    return withWaiters(kept);
  }

  /** How the run of a request for the lock begins. */
  public RunStart startOf(TicketId ticket) {
    return waiters.stream()
        .filter(waiter -> waiter.ticket().equals(ticket))
        .map(Waiter::start)
        .findFirst()
        .orElseGet(this::usualStart);
  }

  public Job withoutWaiter(TicketId ticket) {
    return withWaiters(waiters.stream().filter(one -> !one.ticket().equals(ticket)).toList());
  }

  private RunStart usualStart() {
    return calendar == null
        ? RunStart.UNSCHEDULED
        : new RunStart(RunStart.Cause.REGULAR, calendar.presentMillis(), calendar.schedule().id());
  }

  /**
   * Adds a run. A full list drops its oldest ended run, so that a hung run stays visible.
   *
   * @param keepsLatest whether the run for the latest time stays too, so that a long catch-up hides
   *     no failure
   */
  public Job started(Run run, boolean keepsLatest) {
    List<Run> kept = new ArrayList<>(runs);
    if (kept.size() == RUNS_MAX) {
      Run latest = keepsLatest ? latestEnded(_ -> true) : null;
      kept.remove(
          runs.stream()
              .filter(old -> !old.isRunning() && !old.equals(latest))
              .findFirst()
              .orElse(runs.getFirst()));
    }
    kept.add(run);
    return withRuns(goodMillis, lastSuccess, kept);
  }

  /** Ends the run of a lease, if it still runs. */
  public Job ended(LeaseId lease, RunResult result, long now) {
    Run run = runOf(lease);
    if (run == null) {
      return this;
    }
    Run ended = run.ended(result, now);
    boolean counts = !run.isByHand();
    return withRuns(
        counts && isGood(ended) ? now : goodMillis,
        counts && result.kind() == RunResult.Kind.SUCCESS ? ended : lastSuccess,
        replace(run, ended));
  }

  /** Caps a time that a leader with a fast clock has recorded, because it would hide lateness. */
  public Job goodAtMost(long now) {
    return goodMillis <= now ? this : withRuns(now, lastSuccess, runs);
  }

  /** Counts a start that the run of this lease has kept out, without its time. */
  public Job refusedBy(LeaseId lease) {
    Run run = runOf(lease);
    return run == null ? this : withRuns(goodMillis, lastSuccess, replace(run, run.withRefusal()));
  }

  /** Counts a start that the run of this lease has kept out. */
  public Job refusedBy(LeaseId lease, long now) {
    Run run = runOf(lease);
    return run == null
        ? this
        : withRuns(goodMillis, lastSuccess, replace(run, run.withRefusal(now)));
  }

  /** The present run of a lease; null if it has none. */
  public @Nullable Run runOf(LeaseId lease) {
    return runs.stream()
        .filter(run -> run.isRunning() && run.lease().equals(lease))
        .findFirst()
        .orElse(null);
  }

  /**
   * The ended run that has begun last in the log, without those by hand. A run that catches up on
   * an earlier time counts only if it is the first to fail.
   *
   * @param isTimeReached false for a run whose time is in the future. It hides no later run
   */
  public @Nullable Run latestEnded(Predicate<Run> isTimeReached) {
    Run latest = null;
    for (Run run : runs) {
      if (!run.isRunning()
          && !run.isByHand()
          && (latest == null
              || !run.isForEarlierTimeThan(latest)
              || !isTimeReached.test(latest)
              || (isGood(latest) && !isGood(run)))) {
        latest = run;
      }
    }
    return latest;
  }

  public boolean hasFailed() {
    Run latest = latestEnded(_ -> true);
    return latest != null && !isGood(latest);
  }

  /** A release without a result counts, because a client such as ShedLock may not give one. */
  public boolean isGood(Run run) {
    return run.result().kind() == RunResult.Kind.SUCCESS
        || (name.isLock() && !run.result().isKnown());
  }

  private Job withRuns(long good, @Nullable Run success, List<Run> changed) {
    return new Job(
        name,
        user,
        everyMillis,
        good,
        success,
        changed,
        calendar,
        pausedUntilMillis,
        waiters,
        unpaused,
        skipped);
  }

  private Job withWaiters(List<Waiter> changed) {
    return with(changed, unpaused, skipped);
  }

  private Job with(List<Waiter> changed, List<Span> spans, @Nullable SkippedStart start) {
    return new Job(
        name,
        user,
        everyMillis,
        goodMillis,
        lastSuccess,
        runs,
        calendar,
        pausedUntilMillis,
        changed,
        spans,
        start);
  }

  private List<Run> replace(Run before, Run after) {
    return runs.stream().map(run -> run.equals(before) ? after : run).toList();
  }

  long digest() {
    Digest digest =
        new Digest(everyMillis).add(name.text()).add(name.isLock()).add(user).add(goodMillis);
    runs.forEach(run -> run.addTo(digest));
    if (lastSuccess != null) {
      lastSuccess.addTo(digest);
    }
    if (calendar != null) {
      calendar.addTo(digest);
    }
    if (pausedUntilMillis > 0) {
      digest.add(pausedUntilMillis);
    }
    waiters.forEach(waiter -> waiter.start().addTo(digest).addNullable(waiter.ticket()));
    unpaused.forEach(span -> digest.add(span.afterMillis()).add(span.beforeMillis()));
    if (skipped != null) {
      digest.add(skipped.owner()).add(skipped.period()).add(skipped.millis());
    }
    return digest.value();
  }
}

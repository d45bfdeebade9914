package io.lockstep.service.job;

import io.lockstep.kv.KvView;
import io.lockstep.kv.command.JobSchedule;
import io.lockstep.kv.job.Job;
import io.lockstep.kv.job.JobCalendar;
import io.lockstep.kv.job.Run;
import io.lockstep.kv.job.RunStart;
import io.lockstep.kv.lock.LockProblem;
import io.lockstep.kv.primitive.OncePeriods;
import io.lockstep.raft.bytes.Bytes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the reports say about a job at one time. A paused job has no problem. */
public final class JobHealth {
  /** Without a schedule or an interval, a run must refuse this many starts to count as hung. */
  private static final int LATER_STARTS_OF_HANG = 2;

  /** Without a good run to compare with, a run may last this long. */
  private static final long FIRST_RUN_MILLIS = 3_600_000;

  /** A scheduled run may last this long, however short the good runs were. */
  private static final long SCHEDULED_RUN_MILLIS = 6 * 3_600_000;

  /** A scheduled run may last this many times as long as the longest good run. */
  private static final int SCHEDULED_RUN_FACTOR = 4;

  private static final long FIRST_SCHEDULED_RUN_MILLIS = 24 * 3_600_000;

  /** Two schedules count as equal if they agree on this many due times. */
  private static final int DUE_TIMES_COMPARED = 10;

  /** Local dates are at most this far ahead of UTC. */
  private static final long OFFSET_MILLIS_MAX = 14 * 3_600_000;

  /** A conflict ends when the schedule has not changed for this long, and for two due times. */
  private static final long CONFLICT_MILLIS = 25 * 3_600_000;

  private final Job job;
  private final OncePeriods periods;
  private final long now;
  private final @Nullable JobCalendar calendar;

  /** Null without a schedule, and if this node cannot read it. */
  private final @Nullable Timetable times;

  /** The ended run that decides whether the job is failing. */
  private final @Nullable Run latestEnded;

  public JobHealth(Job job, KvView view, long now) {
    this.job = job;
    this.periods = job.name().isLock() ? OncePeriods.EMPTY : view.once(job.name().text());
    this.now = now;
    this.calendar = job.calendar();
    this.times = calendar == null ? null : Timetable.of(calendar.schedule());
    Run latest = job.latestEnded(this::isTimeReached);
    Run failure = latest != null && job.isGood(latest) ? overlappedFailure() : null;
    this.latestEnded = failure == null ? latest : failure;
  }

  /** The last failed run during which a good run began, unless another good run has cleared it. */
  private @Nullable Run overlappedFailure() {
    List<Run> good = new ArrayList<>();
    for (Run run : job.runs().reversed()) {
      if (run.isRunning() || run.isByHand()) {
        continue;
      }
      if (job.isGood(run)) {
        good.add(run);
      } else if (good.reversed().stream().noneMatch(later -> clears(later, run))
          && good.stream().anyMatch(later -> beganDuring(later, run))) {
        return run;
      }
    }
    return null;
  }

  private boolean clears(Run good, Run failure) {
    return !beganDuring(good, failure)
        && (!good.isForEarlierTimeThan(failure) || !isTimeReached(failure));
  }

  /** An end in the future comes from a leader whose clock was ahead, and proves no overlap. */
  private boolean beganDuring(Run later, Run ended) {
    return later.startMillis() >= ended.startMillis()
        && later.startMillis() < ended.endMillis()
        && ended.endMillis() <= now + Timetable.EARLY_MILLIS;
  }

  private boolean isTimeReached(Run run) {
    long due = run.start().dueMillis();
    if (due > 0) {
      return due <= now + Timetable.EARLY_MILLIS;
    }
    Bytes latestDate = Bytes.utf8(Instant.ofEpochMilli(now + OFFSET_MILLIS_MAX).toString());
    return run.startMillis() <= now + Timetable.EARLY_MILLIS
        && run.period().compareTo(latestDate) <= 0;
  }

  public @Nullable Timetable times() {
    return times;
  }

  public boolean isPaused() {
    return job.pausedUntilMillis() > now;
  }

  /** The oldest run that still runs, or else the ended one that decides the state. */
  public @Nullable Run current() {
    return job.runs().stream().filter(Run::isRunning).findFirst().orElse(latestEnded);
  }

  /** The failure that no good run has cleared. A run clears only what ended before it began. */
  public @Nullable Run failure() {
    return isPaused() || latestEnded == null || job.isGood(latestEnded) ? null : latestEnded;
  }

  /**
   * Whether no run has begun for the last due time whose grace is over. With an interval: whether a
   * whole one has passed without a good run. Intervals count from 1970.
   */
  public boolean isLate() {
    if (isPaused()) {
      return false;
    } else if (times == null) {
      return missesInterval(job.pausedUntilMillis(), now)
          || job.unpaused().stream()
              .anyMatch(
                  span -> missesInterval(span.afterMillis(), Math.min(now, span.beforeMillis())));
    }
    long due = lastExpected();
    return due > scheduleSinceMillis() && !hasRunFor(due, now + Timetable.EARLY_MILLIS + 1);
  }

  private boolean missesInterval(long after, long before) {
    long every = job.everyMillis();
    return every > 0 && before / every - Math.max(job.goodMillis(), after) / every > 1;
  }

  /** The last due time outside a pause whose grace is over; 0 if there is none. */
  public long lastExpected() {
    return calendar == null || times == null
        ? 0
        : latestUnpaused(times, now - calendar.schedule().graceMillis());
  }

  /** The last due time outside a pause that is not after {@code millis}; 0 if there is none. */
  private long latestUnpaused(Timetable timetable, long millis) {
    long due = timetable.latest(millis);
    if (due > job.pausedUntilMillis()) {
      return due;
    }
    for (Job.Span span : job.unpaused().reversed()) {
      if (due >= span.beforeMillis()) {
        due = timetable.latest(span.beforeMillis() - 1);
      }
      if (due > span.afterMillis()) {
        return due;
      }
    }
    return 0;
  }

  /** Due times before a client stated the schedule do not count as missed. */
  private long scheduleSinceMillis() {
    return calendar == null ? 0 : calendar.sinceMillis();
  }

  /** Those of the last {@code count} expected due times that have no run, the newest first. */
  public List<Long> missed(int count) {
    List<Long> missed = new ArrayList<>();
    if (times != null) {
      long after = Math.max(scheduleSinceMillis(), oldestRecordedMillis());
      long due = lastExpected();
      long following = times.next(due);
      for (int i = 0; i < count && due > after; i++) {
        // The loop skips paused due times, so `following` may not be the next one.
        if (!hasRunFor(due, due > job.pausedUntilMillis() ? following : times.next(due))) {
          missed.add(due);
        }
        following = due;
        due = latestUnpaused(times, due - 1);
      }
    }
    return missed;
  }

  /** A full list of runs may have dropped those before this time; 0 if the list is not full. */
  private long oldestRecordedMillis() {
    return job.runs().size() < Job.RUNS_MAX
        ? 0
        : job.runs().stream()
            .filter(run -> run.start().cause() == RunStart.Cause.REGULAR)
            .mapToLong(JobHealth::timeOf)
            .min()
            .orElse(now);
  }

  /** Whether a run has begun for a time from {@code due} to before {@code end}. */
  private boolean hasRunFor(long due, long end) {
    for (Run run : job.runs()) {
      if (!run.isByHand() && timeOf(run) >= due && timeOf(run) < end) {
        return true;
      }
    }
    return periods.has(DueTimes.periodOf(due));
  }

  /** The due time of a run, or else its start plus the time by which a client may be early. */
  private static long timeOf(Run run) {
    long due = run.start().dueMillis();
    return due > 0 ? due : run.startMillis() + Timetable.EARLY_MILLIS;
  }

  /**
   * The oldest present run, if it has outlasted the next due time, the limit for a scheduled run,
   * or its interval. Without a schedule and an interval, it must keep refusing starts, and have
   * lasted twice as long as any good run.
   */
  public @Nullable Run overrun() {
    Run run = current();
    if (isPaused() || run == null || !run.isRunning()) {
      return null;
    }
    boolean isTooLong;
    if (times != null) {
      isTooLong =
          now > times.next(Math.max(run.startMillis(), run.start().dueMillis()))
              || (!run.isByHand() && run.durationMillis(now) >= scheduledMillisMax());
    } else if (job.everyMillis() > 0) {
      isTooLong = run.durationMillis(now) > job.everyMillis();
    } else {
      isTooLong =
          run.laterStarts() >= LATER_STARTS_OF_HANG
              && run.durationMillis(now) > unscheduledMillisMax();
    }
    return isTooLong ? run : null;
  }

  private long scheduledMillisMax() {
    return Stream.concat(job.runs().stream(), Stream.ofNullable(job.lastSuccess()))
        .filter(run -> job.isGood(run) && !run.isByHand())
        .mapToLong(
            run -> Math.max(SCHEDULED_RUN_MILLIS, SCHEDULED_RUN_FACTOR * run.durationMillis(now)))
        .max()
        .orElse(FIRST_SCHEDULED_RUN_MILLIS);
  }

  private long unscheduledMillisMax() {
    return job.runs().stream()
        .filter(job::isGood)
        .mapToLong(run -> 2 * run.durationMillis(now))
        .max()
        .orElse(FIRST_RUN_MILLIS);
  }

  /** The other schedule if hosts keep alternating between two; otherwise null. */
  public @Nullable JobSchedule conflictingSchedule() {
    if (isPaused() || calendar == null || times == null || calendar.conflictingSchedule() == null) {
      return null;
    }
    long since = calendar.sinceMillis();
    return now < Math.max(since + CONFLICT_MILLIS, times.next(times.next(since)))
            && haveDifferentDueTimes(times, Timetable.of(calendar.conflictingSchedule()), since)
        ? calendar.conflictingSchedule()
        : null;
  }

  private static boolean haveDifferentDueTimes(
      Timetable one, @Nullable Timetable other, long since) {
    long due = since - 1;
    for (int i = 0; other != null && i < DUE_TIMES_COMPARED; i++) {
      long next = one.next(due);
      if (next != other.next(due)) {
        return true;
      }
      due = next;
    }
    return other == null;
  }

  public List<LockProblem> problems() {
    List<LockProblem> problems = new ArrayList<>();
    if (failure() != null) {
      problems.add(LockProblem.FAILING);
    }
    if (isLate()) {
      problems.add(LockProblem.LATE);
    }
    if (overrun() != null) {
      problems.add(LockProblem.OVERRUNNING);
    }
    if (conflictingSchedule() != null) {
      problems.add(LockProblem.CONFLICTING);
    }
    return problems;
  }
}

package io.lockstep.kv.apply;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.DueTime;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.JobName;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.LockKind;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.RunResult;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.job.Job;
import io.lockstep.kv.job.Run;
import io.lockstep.kv.job.RunStart;
import io.lockstep.kv.job.SkippedStart;
import io.lockstep.kv.lock.Grant;
import io.lockstep.kv.lock.GrantEnd;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.primitive.OncePeriods;
import io.lockstep.kv.watch.Event;
import io.lockstep.raft.bytes.Bytes;
import java.util.function.UnaryOperator;

/** Records the runs of jobs, and the attempts that holders keep out. */
final class JobRuns {
  private JobRuns() {}

  static Result forget(Draft draft, JobName name) {
    Job job = draft.jobs.get(name);
    if (job == null) {
      return new Failure.NameNotFound();
    }
    draft.jobs = draft.jobs.without(job);
    return new Result.Done();
  }

  static Result pause(Draft draft, Command.PauseJob pause) {
    Job job = draft.jobs.get(pause.name());
    if (job == null) {
      return new Failure.NameNotFound();
    }
    long until =
        pause.untilMillis() > 0
            ? pause.untilMillis()
            : Math.min(job.pausedUntilMillis(), now(draft));
    if (draft.level >= Level.NINTH && pause.untilMillis() > 0) {
      job = job.unpausedBefore(now(draft));
    }
    draft.jobs = draft.jobs.with(job.pausedUntil(until));
    return new Result.Done();
  }

  /** Records nothing if another host has done the work of the same period, or does it now. */
  static Result failStart(Draft draft, Command.FailStart failed) {
    register(draft, failed.name());
    RunResult stated = draft.run.result();
    RunResult result =
        stated.kind() == RunResult.Kind.FAILURE
            ? stated
            : new RunResult(RunResult.Kind.FAILURE, "");
    LeaseId none = new LeaseId(draft.index, 0);
    RunStart start = startOf(draft, false);
    Run run = Run.started(none, 0, draft.run.owner(), failed.period(), start, now(draft));
    change(
        draft,
        failed.name(),
        job ->
            job.runs().stream().anyMatch(other -> doesWorkOf(job, other, run))
                ? job
                : started(draft, job, run).ended(none, result, now(draft)));
    return new Result.Done();
  }

  /** The runs of a lock without a schedule have no time, so only a present one counts. */
  private static boolean doesWorkOf(Job job, Run other, Run failed) {
    return job.name().isLock() && failed.start().dueMillis() == 0
        ? other.isRunning() && !other.isByHand()
        : (other.isRunning() || job.isGood(other)) && other.isForSameTimeAs(failed);
  }

  /** Notes a request for a lock, and makes the lock a job if the request asks for that. */
  static void requested(Draft draft, LockName lock, TicketId ticket) {
    if (draft.run.isJob() && lock.kind() == LockKind.LOCK) {
      register(draft, new JobName(lock.text(), true));
    }
    if (draft.level >= Level.EIGHTH) {
      change(draft, lock, job -> job.requested(ticket, startOf(draft, !draft.run.isJob())));
    }
  }

  private static RunStart startOf(Draft draft, boolean isByHand) {
    DueTime due = draft.run.due();
    if (due != null) {
      return RunStart.of(due);
    }
    return isByHand ? RunStart.BY_HAND : RunStart.UNSCHEDULED;
  }

  private static void register(Draft draft, JobName name) {
    if (draft.jobs.get(name) != null) {
      change(draft, name, job -> job.stated(draft.run));
    } else if (draft.level >= Level.SEVENTH) {
      add(draft, Job.created(name, draft.author, now(draft)).stated(draft.run));
    }
  }

  private static void add(Draft draft, Job job) {
    long quotaBytes = draft.limits.quotaBytes();
    if (draft.jobs.hasRoom(quotaBytes, job.user(), job.isExpected())) {
      draft.jobs = draft.jobs.with(job);
    } else if (draft.level >= Level.EIGHTH) {
      Job idle = draft.jobs.replaceable(quotaBytes, job.user(), job.isExpected());
      if (idle == null || idle.hasFailed()) {
        draft.jobs = draft.jobs.omittedAt(now(draft));
      }
      if (idle != null) {
        draft.jobs = draft.jobs.without(idle).with(job);
      }
    }
  }

  /** Records the schedule of a request that may be refused, so that a change counts at once. */
  static void restate(Draft draft, JobName name) {
    if (draft.run.due() != null) {
      change(draft, name, job -> job.stated(draft.run));
    }
  }

  /**
   * The period whose state decides about a claim. That is its own, unless a run under another
   * schedule has begun since the present due time: that run has done the work, or still does it.
   */
  static Bytes decidingPeriod(Draft draft, Command.ClaimOnce claim, OncePeriods once) {
    DueTime due = draft.run.due();
    Job job = due == null ? null : draft.jobs.get(new JobName(claim.name(), false));
    if (due == null || job == null || due.isCatchUp() || once.has(claim.period())) {
      return claim.period();
    }
    long id = due.schedule().id();
    return job.runs().stream()
        .filter(
            run -> run.start().cause() == RunStart.Cause.REGULAR && run.start().scheduleId() != id)
        .filter(run -> Math.max(run.startMillis(), run.start().dueMillis()) >= due.millis())
        .filter(run -> run.startMillis() <= now(draft) && once.has(run.period()))
        .map(Run::period)
        .findFirst()
        .orElse(claim.period());
  }

  static void granted(Draft draft, LockName lock, Grant grant) {
    change(
        draft,
        lock,
        job -> {
          RunStart start = job.startOf(grant.ticket());
          String owner = grant.request().owner();
          Run run =
              Run.started(grant.lease(), grant.token(), owner, Bytes.EMPTY, start, now(draft));
          return started(draft, job.withoutWaiter(grant.ticket()), run);
        });
  }

  private static Job started(Draft draft, Job job, Run run) {
    return draft.level < Level.EIGHTH
        ? job.started(run, false)
        : job.goodAtMost(now(draft)).started(run, true);
  }

  private static Job refusedBy(Draft draft, Job job, LeaseId holder) {
    return draft.level < Level.EIGHTH ? job.refusedBy(holder) : job.refusedBy(holder, now(draft));
  }

  static void ended(Draft draft, LockName lock, Grant grant, GrantEnd end) {
    RunResult result =
        switch (end) {
          case RELEASED -> draft.run.result();
          case REVOKED -> draft.run.result().isKnown() ? draft.run.result() : RunResult.FORCED;
          case EXPIRED -> RunResult.EXPIRED;
          case FORCED -> RunResult.FORCED;
        };
    change(draft, lock, job -> job.ended(grant.lease(), result, now(draft)));
  }

  static void refused(Draft draft, LockName name) {
    restate(draft, new JobName(name.text(), true));
    if (draft.run.waits()) {
      return;
    }
    draft.refused = new EntryApplier.Busy(ObjectKind.of(name.kind()), name.text());
    Lock lock = draft.locks.get(name);
    Grant holder = lock == null ? null : lock.grants().latest();
    if (lock != null && holder != null && draft.level >= Level.SEVENTH) {
      draft.contention =
          draft.contention.withRefusals(lock.name(), draft.contention.refusalsOf(name) + 1);
      change(draft, name, job -> refusedBy(draft, job, holder.lease()));
    }
  }

  static void claimed(Draft draft, Command.ClaimOnce claim, LeaseId lease, long token) {
    JobName name = new JobName(claim.name(), false);
    register(draft, name);
    change(
        draft,
        name,
        job -> {
          RunStart start = startOf(draft, job.calendar() != null);
          return started(
              draft,
              job,
              Run.started(lease, token, draft.run.owner(), claim.period(), start, now(draft)));
        });
  }

  /** Only the completion of its period makes a claim a success. */
  static void claimEnded(Draft draft, Bytes name, LeaseId lease, Event.LeaseEnd end) {
    RunResult stated = draft.run.result();
    RunResult result =
        switch (end) {
          case RELEASED -> RunResult.SUCCESS;
          case EXPIRED -> RunResult.EXPIRED;
          case REVOKED -> stated.kind() == RunResult.Kind.SUCCESS ? RunResult.UNKNOWN : stated;
        };
    change(draft, new JobName(name, false), job -> job.ended(lease, result, now(draft)));
  }

  static void claimRefused(Draft draft, Bytes name, LeaseId holder) {
    if (!draft.run.waits()) {
      draft.refused = new EntryApplier.Busy(ObjectKind.ONCE, name);
      change(draft, new JobName(name, false), job -> refusedBy(draft, job, holder));
    }
  }

  static void claimSkipped(Draft draft, Command.ClaimOnce claim) {
    if (draft.level >= Level.NINTH) {
      SkippedStart start =
          new SkippedStart(Bytes.utf8(draft.run.owner()), claim.period(), now(draft));
      change(draft, new JobName(claim.name(), false), job -> job.withSkipped(start));
    }
  }

  /** A job with a schedule or an interval outlasts its periods. */
  static void periodsRemoved(Draft draft, Bytes name) {
    Job job = draft.jobs.get(new JobName(name, false));
    if (job != null && !job.isExpected()) {
      draft.jobs = draft.jobs.without(job);
    }
  }

  private static void change(Draft draft, LockName lock, UnaryOperator<Job> change) {
    if (lock.kind() == LockKind.LOCK) {
      change(draft, new JobName(lock.text(), true), change);
    }
  }

  private static void change(Draft draft, JobName name, UnaryOperator<Job> change) {
    Job job = draft.jobs.get(name);
    if (job != null) {
      draft.meter.change(name.text());
      draft.jobs = draft.jobs.with(change.apply(job));
    }
  }

  private static long now(Draft draft) {
    return draft.log().clock().wallMillisAt(draft.now);
  }
}

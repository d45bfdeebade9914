package io.lockstep.kv.apply;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.JobName;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.LockKind;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.RunResult;
import io.lockstep.kv.job.Job;
import io.lockstep.kv.job.Run;
import io.lockstep.kv.lock.Grant;
import io.lockstep.kv.lock.GrantEnd;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.watch.Event;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.function.UnaryOperator;

/** Records the runs of jobs, and the attempts that holders keep out. It refuses no grant. */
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

  /** Makes a lock a job, if the request asks for that. Each later grant of it is a run. */
  static void register(Draft draft, LockName lock) {
    if (draft.run.isJob() && lock.kind() == LockKind.LOCK) {
      register(draft, new JobName(lock.text(), true));
    }
  }

  private static void register(Draft draft, JobName name) {
    long every = draft.run.everyMillis();
    if (draft.jobs.get(name) != null) {
      change(draft, name, job -> every > 0 ? job.every(every) : job);
    } else if (draft.level >= Level.SEVENTH
        && draft.jobs.hasRoom(draft.limits.quotaBytes(), draft.author, every > 0)) {
      draft.jobs = draft.jobs.with(new Job(name, draft.author, every, now(draft), null, List.of()));
    }
  }

  static void granted(Draft draft, LockName lock, Grant grant) {
    change(
        draft,
        lock,
        job ->
            job.started(
                Run.started(
                    grant.lease(),
                    grant.token(),
                    grant.request().owner(),
                    Bytes.EMPTY,
                    now(draft))));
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
    if (draft.run.waits()) {
      return;
    }
    draft.refused = new EntryApplier.Busy(ObjectKind.of(name.kind()), name.text());
    Lock lock = draft.locks.get(name);
    Grant holder = lock == null ? null : lock.grants().latest();
    if (lock != null && holder != null && draft.level >= Level.SEVENTH) {
      draft.contention =
          draft.contention.withRefusals(lock.name(), draft.contention.refusalsOf(name) + 1);
      change(draft, name, job -> job.refusedBy(holder.lease()));
    }
  }

  static void claimed(Draft draft, Command.ClaimOnce claim, LeaseId lease, long token) {
    JobName name = new JobName(claim.name(), false);
    register(draft, name);
    change(
        draft,
        name,
        job ->
            job.started(Run.started(lease, token, draft.run.owner(), claim.period(), now(draft))));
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
      change(draft, new JobName(name, false), job -> job.refusedBy(holder));
    }
  }

  /** A job with a period outlasts its periods, because it is expected to run again. */
  static void periodsRemoved(Draft draft, Bytes name) {
    Job job = draft.jobs.get(new JobName(name, false));
    if (job != null && job.everyMillis() == 0) {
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

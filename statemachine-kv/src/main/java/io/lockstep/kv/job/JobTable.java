package io.lockstep.kv.job;

import io.lockstep.kv.command.JobName;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.RunResult;
import io.lockstep.kv.map.Digest;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.kv.quota.UserCounts;
import io.lockstep.raft.bytes.Bytes;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * All jobs. The table counts against no quota, so that it never causes the refusal of a grant.
 *
 * @param omittedMillis when the table last had no room for a new job; 0 if never, and below level 8
 */
public record JobTable(
    OrderedMap<JobName, Job> jobs,
    UserCounts byUser,
    OrderedMap<IdleJob, JobName> idle,
    long omittedMillis) {
  public static final JobTable EMPTY =
      new JobTable(
          OrderedMap.natural((_, job) -> job.digest()),
          UserCounts.ZERO,
          OrderedMap.natural((_, _) -> 0),
          0);

  /** The largest job takes about a twelfth of this. */
  private static final long QUOTA_BYTES_PER_JOB = 512 << 10;

  private static final long OMISSION_MILLIS = 86_400_000;

  private static final int JOBS_MIN = 64;
  private static final int JOBS_MAX = 4_096;

  public @Nullable Job get(JobName name) {
    return jobs.get(name);
  }

  /**
   * Whether a further job fits. A user gets a quarter of the table. Jobs without a period leave the
   * last quarter of the room free, because a program may use each name of {@code once} only once.
   */
  public boolean hasRoom(long quotaBytes, String user, boolean hasPeriod) {
    int room = room(quotaBytes, hasPeriod);
    return jobs.size() < room && isBelowShare(user, room);
  }

  /**
   * The idle job whose place a new job of {@code user} can take; null if there is none. It is one
   * of that user if possible.
   */
  public @Nullable Job replaceable(long quotaBytes, String user, boolean hasPeriod) {
    IdleJob own =
        idle.startingAt(
                new IdleJob(
                    user, IdleJob.KeepPriority.ONE_GOOD_RUN, 0, new JobName(Bytes.EMPTY, false)))
            .firstKey();
    IdleJob any = isBelowShare(user, room(quotaBytes, hasPeriod)) ? idle.firstKey() : null;
    IdleJob found = own != null && own.user().equals(user) ? own : any;
    return found == null ? null : jobs.get(found.name());
  }

  private static int room(long quotaBytes, boolean hasPeriod) {
    int all =
        quotaBytes == 0
            ? JOBS_MAX
            : Math.clamp(quotaBytes / QUOTA_BYTES_PER_JOB, JOBS_MIN, JOBS_MAX);
    return hasPeriod ? all : all / 4 * 3;
  }

  private boolean isBelowShare(String user, int room) {
    return user.equals(Principal.ANONYMOUS.user()) || byUser.of(user) < room / 4;
  }

  public JobTable with(Job job) {
    Job before = jobs.get(job.name());
    IdleJob entry = IdleJob.of(job);
    return new JobTable(
        jobs.put(job.name(), job),
        before != null ? byUser : byUser.plus(job.user(), 1),
        entry == null ? idleWithout(before) : idleWithout(before).put(entry, job.name()),
        omittedMillis);
  }

  public JobTable without(Job job) {
    return new JobTable(
        jobs.remove(job.name()), byUser.plus(job.user(), -1), idleWithout(job), omittedMillis);
  }

  private OrderedMap<IdleJob, JobName> idleWithout(@Nullable Job job) {
    IdleJob entry = IdleJob.of(job);
    return entry == null ? idle : idle.remove(entry);
  }

  public JobTable omittedAt(long millis) {
    return new JobTable(jobs, byUser, idle, millis);
  }

  /** Whether the table has had no room for a job within a day of {@code now}. */
  public boolean hasOmitted(long now) {
    return omittedMillis > 0 && Math.abs(now - omittedMillis) < OMISSION_MILLIS;
  }

  public long digest() {
    return omittedMillis == 0
        ? jobs.digest()
        : new Digest(omittedMillis).add(jobs.digest()).value();
  }

  /** Ends the runs whose grants a restore has ended. */
  public JobTable restored(Predicate<LeaseId> keepsClaim, long now) {
    JobTable table = this;
    for (Job job : jobs.values()) {
      Job changed = job;
      for (Run run : job.runs()) {
        if (run.isRunning() && (job.name().isLock() || !keepsClaim.test(run.lease()))) {
          changed = changed.ended(run.lease(), RunResult.FORCED, now);
        }
      }
      table = table.with(changed);
    }
    return table;
  }
}

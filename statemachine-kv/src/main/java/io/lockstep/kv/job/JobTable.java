package io.lockstep.kv.job;

import io.lockstep.kv.command.JobName;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.RunResult;
import io.lockstep.kv.map.MapCursor;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.kv.quota.UserCounts;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** All jobs. The table counts against no quota, so that it never causes the refusal of a grant. */
public record JobTable(OrderedMap<JobName, Job> jobs, UserCounts byUser) {
  public static final JobTable EMPTY =
      new JobTable(OrderedMap.natural((_, job) -> job.digest()), UserCounts.ZERO);

  /** The largest job takes about a twelfth of this. */
  private static final long QUOTA_BYTES_PER_JOB = 512 << 10;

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
    int all =
        quotaBytes == 0
            ? JOBS_MAX
            : Math.clamp(quotaBytes / QUOTA_BYTES_PER_JOB, JOBS_MIN, JOBS_MAX);
    int room = hasPeriod ? all : all / 4 * 3;
    return jobs.size() < room
        && (user.equals(Principal.ANONYMOUS.user()) || byUser.of(user) < room / 4);
  }

  public JobTable with(Job job) {
    return new JobTable(
        jobs.put(job.name(), job), jobs.contains(job.name()) ? byUser : byUser.plus(job.user(), 1));
  }

  public JobTable without(Job job) {
    return new JobTable(jobs.remove(job.name()), byUser.plus(job.user(), -1));
  }

  /** Ends the runs whose grants a restore has ended. */
  public JobTable restored(Predicate<LeaseId> keepsClaim, long now) {
    JobTable table = this;
    MapCursor<JobName, Job> cursor = jobs.cursor();
    for (Job job = cursor.nextValue(); job != null; job = cursor.nextValue()) {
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

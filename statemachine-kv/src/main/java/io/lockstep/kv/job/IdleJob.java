package io.lockstep.kv.job;

import io.lockstep.kv.command.JobName;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * A job that a full table may drop. Of a user's jobs, the table drops the one that sorts first.
 *
 * @param token the token of its last run, so that older jobs sort first
 */
public record IdleJob(String user, KeepPriority priority, long token, JobName name)
    implements Comparable<IdleJob> {
  /** What the job has recorded, from the least to the most important to keep. */
  public enum KeepPriority {
    ONE_GOOD_RUN,
    /** The job has run again, or was paused. */
    HISTORY,
    FAILURE
  }

  private static final Comparator<IdleJob> ORDER =
      Comparator.comparing(IdleJob::user)
          .thenComparing(IdleJob::priority)
          .thenComparingLong(IdleJob::token)
          .thenComparing(IdleJob::name);

  /** Returns null if the job runs, or is expected to run again. */
  static @Nullable IdleJob of(@Nullable Job job) {
    if (job == null || job.isExpected() || job.runs().stream().anyMatch(Run::isRunning)) {
      return null;
    }
    Run last = job.runs().isEmpty() ? null : job.runs().getLast();
    boolean hasHistory = job.runs().size() > 1 || job.pausedUntilMillis() > 0;
    KeepPriority priority =
        job.hasFailed()
            ? KeepPriority.FAILURE
            : hasHistory ? KeepPriority.HISTORY : KeepPriority.ONE_GOOD_RUN;
    return new IdleJob(
        job.user(), priority, last == null ? Long.MAX_VALUE : last.token(), job.name());
  }

  @Override
  public int compareTo(IdleJob other) {
    return ORDER.compare(this, other);
  }
}

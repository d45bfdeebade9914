package io.lockstep.kv.job;

import io.lockstep.kv.command.JobName;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * A job that a full table may drop. Those of a user sort in the order in which they go.
 *
 * @param token that of its last run
 */
public record IdleJob(String user, Worth worth, long token, JobName name)
    implements Comparable<IdleJob> {
  /** What the table loses with a job. The least goes first. */
  public enum Worth {
    ONE_GOOD_RUN,
    /** The job has run again, or was paused. */
    HISTORY,
    FAILURE
  }

  private static final Comparator<IdleJob> ORDER =
      Comparator.comparing(IdleJob::user)
          .thenComparing(IdleJob::worth)
          .thenComparingLong(IdleJob::token)
          .thenComparing(IdleJob::name);

  /** Returns null if the job runs, or is expected to run again. */
  static @Nullable IdleJob of(@Nullable Job job) {
    if (job == null || job.isExpected() || job.runs().stream().anyMatch(Run::isRunning)) {
      return null;
    }
    Run last = job.runs().isEmpty() ? null : job.runs().getLast();
    boolean hasHistory = job.runs().size() > 1 || job.pausedUntilMillis() > 0;
    Worth worth = job.hasFailed() ? Worth.FAILURE : hasHistory ? Worth.HISTORY : Worth.ONE_GOOD_RUN;
    return new IdleJob(job.user(), worth, last == null ? Long.MAX_VALUE : last.token(), job.name());
  }

  @Override
  public int compareTo(IdleJob other) {
    return ORDER.compare(this, other);
  }
}

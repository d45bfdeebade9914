package io.lockstep.kv.job;

import io.lockstep.kv.command.JobName;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * A job that a full table may drop. Those of a user sort in the order in which they go.
 *
 * @param isInformative whether it has run again, has failed or was paused. Such jobs go last
 * @param token that of its last run
 */
public record IdleJob(String user, boolean isInformative, long token, JobName name)
    implements Comparable<IdleJob> {
  private static final Comparator<IdleJob> ORDER =
      Comparator.comparing(IdleJob::user)
          .thenComparing(IdleJob::isInformative)
          .thenComparingLong(IdleJob::token)
          .thenComparing(IdleJob::name);

  /** Returns null if the job runs, or is expected to run again. */
  static @Nullable IdleJob of(@Nullable Job job) {
    if (job == null || job.isExpected() || job.runs().stream().anyMatch(Run::isRunning)) {
      return null;
    }
    Run last = job.runs().isEmpty() ? null : job.runs().getLast();
    boolean isInformative =
        job.runs().size() > 1 || job.pausedUntilMillis() > 0 || (last != null && !job.isGood(last));
    return new IdleJob(
        job.user(), isInformative, last == null ? Long.MAX_VALUE : last.token(), job.name());
  }

  @Override
  public int compareTo(IdleJob other) {
    return ORDER.compare(this, other);
  }
}

package io.lockstep.kv.command;

import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import org.jspecify.annotations.Nullable;

/**
 * The client's statements about the work that a request begins or ends. They go into reports, and
 * only {@code due} can change the request's result. Requests have them from level 7 on.
 *
 * @param isJob whether the lock of an acquire is a job
 * @param everyMillis the period in which the job must succeed; 0 if it is not stated
 * @param owner the owner of a claim
 * @param waits whether the client goes on waiting after a refusal, which then does not count
 * @param result the result for the grants that the request ends
 * @param due null if the client has stated no schedule
 * @param withdrawsSchedule whether the job no longer has a schedule; from level 9 on
 */
public record RunInfo(
    boolean isJob,
    long everyMillis,
    String owner,
    boolean waits,
    RunResult result,
    @Nullable DueTime due,
    boolean withdrawsSchedule) {
  public static final RunInfo NONE = new RunInfo(false, 0, "", false, RunResult.UNKNOWN);

  public RunInfo(boolean isJob, long everyMillis, String owner, boolean waits, RunResult result) {
    this(isJob, everyMillis, owner, waits, result, null, false);
  }

  /** A schedule makes a lock a job, and replaces an interval. */
  public RunInfo with(@Nullable DueTime time) {
    return time == null ? this : asJob(time, /* withdraws= */ false);
  }

  /** Has no effect unless the request states a job with neither a schedule nor an interval. */
  public RunInfo withdrawingSchedule() {
    return isJob && everyMillis == 0 && due == null ? asJob(null, /* withdraws= */ true) : this;
  }

  private RunInfo asJob(@Nullable DueTime time, boolean withdraws) {
    return new RunInfo(
        /* isJob= */ true, /* everyMillis= */ 0, owner, waits, result, time, withdraws);
  }

  public boolean isNone() {
    return !isJob && everyMillis == 0 && owner.isEmpty() && !waits && !result.isKnown();
  }

  void write(ByteWriter out, boolean allowsDue, boolean allowsWithdrawal) {
    result.write(out.bool(isJob).varint(everyMillis).text(owner).bool(waits));
    if (allowsDue) {
      out.bool(due != null);
    }
    if (due != null) {
      due.write(out);
    }
    if (allowsWithdrawal) {
      out.bool(withdrawsSchedule);
    }
  }

  static RunInfo read(ByteReader in, boolean allowsDue, boolean allowsWithdrawal) {
    RunInfo info =
        new RunInfo(
            in.bool(), FieldCodec.millis(in), FieldCodec.text(in), in.bool(), RunResult.read(in));
    if (info.isNone() || (info.result.isKnown() && !info.result.kind().isStated())) {
      throw new Malformed("the statements about a run are empty, or have a result of the cluster");
    }
    DueTime due = allowsDue && in.bool() ? DueTime.read(in) : null;
    boolean withdraws = allowsWithdrawal && in.bool();
    if (withdraws && due != null) {
      throw new Malformed("a run states a schedule and withdraws it");
    } else if ((due != null || withdraws) && (!info.isJob || info.everyMillis > 0)) {
      throw new Malformed("a run with a schedule is no job, or has an interval");
    }
    return withdraws ? info.withdrawingSchedule() : info.with(due);
  }
}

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
 */
public record RunInfo(
    boolean isJob,
    long everyMillis,
    String owner,
    boolean waits,
    RunResult result,
    @Nullable DueTime due) {
  public static final RunInfo NONE = new RunInfo(false, 0, "", false, RunResult.UNKNOWN);

  public RunInfo(boolean isJob, long everyMillis, String owner, boolean waits, RunResult result) {
    this(isJob, everyMillis, owner, waits, result, null);
  }

  /** A schedule makes a lock a job, and replaces an interval. */
  public RunInfo with(@Nullable DueTime time) {
    return time == null ? this : new RunInfo(true, 0, owner, waits, result, time);
  }

  public boolean isNone() {
    return !isJob && everyMillis == 0 && owner.isEmpty() && !waits && !result.isKnown();
  }

  void write(ByteWriter out, boolean allowsDue) {
    result.write(out.bool(isJob).varint(everyMillis).text(owner).bool(waits));
    if (allowsDue) {
      out.bool(due != null);
    }
    if (due != null) {
      due.write(out);
    }
  }

  static RunInfo read(ByteReader in, boolean allowsDue) {
    RunInfo info =
        new RunInfo(
            in.bool(), FieldCodec.millis(in), FieldCodec.text(in), in.bool(), RunResult.read(in));
    if (info.isNone() || (info.result.isKnown() && !info.result.kind().isStated())) {
      throw new Malformed("the statements about a run are empty, or have a result of the cluster");
    }
    DueTime due = allowsDue && in.bool() ? DueTime.read(in) : null;
    if (due != null && (!info.isJob || info.everyMillis > 0)) {
      throw new Malformed("a run with a schedule is no job, or has an interval");
    }
    return info.with(due);
  }
}

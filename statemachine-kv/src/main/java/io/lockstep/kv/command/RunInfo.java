package io.lockstep.kv.command;

import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;

/**
 * The client's statements about the work that a request begins or ends. They go into reports, and
 * never change the request's result. Requests have them from level 7 on.
 *
 * @param isJob whether the lock of an acquire is a job
 * @param everyMillis the period in which the job must succeed; 0 if it is not stated
 * @param owner the owner of a claim
 * @param waits whether the client goes on waiting after a refusal, which then does not count
 * @param result the result for the grants that the request ends
 */
public record RunInfo(
    boolean isJob, long everyMillis, String owner, boolean waits, RunResult result) {
  public static final RunInfo NONE = new RunInfo(false, 0, "", false, RunResult.UNKNOWN);

  public boolean isNone() {
    return !isJob && everyMillis == 0 && owner.isEmpty() && !waits && !result.isKnown();
  }

  void write(ByteWriter out) {
    result.write(out.bool(isJob).varint(everyMillis).text(owner).bool(waits));
  }

  static RunInfo read(ByteReader in) {
    RunInfo info =
        new RunInfo(
            in.bool(), FieldCodec.millis(in), FieldCodec.text(in), in.bool(), RunResult.read(in));
    if (info.isNone() || (info.result.isKnown() && !info.result.kind().isStated())) {
      throw new Malformed("the statements about a run are empty, or have a result of the cluster");
    }
    return info;
  }
}

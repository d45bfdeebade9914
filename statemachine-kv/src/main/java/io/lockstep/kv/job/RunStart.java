package io.lockstep.kv.job;

import io.lockstep.kv.command.DueTime;
import io.lockstep.kv.command.FieldCodec;
import io.lockstep.kv.command.Fields;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.map.Digest;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteWriter;
import java.util.List;

/**
 * Why a run has begun. Below level 8, each run is {@link #UNSCHEDULED}.
 *
 * @param dueMillis 0 without a schedule
 * @param scheduleId the id of the schedule that its client has stated; 0 for none
 */
public record RunStart(Cause cause, long dueMillis, long scheduleId) {
  public static final RunStart UNSCHEDULED = new RunStart(Cause.REGULAR, 0, 0);
  public static final RunStart BY_HAND = new RunStart(Cause.BY_HAND, 0, 0);

  private static final List<Cause> CAUSES = List.of(Cause.values());

  /** The order is part of the format. */
  public enum Cause {
    REGULAR,
    /** The client has named an earlier due time. */
    CATCH_UP,
    /** The client has not stated the job, so the run says nothing about its health. */
    BY_HAND
  }

  public static RunStart of(DueTime due) {
    return new RunStart(
        due.isCatchUp() ? Cause.CATCH_UP : Cause.REGULAR, due.millis(), due.schedule().id());
  }

  public void write(ByteWriter out) {
    out.u8(Fields.code(CAUSES, cause)).varint(dueMillis).i64(scheduleId);
  }

  public static RunStart read(ByteReader in) {
    return new RunStart(
        Fields.constant(CAUSES, in), FieldCodec.number(in, Request.WALL_MILLIS_MAX), in.i64());
  }

  Digest addTo(Digest digest) {
    return digest.add(Fields.code(CAUSES, cause)).add(dueMillis).add(scheduleId);
  }
}

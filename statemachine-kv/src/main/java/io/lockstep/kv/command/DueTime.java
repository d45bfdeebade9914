package io.lockstep.kv.command;

import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteWriter;

/**
 * The due time that a request starts. Requests have one from level 8 on.
 *
 * @param namedMillis the due time that the client has named; 0 for the present one
 * @param presentMillis the present due time, which the leader adds when it proposes the request; 0
 *     before that, and if the leader does not know the zone
 */
public record DueTime(JobSchedule schedule, long namedMillis, long presentMillis) {
  public long millis() {
    return namedMillis > 0 ? namedMillis : presentMillis;
  }

  public boolean isCatchUp() {
    return millis() < presentMillis;
  }

  /** Whether the leader knew the present due time, and the named one is not after it. */
  public boolean isReached() {
    return presentMillis > 0 && namedMillis <= presentMillis;
  }

  void write(ByteWriter out) {
    schedule.write(out);
    out.varint(namedMillis).varint(presentMillis);
  }

  static DueTime read(ByteReader in) {
    return new DueTime(
        JobSchedule.read(in),
        FieldCodec.number(in, Request.WALL_MILLIS_MAX),
        FieldCodec.number(in, Request.WALL_MILLIS_MAX));
  }
}

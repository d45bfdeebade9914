package io.lockstep.service.job;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.DueTime;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.Bytes;
import java.time.Instant;

/** Adds the present due time to a request with a schedule. Only the leader does that. */
public final class DueTimes {
  private DueTimes() {}

  /** The period of a claim for a due time: the time in UTC, as with an interval. */
  public static Bytes periodOf(long dueMillis) {
    return Bytes.utf8(Instant.ofEpochMilli(dueMillis).toString());
  }

  /** Returns {@code payload} itself if it has no schedule that this node can read. */
  public static Bytes addTo(Bytes payload, long wallMillis) {
    if (!RequestCodec.mayHaveDueTime(payload)) {
      return payload;
    }
    Request request;
    try {
      request = RequestCodec.decode(payload);
    } catch (Malformed e) {
      return payload; // The state machine refuses it.
    }
    DueTime stated = request.run().due();
    Timetable times = stated == null ? null : Timetable.of(stated.schedule());
    if (stated == null || times == null) {
      return payload;
    }
    DueTime due =
        new DueTime(stated.schedule(), stated.namedMillis(), Math.max(0, times.dueAt(wallMillis)));
    Command command =
        request.command() instanceof Command.ClaimOnce claim
            ? new Command.ClaimOnce(
                claim.name(),
                periodOf(due.millis()),
                claim.ttlMillis(),
                claim.nonce(),
                claim.maxHoldMillis())
            : request.command();
    return RequestCodec.encode(
        new Request(request.principal(), request.key(), command, 0, request.run().with(due)));
  }
}

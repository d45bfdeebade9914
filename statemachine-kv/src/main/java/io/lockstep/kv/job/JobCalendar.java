package io.lockstep.kv.job;

import io.lockstep.kv.command.DueTime;
import io.lockstep.kv.command.FieldCodec;
import io.lockstep.kv.command.JobSchedule;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.map.Digest;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteWriter;
import org.jspecify.annotations.Nullable;

/**
 * The schedule that the clients of a job have stated last.
 *
 * @param sinceMillis the due time at which a client first stated it. Only later ones can be missed
 * @param presentMillis the due time at which a client last stated it
 * @param previous the schedule that it has replaced
 * @param returns how often in a row a client has gone back to the previous schedule, up to 2
 */
public record JobCalendar(
    JobSchedule schedule,
    long sinceMillis,
    long presentMillis,
    @Nullable JobSchedule previous,
    int returns) {
  /** A single return is a rollback of a deployment, not a conflict. */
  private static final int RETURNS_OF_CONFLICT = 2;

  /** The calendar after a client has stated {@code due}. */
  static JobCalendar after(@Nullable JobCalendar known, DueTime due) {
    JobSchedule stated = due.schedule();
    long present = due.presentMillis();
    if (known == null) {
      return new JobCalendar(stated, present, present, null, 0);
    } else if (known.schedule.id() == stated.id()) {
      // The minimum undoes the effect of a leader whose clock was ahead.
      return new JobCalendar(
          stated, Math.min(known.sinceMillis, present), present, known.previous, known.returns);
    }
    boolean isReturn = known.previous != null && known.previous.id() == stated.id();
    int returns = isReturn ? Math.min(known.returns + 1, RETURNS_OF_CONFLICT) : 0;
    return new JobCalendar(stated, present, present, known.schedule, returns);
  }

  /** The other schedule, if clients have alternated between two until {@link #sinceMillis}. */
  public @Nullable JobSchedule conflictingSchedule() {
    return returns == RETURNS_OF_CONFLICT ? previous : null;
  }

  public void write(ByteWriter out) {
    schedule.write(out);
    out.varint(sinceMillis).varint(presentMillis).bool(previous != null);
    if (previous != null) {
      previous.write(out);
    }
    out.varint(returns);
  }

  public static JobCalendar read(ByteReader in) {
    return new JobCalendar(
        JobSchedule.read(in),
        FieldCodec.number(in, Request.WALL_MILLIS_MAX),
        FieldCodec.number(in, Request.WALL_MILLIS_MAX),
        in.bool() ? JobSchedule.read(in) : null,
        (int) FieldCodec.number(in, RETURNS_OF_CONFLICT));
  }

  void addTo(Digest digest) {
    schedule.addTo(digest).add(sinceMillis).add(presentMillis).add(returns);
    if (previous != null) {
      previous.addTo(digest);
    }
  }
}

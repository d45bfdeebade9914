package io.lockstep.kv.watch;

import io.lockstep.kv.command.FieldCodec;
import io.lockstep.kv.command.Fields;
import io.lockstep.kv.command.RunResult;
import io.lockstep.kv.map.Digest;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The times of a wait or a grant that has ended, in cluster time. Events have them from level 6 on.
 *
 * @param waiter the owner of a waiter that got no grant; otherwise empty
 * @param result the result that the holder has stated, or the mark of a deadlock; from level 7 on
 */
public record LockTimes(
    Outcome outcome, long waitedMillis, long heldMillis, String waiter, RunResult result) {
  /** Precedes the result, if there is one. No outcome has this code. */
  private static final int WITH_RESULT = 128;

  private static final List<Outcome> OUTCOMES = List.of(Outcome.values());

  /** The order is part of the snapshot format. */
  public enum Outcome {
    /** The wait has ended with a grant. */
    GRANTED,
    /**
     * The wait has timed out or was cancelled. The client libraries do both by ending the lease.
     */
    GAVE_UP,
    /** The cluster has ended the wait to break a deadlock. */
    DEADLOCK,
    RELEASED,
    EXPIRED,
    FORCED,
    REVOKED;

    public boolean endsGrant() {
      return this != GRANTED && hasGrant();
    }

    public boolean hasGrant() {
      return this != GAVE_UP && this != DEADLOCK;
    }

    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public LockTimes(Outcome outcome, long waitedMillis, long heldMillis, String waiter) {
    this(outcome, waitedMillis, heldMillis, waiter, RunResult.UNKNOWN);
  }

  public LockTimes with(RunResult stated) {
    return new LockTimes(outcome, waitedMillis, heldMillis, waiter, stated);
  }

  /** Returns these times with the stops in them, for an event at the cluster time {@code end}. */
  public LockTimes including(Stops stops, long end) {
    long granted = end - heldMillis;
    return new LockTimes(
        outcome,
        stops.elapsedMillis(granted - waitedMillis, granted),
        stops.elapsedMillis(granted, end),
        waiter,
        result);
  }

  /** Whether a wait has ended in a deadlock, by the cluster or by its client. */
  public boolean endsDeadlock() {
    return outcome == Outcome.DEADLOCK || (outcome == Outcome.GAVE_UP && result.isKnown());
  }

  /** The times of an event; null if it has none. */
  public static @Nullable LockTimes of(Event event) {
    return event instanceof Event.OfGrant change ? change.times() : null;
  }

  static Digest addTo(Digest digest, @Nullable LockTimes times) {
    return times == null
        ? digest
        : (times.result.isKnown() ? times.result.addTo(digest) : digest)
            .add(Fields.code(OUTCOMES, times.outcome))
            .add(times.waitedMillis)
            .add(times.heldMillis)
            .add(times.waiter);
  }

  static long weightOf(@Nullable LockTimes times) {
    return times == null ? 0 : times.waiter.length() + times.result.detail().length();
  }

  void write(ByteWriter out) {
    if (result.isKnown()) {
      result.write(out.u8(WITH_RESULT));
    }
    out.u8(Fields.code(OUTCOMES, outcome)).varint(waitedMillis).varint(heldMillis).text(waiter);
  }

  static LockTimes read(ByteReader in) {
    int first = in.u8();
    RunResult result = first == WITH_RESULT ? RunResult.read(in) : RunResult.UNKNOWN;
    int code = result.isKnown() ? in.u8() : first;
    if (code < 1 || code > OUTCOMES.size()) {
      throw new Malformed("unknown outcome " + code);
    }
    return new LockTimes(
        OUTCOMES.get(code - 1), Fields.number(in), Fields.number(in), FieldCodec.text(in), result);
  }
}

package io.lockstep.kv.job;

import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.RunResult;
import io.lockstep.kv.map.Digest;
import io.lockstep.raft.bytes.Bytes;

/**
 * One grant of a job. Its times are those of the leader's wall clock.
 *
 * @param token 0 if the run could not begin
 * @param period empty for a lock
 * @param refused the starts that the cluster has refused while it ran
 * @param laterStarts the refusals that came after its own start. Hosts that start together count
 *     once. Always 0 below level 8
 * @param laterStartMillis the time of the last of these; 0 if there is none
 */
public record Run(
    LeaseId lease,
    long token,
    Bytes owner,
    Bytes period,
    long startMillis,
    long endMillis,
    RunResult result,
    long refused,
    RunStart start,
    long laterStarts,
    long laterStartMillis) {
  /** Hosts that start within this time start together. */
  private static final long TOGETHER_MILLIS = 30_000;

  private static final String DATE = "20##-##-##T##:##:##";
  private static final int MONTH_CHARS = 7;

  public static Run started(
      LeaseId lease, long token, String owner, Bytes period, RunStart start, long now) {
    return new Run(
        lease, token, Bytes.utf8(owner), period, now, now, RunResult.RUNNING, 0, start, 0, 0);
  }

  public boolean isRunning() {
    return result.kind() == RunResult.Kind.RUNNING;
  }

  public boolean isByHand() {
    return start.cause() == RunStart.Cause.BY_HAND;
  }

  public long durationMillis(long now) {
    return Math.max(0, (isRunning() ? now : endMillis) - startMillis);
  }

  /** The length of the month, day or time with which its period begins; 0 if there is none. */
  private int dateLength() {
    int length = 0;
    while (length < Math.min(period.length(), DATE.length())) {
      int c = period.at(length);
      if (DATE.charAt(length) == '#' ? c < '0' || c > '9' : c != DATE.charAt(length)) {
        break;
      }
      length++;
    }
    return length < MONTH_CHARS ? 0 : length;
  }

  /** Compares only the dates of two periods, because the rest of their texts has no order. */
  private boolean hasEarlierDateThan(Run other) {
    int length = Math.min(dateLength(), other.dateLength());
    for (int i = 0; i < length; i++) {
      if (period.at(i) != other.period.at(i)) {
        return period.at(i) < other.period.at(i);
      }
    }
    return false;
  }

  /** Whether both runs have a due time or a dated period, and this one has the earlier. */
  public boolean isForEarlierTimeThan(Run other) {
    return start.dueMillis() > 0 && other.start.dueMillis() > 0
        ? start.dueMillis() < other.start.dueMillis()
        : hasEarlierDateThan(other);
  }

  /** Whether both runs have the same due time, or the same period. */
  public boolean isForSameTimeAs(Run other) {
    return start.dueMillis() > 0
        ? start.dueMillis() == other.start.dueMillis()
        : !period.isEmpty() && period.equals(other.period);
  }

  Run ended(RunResult end, long now) {
    return new Run(
        lease,
        token,
        owner,
        period,
        startMillis,
        now,
        end,
        refused,
        start,
        laterStarts,
        laterStartMillis);
  }

  Run withRefusal() {
    return withRefusals(refused + 1, laterStarts, laterStartMillis);
  }

  /** As {@link #withRefusal()}, and also counts a later start. */
  Run withRefusal(long now) {
    return now - Math.max(startMillis, laterStartMillis) < TOGETHER_MILLIS
        ? withRefusal()
        : withRefusals(refused + 1, laterStarts + 1, now);
  }

  private Run withRefusals(long all, long later, long laterMillis) {
    return new Run(
        lease,
        token,
        owner,
        period,
        startMillis,
        endMillis,
        result,
        all,
        start,
        later,
        laterMillis);
  }

  void addTo(Digest digest) {
    result
        .addTo(digest)
        .addNullable(lease)
        .add(token)
        .add(owner)
        .add(period)
        .add(startMillis)
        .add(endMillis)
        .add(refused);
    if (laterStarts > 0 || !start.equals(RunStart.UNSCHEDULED)) {
      start.addTo(digest).add(laterStarts).add(laterStartMillis);
    }
  }
}

package io.lockstep.kv.apply;

import io.lockstep.kv.command.Command.ClaimOnce;
import io.lockstep.kv.watch.RevisionClock;
import io.lockstep.raft.bytes.Bytes;

/** Compares the period that a client's clock has selected with the cluster's wall time. */
final class PeriodClock {
  /** A timer that fires at the start of a period must get it, also on a host that is ahead. */
  private static final long SKEW_MILLIS_MAX = 30_000;

  private PeriodClock() {}

  /** Returns the start of the period that replaces the claim's own, or 0 if that one is right. */
  static long correction(Draft draft, ClaimOnce claim) {
    RevisionClock clock = draft.log().clock();
    long length = claim.lengthMillis();
    if (length == 0 || !clock.isSet()) {
      return 0;
    }
    long now = clock.wallMillisAt(draft.now);
    long skew = Math.min(SKEW_MILLIS_MAX, length / 4);
    boolean isRight =
        claim.period().equals(nameOf(startOf(now - skew, length)))
            || claim.period().equals(nameOf(startOf(now + skew, length)));
    return isRight ? 0 : startOf(now, length);
  }

  /** The name that all clients give to a period: its start in UTC. */
  static Bytes nameOf(long startMillis) {
    return Bytes.utf8(UtcText.of(startMillis));
  }

  private static long startOf(long millis, long length) {
    return millis - Math.floorMod(millis, length);
  }
}

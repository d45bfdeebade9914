package io.lockstep.service;

import io.lockstep.kv.KvView;
import io.lockstep.raft.RaftStatus;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * A node's own state and its maximum age. It includes everything that any node acknowledged {@code
 * ageNanos} ago or earlier.
 *
 * @param view the state, with its cluster time advanced to the latest value that the cluster can
 *     have reached. So it never overstates the remaining time of a lease; that time is 0 while the
 *     age is unknown. Leases that a holder or an operator has ended may still be present. See
 *     docs/adr/0008-safe-for.md
 * @param ageNanos the maximum age, measured on the node's monotonic clock; {@link #UNKNOWN} until a
 *     leader has confirmed the state for the first time since the node started
 */
public record LocalState(KvView view, long ageNanos) {
  public static final long UNKNOWN = Long.MAX_VALUE;

  private static final long NANOS_PER_MILLI = TimeUnit.MILLISECONDS.toNanos(1);

  /**
   * Calculates the age of a state.
   *
   * @param before the node's status, taken before the state
   * @param nowNanos the time when the state was taken, or later
   */
  static LocalState of(RaftStatus before, KvView view, long nowNanos) {
    long confirmed = before.confirmedAtNanos();
    if (confirmed == RaftStatus.NEVER) {
      return new LocalState(view.at(Long.MAX_VALUE), UNKNOWN);
    }
    long age = Math.max(0, nowNanos - confirmed);
    return new LocalState(view.at(before.confirmedClusterTimeMillis() + millisRoundedUp(age)), age);
  }

  /**
   * The time on this node's clock from which the remaining times in {@code view} may be counted;
   * empty if no leader has confirmed the state yet. The node may have applied the view's last entry
   * much later than this time.
   */
  static OptionalLong countedFromNanos(RaftStatus status, KvView view) {
    if (status.confirmedAtNanos() == RaftStatus.NEVER) {
      return OptionalLong.empty();
    }
    long sinceConfirmed = view.clusterTimeMillis() - status.confirmedClusterTimeMillis();
    return OptionalLong.of(status.confirmedAtNanos() + sinceConfirmed * NANOS_PER_MILLI);
  }

  /** Whether the age is known. */
  public boolean isConfirmed() {
    return ageNanos != UNKNOWN;
  }

  /** Whether the state was current at some time in the last {@code millis}. */
  public boolean within(long millis) {
    return isConfirmed() && ageNanos <= TimeUnit.MILLISECONDS.toNanos(millis);
  }

  /** The age, rounded up so that it is never too low. Valid only if {@link #isConfirmed}. */
  public long ageMillis() {
    return millisRoundedUp(ageNanos);
  }

  private static long millisRoundedUp(long nanos) {
    return nanos / NANOS_PER_MILLI + (nanos % NANOS_PER_MILLI == 0 ? 0 : 1);
  }
}

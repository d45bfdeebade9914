package io.lockstep.kv.apply;

import io.lockstep.kv.command.GrantReport;
import io.lockstep.kv.command.LostGrants;
import io.lockstep.kv.lease.Lease;
import io.lockstep.kv.primitive.LatchOnceTable;

/** Reports the grants of the leases in one result, and limits the size of that result. */
final class GrantReports {
  /** The limit for all lost grants in one result, in bytes as the quota counts them. */
  private static final long LOST_BYTES_MAX = 256 << 10;

  private final LatchOnceTable claims;
  private long remainingBytes = LOST_BYTES_MAX;

  GrantReports(LatchOnceTable claims) {
    this.claims = claims;
  }

  /** The report for {@code lease}. It omits the lost grants if the result has no room for them. */
  GrantReport of(Lease lease) {
    long held = lease.locks().size() + (claims.workOf(lease.id()) == null ? 0L : 1L);
    long bytes = lease.lost().weightBytes();
    if (bytes > remainingBytes) {
      return new GrantReport(held, LostGrants.UNKNOWN);
    }
    remainingBytes -= bytes;
    return new GrantReport(held, lease.lost());
  }
}

package io.lockstep.kv.apply;

import io.lockstep.kv.command.GrantReport;
import io.lockstep.kv.command.LostGrants;
import io.lockstep.kv.lease.Lease;
import io.lockstep.kv.primitive.LatchOnceTable;
import io.lockstep.kv.shard.ShardTable;
import io.lockstep.kv.shard.ShardWorker;

/** Reports the grants of the leases in one result, and limits the size of that result. */
final class GrantReports {
  /** The limit for all lost grants in one result, in bytes as the quota counts them. */
  private static final long LOST_BYTES_MAX = 256 << 10;

  private final LatchOnceTable claims;
  private final ShardTable shards;
  private long remainingBytes = LOST_BYTES_MAX;

  GrantReports(LatchOnceTable claims, ShardTable shards) {
    this.claims = claims;
    this.shards = shards;
  }

  /** The report for {@code lease}. It omits the lost grants if the result has no room for them. */
  GrantReport of(Lease lease) {
    long held = lease.locks().size() + (claims.workOf(lease.id()) == null ? 0L : 1L);
    ShardWorker worker = shards.workerOf(lease.id());
    held += worker == null ? 0 : worker.ownedCount();
    long bytes = lease.lost().weightBytes();
    if (bytes > remainingBytes) {
      return new GrantReport(held, LostGrants.UNKNOWN);
    }
    remainingBytes -= bytes;
    return new GrantReport(held, lease.lost());
  }
}

package io.lockstep.ops.node;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns if this node's heap is too small for the cluster's quota. Warns again only after the quota
 * has changed. Owned by one event loop.
 */
final class QuotaWarning {
  /** How often to {@link #check}. */
  static final long PERIOD_MILLIS = 10_000;

  private static final Logger LOG = LoggerFactory.getLogger(QuotaWarning.class);

  private final long heapBytes;
  private long warnedOf;

  QuotaWarning(long heapBytes) {
    this.heapBytes = heapBytes;
  }

  /**
   * Warns if the quota exceeds three quarters of the heap, because snapshots and requests need the
   * last quarter. Returns whether it logged a warning.
   */
  boolean check(long quotaBytes) {
    if (quotaBytes == warnedOf || quotaBytes <= heapBytes / 4 * 3) {
      return false;
    }
    warnedOf = quotaBytes;
    LOG.warn(
        "the cluster's quota of {} MiB needs more than this node's heap of {} MiB: set"
            + " LOCKSTEP_HEAP={}m, or lower quota_bytes",
        quotaBytes >> 20,
        heapBytes >> 20,
        (quotaBytes >> 20) * 2);
    return true;
  }
}

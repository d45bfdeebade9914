package io.lockstep.http.service;

import io.lockstep.kv.KvView;
import io.lockstep.kv.command.Command;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the history is compacted, and up to which revision. After the quota is lowered, the
 * history may temporarily exceed its usual share and use all space that the new quota leaves free.
 * This grace period is as long as the maximum age of the history. Every node records when the quota
 * is lowered, because it may become leader. Runs on the service loop.
 */
final class CompactionSchedule {
  /**
   * While fewer revisions than this are due, a compaction runs at most once per {@link
   * #BATCH_NANOS}.
   */
  private static final long BATCH_REVISIONS = 100;

  private static final long BATCH_NANOS = TimeUnit.SECONDS.toNanos(10);

  private long compactedAtNanos;
  private long quotaBytes;

  /**
   * When the quota was last lowered, in cluster time; {@link Long#MIN_VALUE} if the quota was not
   * lowered.
   */
  private long loweredAtMillis = Long.MIN_VALUE;

  CompactionSchedule(long nowNanos) {
    compactedAtNanos = nowNanos;
  }

  /** Records whether the quota was lowered. */
  void recordQuota(KvView view) {
    long current = view.limits().quotaBytes();
    if (current < quotaBytes) {
      loweredAtMillis = view.clusterTimeMillis();
    }
    quotaBytes = current;
  }

  /** The compaction that is due now; null if there is none. */
  Command.@Nullable Compact due(KvView view, long nowNanos) {
    long target = wasLowered(view) ? view.compactionTargetByQuota() : view.compactionTarget();
    long revisions = target - view.compactedRevision();
    if (revisions < BATCH_REVISIONS
        && (revisions <= 0 || nowNanos - compactedAtNanos <= BATCH_NANOS)) {
      return null;
    }
    compactedAtNanos = nowNanos;
    return new Command.Compact(target);
  }

  /** Whether the quota was lowered within the maximum age of the history. */
  private boolean wasLowered(KvView view) {
    return loweredAtMillis != Long.MIN_VALUE
        && view.clusterTimeMillis() - loweredAtMillis <= view.limits().historyMillisMax();
  }
}

package io.lockstep.service;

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

  /** The last entry that this node has seen as the leader, and when it first saw that entry. */
  private long seenIndex;

  private long seenAtNanos;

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
    long now = clusterTimeMillis(view, nowNanos);
    KvView aged = view.at(now);
    Command.Compact due = wasLowered(view, now) ? aged.compactionByQuota() : aged.compaction();
    long revisions =
        Math.max(
            due.revision() - view.compactedRevision(),
            Math.max(
                due.grantsRevision() - view.events().grantsCompacted(),
                due.countersRevision() - view.events().countersCompacted()));
    if (revisions < BATCH_REVISIONS
        && (revisions <= 0 || nowNanos - compactedAtNanos <= BATCH_NANOS)) {
      return null;
    }
    compactedAtNanos = nowNanos;
    return due;
  }

  /** A lower bound of the cluster time. The time of the view stands still in an idle cluster. */
  private long clusterTimeMillis(KvView view, long nowNanos) {
    if (view.appliedIndex() != seenIndex) {
      seenIndex = view.appliedIndex();
      seenAtNanos = nowNanos;
    }
    return view.clusterTimeMillis() + TimeUnit.NANOSECONDS.toMillis(nowNanos - seenAtNanos);
  }

  /** Whether the quota was lowered within the maximum age of the history. */
  private boolean wasLowered(KvView view, long now) {
    return loweredAtMillis != Long.MIN_VALUE
        && now - loweredAtMillis <= view.limits().historyMillisMax();
  }
}

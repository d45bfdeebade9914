package io.lockstep.service;

import io.lockstep.kv.KvView;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Limit;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when the leader raises the level of an existing cluster. It migrates older data to {@link
 * Level#OLDEST_SERVED} at once, and goes to the newest level when all members have supported that
 * for a day. Each step follows from the replicated state, so the next leader continues after a
 * crash. Owned by the service loop.
 */
final class LevelUpgrade {
  private static final Logger LOG = LoggerFactory.getLogger(LevelUpgrade.class);

  /** A member that has just connected needs this long at most to send its report. */
  private static final long WARNING_DELAY_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final long MEBIBYTE = 1 << 20;

  private final MemberLevels levels;
  private List<String> obstacles = List.of();
  private long obstaclesSinceNanos;
  private boolean hasWarned;
  private @Nullable Command logged;

  LevelUpgrade(MemberLevels levels) {
    this.levels = levels;
  }

  /** The next command for the leader to submit; null if none is due. */
  @Nullable Command due(KvView view) {
    if (view.level() < Level.OLDEST_SERVED) {
      return levels.migrationObstacles().isEmpty() ? stepTo(Level.OLDEST_SERVED, view) : null;
    }
    boolean isDue =
        view.level() < Level.NEWEST && levels.millisUntilRaise().equals(OptionalLong.of(0));
    return isDue ? stepTo(Level.NEWEST, view) : null;
  }

  private Command stepTo(int level, KvView view) {
    long quotaBytes = quotaNeededAt(level, view);
    boolean raisesQuota = quotaBytes > view.limits().quotaBytes();
    Command step =
        raisesQuota
            ? new Command.SetLimits(new TreeMap<>(Map.of(Limit.QUOTA_BYTES, quotaBytes)))
            : new Command.RaiseLevel(level);
    if (step.equals(logged)) {
      return step;
    }
    logged = step;
    if (raisesQuota) {
      LOG.warn(
          "level {} counts more of the state than the quota allows, so the leader raises"
              + " quota_bytes to {} MiB. Check that each node has twice that heap",
          level,
          quotaBytes / MEBIBYTE);
    } else {
      LOG.info("the leader raises the cluster's level from {} to {}", view.level(), level);
    }
    return step;
  }

  /**
   * A higher level can count more of the same state. If the state then exceeds the quota, the new
   * quota leaves it the room that it has now. More room could exceed the heap.
   */
  private static long quotaNeededAt(int level, KvView view) {
    long quota = view.limits().quotaBytes();
    long added = view.bytesAddedAt(level);
    long history = view.events().weightBytes();
    long withoutHistory = view.usedBytes() - history + added;
    long used = withoutHistory + Math.min(history, view.limits().historyBytesMax());
    if (quota == 0 || added == 0 || used <= quota) {
      return quota;
    }
    // The history may take a quarter of the quota.
    long needed = Math.max(quota + added * 4 / 3, withoutHistory * 4 / 3);
    return (needed / MEBIBYTE + 1) * MEBIBYTE;
  }

  /** Logs once which members prevent the migration. The leader may be one, so all nodes do it. */
  void warnIfBlocked(KvView view, boolean knowsLeader, long nowNanos) {
    boolean isMigrating = knowsLeader && view.level() < Level.OLDEST_SERVED;
    List<String> present = isMigrating ? levels.migrationObstacles() : List.of();
    if (!present.equals(obstacles)) {
      obstacles = present;
      obstaclesSinceNanos = nowNanos;
      hasWarned = false;
    } else if (!hasWarned && nowNanos - obstaclesSinceNanos >= WARNING_DELAY_NANOS) {
      obstacles.forEach(obstacle -> LOG.warn("{}", obstacle));
      hasWarned = true;
    }
  }
}

package io.lockstep.kv.primitive;

import io.lockstep.kv.map.Digest;
import io.lockstep.kv.map.OrderedMap;
import org.jspecify.annotations.Nullable;

/**
 * A schedule of backups. Its periods count from 1970 on the leader's wall clock, so the clocks of
 * the schedulers do not matter. Immutable.
 *
 * @param since the time of the last good backup; without one, that of the schedule's first claim
 * @param claim the last claim, unless its holder has ended it
 * @param last the last good backup
 * @param failure the last failure, also if a good backup has followed
 * @param revocations the changes that have taken rights away, and that no backup has yet
 */
public record BackupSchedule(
    long everyMillis,
    Moment since,
    @Nullable Claim claim,
    @Nullable Backup last,
    @Nullable FailedAttempt failure,
    @Nullable Revocations revocations) {
  /** No schedules, by name. */
  public static final OrderedMap<String, BackupSchedule> NONE =
      OrderedMap.natural((name, schedule) -> schedule.digest(name));

  /** A new leader's clock may be this far behind without repeating a period. */
  private static final long CLOCK_SKEW_MILLIS = 300_000;

  /** The least time that a backup may be late before it is overdue. */
  private static final long GRACE_MILLIS_MIN = 60_000;

  /** One moment on the wall clock and in cluster time. */
  public record Moment(long wallMillis, long clusterMillis) {
    private long digest() {
      return new Digest(wallMillis).add(clusterMillis).value();
    }
  }

  /**
   * The right to take a backup. After its deadline it stays valid until another scheduler claims.
   *
   * @param token the log index of the claim
   * @param deadlineMillis in cluster time
   */
  public record Claim(long token, Moment start, long ttlMillis, long deadlineMillis) {
    public Claim renewedAt(long clusterMillis) {
      return new Claim(token, start, ttlMillis, clusterMillis + ttlMillis);
    }

    private long digest() {
      return new Digest(token).add(start.digest()).add(ttlMillis).add(deadlineMillis).value();
    }
  }

  /** A good backup. Its time is {@link BackupSchedule#since}. */
  public record Backup(long token, long revision, String place) {
    private long digest() {
      return new Digest(token).add(revision).add(place).value();
    }
  }

  /** A failure under the claim with this token. */
  public record FailedAttempt(long token, long wallMillis, String reason) {
    private long digest() {
      return new Digest(token).add(wallMillis).add(reason).value();
    }
  }

  /**
   * A burst of changes that have taken rights away. Its times are cluster times.
   *
   * @param lastIndex the log index of the last change
   */
  public record Revocations(long firstMillis, long lastMillis, long lastIndex) {
    /** A pause of this length ends a burst. */
    private static final long QUIET_MILLIS = 10_000;

    private static final long BURST_MILLIS_MAX = 300_000;

    /** The time from which a scheduler may take the backup of these changes. */
    public long dueMillis() {
      return Math.min(lastMillis + QUIET_MILLIS, firstMillis + BURST_MILLIS_MAX);
    }
  }

  /** The start of the period that contains this time. */
  public static long periodOf(long wallMillis, long everyMillis) {
    return wallMillis - Math.floorMod(wallMillis, everyMillis);
  }

  public BackupSchedule with(@Nullable Claim changed) {
    return new BackupSchedule(everyMillis, since, changed, last, failure, revocations);
  }

  public BackupSchedule with(FailedAttempt changed) {
    return new BackupSchedule(everyMillis, since, claim, last, changed, revocations);
  }

  public BackupSchedule withEvery(long changedMillis) {
    return new BackupSchedule(changedMillis, since, claim, last, failure, revocations);
  }

  /** Returns this schedule after the entry with this index has taken rights away. */
  public BackupSchedule withRevocation(long clusterMillis, long index) {
    long first = revocations == null ? clusterMillis : revocations.firstMillis();
    return new BackupSchedule(
        everyMillis, since, claim, last, failure, new Revocations(first, clusterMillis, index));
  }

  /** A schedule without a claim, a backup or a failure. */
  public static BackupSchedule unused(long everyMillis, Moment since) {
    return new BackupSchedule(
        everyMillis,
        since,
        /* claim= */ null,
        /* last= */ null,
        /* failure= */ null,
        /* revocations= */ null);
  }

  /** The schedule in a restored cluster, which has no backup of its own yet. */
  public BackupSchedule restored() {
    return unused(everyMillis, since);
  }

  /**
   * Whether the period that contains this time has its backup. A backup from the far future does
   * not count, or a clock that was wrong once would stop the backups.
   */
  public boolean isDoneAt(long wallMillis) {
    long start = periodOf(wallMillis, everyMillis);
    return last != null
        && since.wallMillis() >= start
        && since.wallMillis() < start + everyMillis + CLOCK_SKEW_MILLIS;
  }

  /** Whether no good backup has followed the last failure. */
  public boolean isFailing() {
    return failure != null && (last == null || last.token() < failure.token());
  }

  /** The time after {@link #since}. Cluster time keeps it growing if the wall clock goes back. */
  public long ageMillis(Moment now) {
    long byWallClock = now.wallMillis() - since.wallMillis();
    return Math.max(0, Math.max(byWallClock, now.clusterMillis() - since.clusterMillis()));
  }

  /** The time after {@link #since}, or after the last failure if that is later. */
  public long idleMillis(Moment now) {
    long age = ageMillis(now);
    return failure == null ? age : Math.clamp(now.wallMillis() - failure.wallMillis(), 0, age);
  }

  /** Whether the next backup is late by half a period, and by at least a minute. */
  public boolean isOverdue(Moment now) {
    return ageMillis(now) > everyMillis + Math.max(everyMillis / 2, GRACE_MILLIS_MIN);
  }

  private long digest(String name) {
    Digest digest = new Digest(everyMillis).add(name).add(since.digest());
    if (revocations != null) {
      digest.add(revocations.firstMillis).add(revocations.lastMillis).add(revocations.lastIndex);
    }
    return digest
        .add(claim == null ? 0 : claim.digest())
        .add(last == null ? 0 : last.digest())
        .add(failure == null ? 0 : failure.digest())
        .value();
  }
}

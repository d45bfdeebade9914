package io.lockstep.kv.shard;

import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.WorkerOptions;
import io.lockstep.kv.map.Digest;
import io.lockstep.raft.Invariant;
import org.jspecify.annotations.Nullable;

/**
 * A worker of a group. Immutable. A parameter {@code now} is a cluster time.
 *
 * @param lease null while the worker is away
 * @param removed whether an operator has removed the worker; it stays until its lease ends
 * @param draining whether the worker hands its shards over
 * @param graceEndMillis the last cluster time at which it is listed as away; otherwise 0
 * @param kept the shards that it owns and was not asked to release
 * @param moving the shards that it owns and was asked to release
 * @param reserved the shards that it gets back after its return
 */
public record ShardWorker(
    String name,
    WorkerOptions options,
    @Nullable LeaseId lease,
    boolean removed,
    boolean draining,
    long graceEndMillis,
    WorkerTimes times,
    ShardSet kept,
    ShardSet moving,
    ShardSet reserved) {
  /** How many bytes a worker counts against the quota. This covers its name and its three sets. */
  public static final long WEIGHT_BYTES = 4_096;

  /** A lease renews the grace when it has outlived its TTL by the grace, or by this time. */
  private static final long STABLE_MILLIS_MAX = 60_000;

  private static final long LONG_RESERVED_MILLIS = 60_000;

  /** A worker that has just joined. */
  public static ShardWorker joined(
      String name, WorkerOptions options, LeaseId lease, WorkerTimes times, ShardSet reserved) {
    return new ShardWorker(
        name, options, lease, false, false, 0, times, ShardSet.EMPTY, ShardSet.EMPTY, reserved);
  }

  /**
   * The times of a worker that joins.
   *
   * @param away the same worker before its return; null for a new one
   */
  public static WorkerTimes timesOfJoin(
      @Nullable ShardWorker away, WorkerOptions options, long ttlMillis, long now) {
    long grace = options.graceMillis();
    long used = 0;
    if (away != null && now <= away.graceEndMillis) {
      // A return uses at least a millisecond, which marks the worker as one that has returned.
      used =
          now > away.reservationEndMillis()
              ? grace + 1
              : Math.min(grace, Math.max(1, away.absentMillis(now)));
    }
    return new WorkerTimes(
        used,
        now + ttlMillis + Math.min(grace, STABLE_MILLIS_MAX),
        now + options.rebalanceDelayMillis());
  }

  public boolean isAway() {
    return lease == null;
  }

  /** Whether the worker is present, and neither removed nor draining. */
  public boolean isActive() {
    return !isAway() && !removed && !draining;
  }

  /** Whether absences have used up the grace, and no lease has lived long enough since. */
  public boolean isInCrashLoop(long now) {
    return isGraceUsedUp() && (isAway() || now < times.stableMillis());
  }

  /** Whether the worker gets only shards that no regular worker can take. */
  public boolean isLastResort(long now) {
    return !isAway() && !removed && (draining || isInCrashLoop(now));
  }

  /** Whether the rebalance delay of the worker is running. */
  public boolean isDelayed(long now) {
    return now < times.delayEndMillis();
  }

  /** The time until a present worker gets its full share. */
  public long waitMillis(long now) {
    long end = Math.max(times.delayEndMillis(), isGraceUsedUp() ? times.stableMillis() : 0);
    return Math.max(0, end - now);
  }

  /** The most shards that can be in the share of this worker. */
  public int capacity() {
    return removed || isAway() && (draining || isGraceUsedUp()) ? 0 : options.capacity();
  }

  /** The last cluster time at which the shards of an absent worker are reserved. */
  public long reservationEndMillis() {
    return graceEndMillis - times.usedGraceMillis();
  }

  /** Whether the worker is away, and its absences add up to more than a minute. */
  boolean isLongAbsent(long now) {
    return isAway() && absentMillis(now) > LONG_RESERVED_MILLIS;
  }

  private long absentMillis(long now) {
    return options.graceMillis() - (reservationEndMillis() - now);
  }

  private boolean isGraceUsedUp() {
    return times.usedGraceMillis() > options.graceMillis();
  }

  /** The lease of a worker that is not away. */
  public LeaseId requireLease() {
    return Invariant.present(lease, "the worker is not away");
  }

  public ShardSet owned() {
    return kept.plus(moving);
  }

  public int ownedCount() {
    return kept.size() + moving.size();
  }

  public ShardWorker asRemoved() {
    return new ShardWorker(name, options, lease, true, draining, 0, times, kept, moving, reserved);
  }

  public ShardWorker withDraining(boolean drains) {
    return new ShardWorker(
        name, options, lease, removed, drains, graceEndMillis, times, kept, moving, reserved);
  }

  /** This absent worker after the end of its reservations. */
  public ShardWorker withGraceUsedUp() {
    WorkerTimes used = new WorkerTimes(options.graceMillis() + 1, 0, 0);
    return new ShardWorker(
        name, options, lease, removed, draining, graceEndMillis, used, kept, moving, reserved);
  }

  /**
   * This worker after its lease and its grants have ended.
   *
   * @param idleMillis how long its shards may have been idle before: the TTL of an expired lease
   */
  public ShardWorker asAway(long now, long idleMillis, ShardSet shards) {
    long grace = options.graceMillis();
    boolean isRepeated = times.usedGraceMillis() > 0 && now < times.stableMillis();
    long used = isRepeated ? Math.min(grace + 1, times.usedGraceMillis() + idleMillis) : 0;
    return new ShardWorker(
        name,
        options,
        /* lease= */ null,
        /* removed= */ false,
        /* draining= */ false,
        /* graceEndMillis= */ now + grace,
        new WorkerTimes(used, 0, 0),
        /* kept= */ ShardSet.EMPTY,
        /* moving= */ ShardSet.EMPTY,
        /* reserved= */ shards);
  }

  ShardWorker with(ShardSet newKept, ShardSet newMoving, ShardSet newReserved) {
    return new ShardWorker(
        name,
        options,
        lease,
        removed,
        draining,
        graceEndMillis,
        times,
        newKept,
        newMoving,
        newReserved);
  }

  /** The grants of the group cover {@code kept} and {@code moving}. */
  long digest() {
    Digest digest =
        new Digest(graceEndMillis)
            .add(name)
            .add(options.weight())
            .add(options.max())
            .add(options.graceMillis())
            .addNullable(lease)
            .add(removed);
    for (int shard : reserved.list()) {
      digest.add(shard);
    }
    // Below the fifth level these fields have their defaults, and are not part of the hash.
    if (draining || options.hasDelays() || !times.equals(WorkerTimes.NONE)) {
      digest
          .add(draining)
          .add(options.initialDelayMillis())
          .add(options.rebalanceDelayMillis())
          .add(times.usedGraceMillis())
          .add(times.stableMillis())
          .add(times.delayEndMillis());
    }
    return digest.value();
  }
}

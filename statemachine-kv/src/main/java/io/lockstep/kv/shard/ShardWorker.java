package io.lockstep.kv.shard;

import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.WorkerOptions;
import io.lockstep.kv.map.Digest;
import io.lockstep.raft.Invariant;
import org.jspecify.annotations.Nullable;

/**
 * A worker of a group. Immutable.
 *
 * @param lease null while the worker is away
 * @param removed whether an operator has removed the worker; it stays until its lease ends
 * @param graceEndMillis the last cluster time of its grace; 0 unless the worker is away
 * @param kept the shards that it owns and was not asked to release
 * @param moving the shards that it owns and was asked to release
 * @param reserved the shards that it gets back after its return
 */
public record ShardWorker(
    String name,
    WorkerOptions options,
    @Nullable LeaseId lease,
    boolean removed,
    long graceEndMillis,
    ShardSet kept,
    ShardSet moving,
    ShardSet reserved) {
  /** How many bytes a worker counts against the quota. This covers its name and its three sets. */
  public static final long WEIGHT_BYTES = 4_096;

  /** A worker that has just joined. */
  public static ShardWorker joined(
      String name, WorkerOptions options, LeaseId lease, ShardSet reserved) {
    return new ShardWorker(
        name, options, lease, false, 0, ShardSet.EMPTY, ShardSet.EMPTY, reserved);
  }

  public boolean isAway() {
    return lease == null;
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

  /** The number of kept and reserved shards that exist in a group of {@code count}. */
  public int assignedCount(int count) {
    return kept.below(count).size() + reserved.below(count).size();
  }

  public ShardWorker asRemoved() {
    return new ShardWorker(name, options, lease, true, 0, kept, moving, reserved);
  }

  /** This worker after its lease and its grants have ended at the cluster time {@code now}. */
  public ShardWorker asAway(long now, ShardSet shards) {
    return new ShardWorker(
        name,
        options,
        null,
        false,
        now + options.graceMillis(),
        ShardSet.EMPTY,
        ShardSet.EMPTY,
        shards);
  }

  ShardWorker with(ShardSet newKept, ShardSet newMoving, ShardSet newReserved) {
    return new ShardWorker(
        name, options, lease, removed, graceEndMillis, newKept, newMoving, newReserved);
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
    return digest.value();
  }
}

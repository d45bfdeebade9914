package io.lockstep.kv.shard;

import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.ShardLimits;
import io.lockstep.kv.command.ShardToken;
import io.lockstep.kv.map.Digest;
import io.lockstep.kv.map.MapCursor;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.kv.map.Weighted;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A group of shards with its workers. Immutable. A shard is granted, reserved or unowned. After the
 * count was lowered, the shards above it exist until their owners release them.
 *
 * @param creator the user whose join has created the group; empty below {@link Level#FIFTH}
 * @param grants by the number of the shard
 * @param moves an index of the moving shards, by the time at which their release is overdue
 * @param unowned the shards below {@code count} that are neither granted nor reserved
 * @param nextStepMillis the cluster time from which the group needs a step of rebalancing; {@link
 *     #NEVER} if it needs none
 */
public record ShardGroup(
    Bytes name,
    String creator,
    int count,
    OrderedMap<String, ShardWorker> workers,
    OrderedMap<Integer, ShardGrant> grants,
    OrderedMap<Long, Boolean> moves,
    ShardSet unowned,
    long nextStepMillis)
    implements Weighted {
  public static final long NEVER = Long.MAX_VALUE;

  private static final long GROUP_BYTES = 800;
  private static final long SHARD_BYTES = 128;

  private static final OrderedMap<String, ShardWorker> NO_WORKERS =
      OrderedMap.natural((name, worker) -> worker.digest());
  private static final OrderedMap<Integer, ShardGrant> NO_GRANTS =
      OrderedMap.natural((shard, grant) -> grant.digest(shard));
  private static final OrderedMap<Long, Boolean> NO_MOVES = OrderedMap.natural((key, present) -> 0);

  /** A group without workers. */
  public static ShardGroup empty(Bytes name, String creator, int count) {
    return new ShardGroup(
        name, creator, count, NO_WORKERS, NO_GRANTS, NO_MOVES, ShardSet.all(count), NEVER);
  }

  /** The workers in the order of their names. */
  public List<ShardWorker> workerList() {
    List<ShardWorker> list = new ArrayList<>(workers.size());
    MapCursor<String, ShardWorker> cursor = workers.cursor();
    for (ShardWorker worker = cursor.nextValue(); worker != null; worker = cursor.nextValue()) {
      list.add(worker);
    }
    return list;
  }

  /** The grant of a shard; null unless {@code lease} holds it under this token. */
  public @Nullable ShardGrant grant(ShardToken shard, LeaseId lease) {
    ShardGrant grant = grants.get(shard.shard());
    return grant != null && grant.token() == shard.token() && grant.lease().equals(lease)
        ? grant
        : null;
  }

  public int reservedCount() {
    return count - unowned.size() - grants.rank(count);
  }

  public int overdueCount(long clusterTimeMillis) {
    return moves.rank(moveKey(clusterTimeMillis, 0));
  }

  /** Whether each worker is present and owns exactly its share. */
  public boolean isBalanced() {
    return nextStepMillis == NEVER && moves.isEmpty();
  }

  public ShardGroup withNextStep(long millis) {
    return new ShardGroup(name, creator, count, workers, grants, moves, unowned, millis);
  }

  public ShardGroup withCount(int newCount) {
    ShardSet free = ShardSet.all(newCount);
    for (ShardWorker worker : workerList()) {
      free = free.minus(worker.owned()).minus(worker.reserved());
    }
    return new ShardGroup(name, creator, newCount, workers, grants, moves, free, nextStepMillis);
  }

  /** Adds or replaces a worker. It must keep its grants and reservations, and may reserve more. */
  public ShardGroup withWorker(ShardWorker worker) {
    return with(worker, grants, moves, unowned.minus(worker.reserved()));
  }

  /** Removes a worker that owns no shards, and frees its reserved ones. */
  public ShardGroup withoutWorker(String worker) {
    ShardSet free = unowned.plus(workers.require(worker).reserved().below(count));
    return new ShardGroup(
        name, creator, count, workers.remove(worker), grants, moves, free, nextStepMillis);
  }

  /** Frees shards that were reserved for a worker. */
  public ShardGroup withoutReservations(String workerName, ShardSet shards) {
    ShardWorker worker = workers.require(workerName);
    return with(
        worker.with(worker.kept(), worker.moving(), worker.reserved().minus(shards)),
        grants,
        moves,
        unowned.plus(shards.below(count)));
  }

  /** Grants shards that are unowned, or reserved for the worker of {@code grant}. */
  public ShardGroup withGrants(ShardSet shards, ShardGrant grant) {
    ShardWorker worker = workers.require(grant.worker());
    OrderedMap<Integer, ShardGrant> more = grants;
    for (Integer shard : shards.list()) {
      more = more.put(shard, grant);
    }
    Invariant.check(more.size() == grants.size() + shards.size(), "a shard has at most one owner");
    return with(
        worker.with(worker.kept().plus(shards), worker.moving(), worker.reserved().minus(shards)),
        more,
        moves,
        unowned.minus(shards));
  }

  /** Asks a worker to release some of its kept shards. */
  public ShardGroup withMoves(String workerName, ShardSet shards, long releaseByMillis) {
    ShardWorker worker = workers.require(workerName);
    OrderedMap<Integer, ShardGrant> changed = grants;
    OrderedMap<Long, Boolean> more = moves;
    for (Integer shard : shards.list()) {
      changed = changed.put(shard, grants.require(shard).withReleaseBy(releaseByMillis));
      more = more.put(moveKey(releaseByMillis, shard), true);
    }
    return with(
        worker.with(worker.kept().minus(shards), worker.moving().plus(shards), worker.reserved()),
        changed,
        more,
        unowned);
  }

  /** Ends grants of a worker. The shards become unowned. */
  public ShardGroup withoutGrants(String workerName, ShardSet shards) {
    ShardWorker worker = workers.require(workerName);
    OrderedMap<Integer, ShardGrant> rest = grants;
    OrderedMap<Long, Boolean> fewer = moves;
    for (Integer shard : shards.list()) {
      fewer = fewer.remove(moveKey(grants.require(shard).releaseByMillis(), shard));
      rest = rest.remove(shard);
    }
    return with(
        worker.with(worker.kept().minus(shards), worker.moving().minus(shards), worker.reserved()),
        rest,
        fewer,
        unowned.plus(shards.below(count)));
  }

  /** Includes a grant for each shard, so that no quota can refuse one. */
  @Override
  public long weightBytes() {
    return GROUP_BYTES
        + SHARD_BYTES * (count + grants.size() - grants.rank(count))
        + ShardWorker.WEIGHT_BYTES * workers.size();
  }

  long digest() {
    Digest digest = new Digest(count);
    return (creator.isEmpty() ? digest : digest.add(creator))
        .add(name)
        .add(workers.digest())
        .add(grants.digest())
        .add(nextStepMillis)
        .value();
  }

  private ShardGroup with(
      ShardWorker worker,
      OrderedMap<Integer, ShardGrant> newGrants,
      OrderedMap<Long, Boolean> newMoves,
      ShardSet newUnowned) {
    return new ShardGroup(
        name,
        creator,
        count,
        workers.put(worker.name(), worker),
        newGrants,
        newMoves,
        newUnowned,
        nextStepMillis);
  }

  private static long moveKey(long releaseByMillis, int shard) {
    return Math.min(releaseByMillis, NEVER / ShardLimits.COUNT_MAX - 1) * ShardLimits.COUNT_MAX
        + shard;
  }
}

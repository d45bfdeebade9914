package io.lockstep.kv.shard;

import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.ShardLimits;
import io.lockstep.kv.command.ShardToken;
import io.lockstep.kv.map.Digest;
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
 * @param previousCount the count under which the present grants were made, while a resize waits for
 *     their end; otherwise 0
 * @param ranked whether {@link #rankOf} breaks ties. The first new worker at {@link Level#FIFTH}
 *     sets this, so that raising the level moves nothing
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
    int previousCount,
    boolean ranked,
    InitialDelay initialDelay,
    OrderedMap<String, ShardWorker> workers,
    OrderedMap<Integer, ShardGrant> grants,
    OrderedMap<Long, Boolean> moves,
    ShardSet unowned,
    GivenBackShards givenBack,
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
        name,
        creator,
        count,
        0,
        false,
        InitialDelay.NONE,
        NO_WORKERS,
        NO_GRANTS,
        NO_MOVES,
        ShardSet.all(count),
        GivenBackShards.EMPTY,
        NEVER);
  }

  /** The workers in the order of their names. */
  public List<ShardWorker> workerList() {
    List<ShardWorker> list = new ArrayList<>(workers.size());
    for (ShardWorker worker : workers.values()) {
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

  public boolean isResizing() {
    return previousCount > 0;
  }

  /**
   * The count in events. A running task may read it at any time, so it changes only after a resize
   * has got all shards back.
   */
  public int announcedCount() {
    return isResizing() ? previousCount : count;
  }

  public int reservedCount() {
    return count - unowned.size() - grants.rank(count);
  }

  public int overdueCount(long clusterTimeMillis) {
    return moves.rank(timeKey(clusterTimeMillis, 0));
  }

  /** The shards that fail on several workers, or on an owner that no other worker can relieve. */
  public int failingCount(long clusterTimeMillis) {
    return givenBack.failingCount(clusterTimeMillis);
  }

  /** The shards that a worker has given back, and that are not failing. */
  public int givenBackCount(long clusterTimeMillis) {
    return givenBack.size() - failingCount(clusterTimeMillis);
  }

  /**
   * The shards that have been reserved for more than a minute in all. Reads the workers if any
   * shard is reserved.
   */
  public int longReservedCount(long clusterTimeMillis) {
    return reservedCount() == 0
        ? 0
        : workerList().stream()
            .filter(worker -> worker.isLongAbsent(clusterTimeMillis))
            .mapToInt(worker -> worker.reserved().below(count).size())
            .sum();
  }

  /** The unowned shards; 0 while the group waits for its initial delay. */
  public int neglectedCount(long clusterTimeMillis) {
    return initialDelay.isRunning(clusterTimeMillis) ? 0 : unowned.size();
  }

  /** Reads all workers. */
  public int drainingCount() {
    return (int) workerList().stream().filter(ShardWorker::draining).count();
  }

  /** Whether a shard is neglected, overdue, failing, given back or long reserved. */
  public boolean hasProblems(long clusterTimeMillis) {
    return neglectedCount(clusterTimeMillis) > 0
        || givenBack.size() > 0
        || overdueCount(clusterTimeMillis) > 0
        || longReservedCount(clusterTimeMillis) > 0;
  }

  /** Whether the group has workers, and each is present and owns exactly its share. */
  public boolean isBalanced() {
    return nextStepMillis == NEVER && moves.isEmpty() && givenBack.size() == 0 && !grants.isEmpty();
  }

  /**
   * The number of shards in the share of a worker: those that it keeps, has reserved or has given
   * back, but not those that it has borrowed.
   */
  public int assignedCount(ShardWorker worker) {
    return worker.kept().minus(givenBack.shards()).below(count).size()
        + worker.reserved().below(count).size()
        + givenBack.ofHome(worker.name()).size();
  }

  /** Whether a present worker has given back all shards of its share, and at least one. */
  public boolean isBroken(ShardWorker worker) {
    int given = givenBack.ofHome(worker.name()).size();
    return given > 0 && !worker.isAway() && given == assignedCount(worker);
  }

  /** The lower rank wins a tie. Each group ranks the same workers differently. */
  public long rankOf(String worker) {
    return ranked ? new Digest(0).add(name).add(worker).value() : 0;
  }

  /** This group before a worker joins at {@link Level#FIFTH}. */
  public ShardGroup beforeJoin(String worker, long initialDelayMillis, long now) {
    InitialDelay delay = initialDelay;
    if (delay.isRunning(now)) {
      delay = delay.extended(now, initialDelayMillis);
    } else if (initialDelayMillis > 0 && workerList().stream().noneMatch(ShardWorker::isActive)) {
      delay = new InitialDelay(now, now + initialDelayMillis);
    }
    return with(ranked || !workers.contains(worker), delay);
  }

  ShardGroup with(boolean isRanked, InitialDelay delay) {
    return new ShardGroup(
        name,
        creator,
        count,
        previousCount,
        isRanked,
        delay,
        workers,
        grants,
        moves,
        unowned,
        givenBack,
        nextStepMillis);
  }

  public ShardGroup with(GivenBackShards records) {
    return new ShardGroup(
        name,
        creator,
        count,
        previousCount,
        ranked,
        initialDelay,
        workers,
        grants,
        moves,
        unowned,
        records,
        nextStepMillis);
  }

  public ShardGroup withNextStep(long millis) {
    return new ShardGroup(
        name,
        creator,
        count,
        previousCount,
        ranked,
        initialDelay,
        workers,
        grants,
        moves,
        unowned,
        givenBack,
        millis);
  }

  public ShardGroup withCount(int newCount) {
    ShardSet free = ShardSet.all(newCount);
    for (ShardWorker worker : workerList()) {
      free = free.minus(worker.owned()).minus(worker.reserved());
    }
    return new ShardGroup(
        name,
        creator,
        newCount,
        previousCount,
        ranked,
        initialDelay,
        workers,
        grants,
        moves,
        free,
        givenBack,
        nextStepMillis);
  }

  public ShardGroup withPreviousCount(int previous) {
    return new ShardGroup(
        name,
        creator,
        count,
        previous,
        ranked,
        initialDelay,
        workers,
        grants,
        moves,
        unowned,
        givenBack,
        nextStepMillis);
  }

  /** Adds or replaces a worker. It must keep its grants and reservations, and may reserve more. */
  public ShardGroup withWorker(ShardWorker worker) {
    return with(worker, grants, moves, unowned.minus(worker.reserved()));
  }

  /**
   * Removes a worker that owns no shards, frees its reserved ones, and clears its given-back ones.
   */
  public ShardGroup withoutWorker(String worker) {
    ShardSet free = unowned.plus(workers.require(worker).reserved().below(count));
    return with(workers.remove(worker), grants, moves, free)
        .with(givenBack.without(givenBack.ofHome(worker)));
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
      more = more.put(timeKey(releaseByMillis, shard), true);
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
      fewer = fewer.remove(timeKey(grants.require(shard).releaseByMillis(), shard));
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
        + ShardWorker.WEIGHT_BYTES * workers.size()
        + GivenBack.WEIGHT_BYTES * givenBack.size();
  }

  long digest() {
    Digest digest = new Digest(count);
    // Below the fifth level these fields have their defaults, and are not part of the hash.
    if (ranked || givenBack.size() > 0 || !initialDelay.equals(InitialDelay.NONE)) {
      digest
          .add(ranked)
          .add(givenBack.digest())
          .add(initialDelay.startMillis())
          .add(initialDelay.endMillis());
    }
    if (isResizing()) {
      digest.add(previousCount);
    }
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
    return with(workers.put(worker.name(), worker), newGrants, newMoves, newUnowned);
  }

  private ShardGroup with(
      OrderedMap<String, ShardWorker> newWorkers,
      OrderedMap<Integer, ShardGrant> newGrants,
      OrderedMap<Long, Boolean> newMoves,
      ShardSet newUnowned) {
    return new ShardGroup(
        name,
        creator,
        count,
        previousCount,
        ranked,
        initialDelay,
        newWorkers,
        newGrants,
        newMoves,
        newUnowned,
        givenBack,
        nextStepMillis);
  }

  /** The key of a shard in an index by time. */
  static long timeKey(long millis, int shard) {
    return Math.min(millis, NEVER / ShardLimits.COUNT_MAX - 1) * ShardLimits.COUNT_MAX + shard;
  }
}

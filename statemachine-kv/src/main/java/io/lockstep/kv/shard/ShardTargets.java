package io.lockstep.kv.shard;

import io.lockstep.kv.shard.Division.Share;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;

/**
 * Computes how many shards each worker should have. The regular workers divide the shards, and
 * workers of last resort get those that remain. A number identifies a worker by its position in
 * {@link ShardGroup#workerList}.
 */
public final class ShardTargets {
  private final ShardGroup group;
  private final List<ShardWorker> workers;
  private final int[] assigned;
  private final long[] ranks;

  ShardTargets(ShardGroup group, List<ShardWorker> workers) {
    this.group = group;
    this.workers = workers;
    assigned = workers.stream().mapToInt(group::assignedCount).toArray();
    ranks = workers.stream().mapToLong(worker -> group.rankOf(worker.name())).toArray();
  }

  /** The target of each worker at the cluster time {@code now}. */
  public static int[] of(ShardGroup group, long now) {
    return new ShardTargets(group, group.workerList()).at(now);
  }

  int assigned(int worker) {
    return assigned[worker];
  }

  /** The number of shards that a worker has and may keep. */
  int retained(int worker) {
    return Math.min(assigned[worker], capacity(worker));
  }

  int[] at(long now) {
    IntPredicate lastResort = i -> workers.get(i).isLastResort(now);
    int[] targets = divideAmong(lastResort.negate(), this::capacity);
    if (workers.stream().noneMatch(worker -> worker.isLastResort(now))) {
      return targets;
    }
    // A broken worker must not take shards from the last worker that can run them.
    int[] withoutBroken =
        divideAmong(
            lastResort.negate(), i -> group.isBroken(workers.get(i)) ? retained(i) : capacity(i));
    if (unassigned(withoutBroken) > unassigned(targets)) {
      targets = withoutBroken;
    }
    fill(targets, lastResort, this::retained);
    fill(targets, lastResort, this::capacity);
    fill(targets, i -> !workers.get(i).isAway(), this::capacity);
    return targets;
  }

  private int[] divideAmong(IntPredicate chosen, IntUnaryOperator limit) {
    int[] targets = new int[workers.size()];
    List<Share> shares = shares(targets, chosen, limit);
    Division.divide(group.count(), shares, group.ranked());
    // No further shard may wait for an absent worker. Limit these workers only if necessary: a
    // limit shifts the shares of the others, and a rolling restart must move nothing.
    if (shares.stream().anyMatch(share -> share.away && share.target > share.assigned)) {
      for (Share share : shares) {
        if (share.away) {
          share.capacity = Math.min(share.capacity, share.assigned);
        }
      }
      Division.divide(group.count(), shares, group.ranked());
    }
    shares.forEach(share -> targets[share.position] = share.target);
    return targets;
  }

  /** Divides the shards that are in no target yet, and adds them to {@code targets}. */
  private void fill(int[] targets, IntPredicate chosen, IntUnaryOperator limit) {
    int rest = unassigned(targets);
    if (rest > 0) {
      List<Share> shares = shares(targets, chosen, limit);
      Division.divide(rest, shares, false);
      shares.forEach(share -> targets[share.position] += share.target);
    }
  }

  /** The shares of the chosen workers in the shards beyond {@code targets}. */
  private List<Share> shares(int[] targets, IntPredicate chosen, IntUnaryOperator limit) {
    List<Share> shares = new ArrayList<>(targets.length);
    for (int i = 0; i < targets.length; i++) {
      if (chosen.test(i)) {
        int room = limit.applyAsInt(i) - targets[i];
        shares.add(new Share(i, workers.get(i), ranks[i], assigned[i] - targets[i], room));
      }
    }
    return shares;
  }

  private int unassigned(int[] targets) {
    return group.count() - Arrays.stream(targets).sum();
  }

  private int capacity(int worker) {
    return workers.get(worker).capacity();
  }
}

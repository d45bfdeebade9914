package io.lockstep.kv.shard;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Computes how many shards each worker should have. Takes O(n log n) for n workers.
 *
 * <p>The exact shares are proportional to the weights. A worker whose share exceeds its maximum
 * gets that maximum, and the others divide the rest. Each share is then rounded down or up. Workers
 * that already have more than the lower number are rounded up first, because each of them saves one
 * move.
 */
public final class ShardTargets {
  private static final Comparator<Share> FULL_FIRST =
      (a, b) -> Integer.compare(a.capacity * b.weight, b.capacity * a.weight);

  private static final Comparator<Share> ROUNDING_ORDER =
      Comparator.<Share, Boolean>comparing(share -> share.assigned <= share.target)
          .thenComparing(share -> share.away)
          .thenComparingInt(share -> -share.remainder)
          .thenComparingInt(share -> share.position);

  private static final class Share {
    final int position;
    final int weight;
    final int assigned;
    final boolean away;
    int capacity;
    int target;
    int remainder;

    Share(int position, ShardWorker worker, int count) {
      this.position = position;
      weight = worker.options().weight();
      assigned = worker.assignedCount(count);
      away = worker.isAway();
      capacity = worker.removed() ? 0 : worker.options().capacity();
    }
  }

  private ShardTargets() {}

  /** The target of each worker, in the order of {@code workers}. Earlier workers win ties. */
  public static int[] of(int count, List<ShardWorker> workers) {
    List<Share> shares = new ArrayList<>(workers.size());
    for (ShardWorker worker : workers) {
      shares.add(new Share(shares.size(), worker, count));
    }
    divide(count, shares);
    // No further shard may wait for an absent worker. Limit these workers only if necessary: a
    // limit shifts the shares of the others, and a rolling restart must move nothing.
    if (shares.stream().anyMatch(share -> share.away && share.target > share.assigned)) {
      for (Share share : shares) {
        if (share.away) {
          share.capacity = Math.min(share.capacity, share.assigned);
        }
      }
      divide(count, shares);
    }
    int[] targets = new int[shares.size()];
    shares.forEach(share -> targets[share.position] = share.target);
    return targets;
  }

  private static void divide(int count, List<Share> shares) {
    shares.sort(FULL_FIRST);
    long weights = shares.stream().mapToLong(share -> share.weight).sum();
    long rest = count;
    int undivided = count;
    List<Share> fractional = new ArrayList<>();
    for (Share share : shares) {
      if (rest * share.weight >= share.capacity * weights) {
        share.target = share.capacity;
        rest -= share.capacity;
        weights -= share.weight;
      } else {
        share.target = (int) (rest * share.weight / weights);
        share.remainder = (int) (rest * share.weight % weights);
        if (share.remainder > 0) {
          fractional.add(share);
        }
      }
      undivided -= share.target;
    }
    fractional.sort(ROUNDING_ORDER);
    fractional.stream().limit(undivided).forEach(share -> share.target++);
  }
}

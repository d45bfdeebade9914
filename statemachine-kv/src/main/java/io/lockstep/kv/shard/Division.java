package io.lockstep.kv.shard;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Divides shards among workers. Takes O(n log n) for n workers.
 *
 * <p>The exact shares are proportional to the weights. A worker whose share exceeds its capacity
 * gets that capacity, and the others divide the rest. Each share is then rounded down or up.
 * Workers that already have more than the lower number are rounded up first, because each of them
 * saves one move.
 */
final class Division {
  private static final Comparator<Share> FULL_FIRST =
      (a, b) -> Integer.compare(a.capacity * b.weight, b.capacity * a.weight);

  private static final Comparator<Share> BY_REMAINDER =
      Comparator.<Share>comparingInt(share -> -share.remainder)
          .thenComparingLong(share -> share.rank)
          .thenComparingInt(share -> share.position);

  private static final Comparator<Share> FEWEST_MOVES =
      Comparator.<Share, Boolean>comparing(share -> share.assigned <= share.target)
          .thenComparing(share -> share.away)
          .thenComparing(BY_REMAINDER);

  /** The part of one worker in a division. */
  static final class Share {
    final int position;
    final int assigned;
    final boolean away;
    private final int weight;
    private final long rank;
    int capacity;
    int target;
    private int remainder;

    Share(int position, ShardWorker worker, long rank, int assigned, int capacity) {
      this.position = position;
      this.rank = rank;
      this.assigned = assigned;
      this.capacity = capacity;
      weight = worker.options().weight();
      away = worker.isAway();
    }
  }

  private Division() {}

  /**
   * Sets the targets, and returns the number of shards for which no worker has room.
   *
   * @param ranked whether shares below one shard are rounded regardless of the present owners
   */
  static int divide(int count, List<Share> shares, boolean ranked) {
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
    if (ranked) {
      fractional.sort(BY_REMAINDER);
      List<Share> small =
          fractional.stream().limit(undivided).filter(share -> share.target == 0).toList();
      fractional.removeIf(share -> share.target == 0);
      undivided -= roundUp(small, undivided);
    }
    fractional.sort(FEWEST_MOVES);
    return undivided - roundUp(fractional, undivided);
  }

  private static int roundUp(List<Share> shares, int countMax) {
    shares.stream().limit(countMax).forEach(share -> share.target++);
    return Math.min(countMax, shares.size());
  }
}

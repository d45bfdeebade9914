package io.lockstep.kv.shard;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.stream.IntStream;

/**
 * The {@link ShardTargets} of one step, with the delays applied. A number identifies a worker by
 * its position in {@link #workers}.
 */
public final class ShardPlan {
  private final ShardGroup group;
  private final long now;
  private final List<ShardWorker> workers;
  private final ShardTargets shares;
  private final int[] targets;
  private final int[] limits;

  public ShardPlan(ShardGroup group, long now) {
    this.group = group;
    this.now = now;
    workers = group.workerList();
    shares = new ShardTargets(group, workers);
    targets =
        group.initialDelay().isRunning(now)
            ? positions().map(shares::retained).toArray()
            : shares.at(now);
    limits = targets.clone();
    if (positions().anyMatch(i -> workers.get(i).isDelayed(now) && shortfall(i) > 0)) {
      raiseLimits();
    }
  }

  public List<ShardWorker> workers() {
    return workers;
  }

  /** The worker gets shards up to this number. */
  public int target(int worker) {
    return targets[worker];
  }

  /** The worker gives up shards above this number, which is at least its target. */
  public int limit(int worker) {
    return limits[worker];
  }

  /** The number of shards that the worker lacked before the step. */
  public int shortfall(int worker) {
    return Math.max(0, targets[worker] - shares.assigned(worker));
  }

  /** The number of shards that the worker had above its limit before the step. */
  public int surplus(int worker) {
    return Math.max(0, shares.assigned(worker) - limits[worker]);
  }

  /** The cluster time at which the next delay ends; {@link ShardGroup#NEVER} if none matters. */
  public long nextChangeMillis() {
    InitialDelay initial = group.initialDelay();
    long next = initial.isRunning(now) ? initial.endMillis() : ShardGroup.NEVER;
    for (ShardWorker worker : workers) {
      if (worker.isDelayed(now)) {
        next = Math.min(next, worker.times().delayEndMillis());
      }
      if (!worker.isAway() && worker.isInCrashLoop(now)) {
        next = Math.min(next, worker.times().stableMillis());
      }
    }
    boolean matters =
        next != ShardGroup.NEVER
            && (group.givenBack().size() > 0
                || !Arrays.equals(limits, shares.at(ShardGroup.NEVER)));
    return matters ? next : ShardGroup.NEVER;
  }

  /** Lets the workers keep all shards that only delayed workers would get. */
  private void raiseLimits() {
    PriorityQueue<Integer> largestSurplus =
        new PriorityQueue<>(
            Comparator.<Integer>comparingInt(i -> targets[i] - limits[i]).thenComparingInt(i -> i));
    int needed = -group.count();
    for (int i = 0; i < limits.length; i++) {
      ShardWorker worker = workers.get(i);
      if (worker.isActive() && shares.retained(i) > targets[i]) {
        limits[i] = shares.retained(i);
        largestSurplus.add(i);
      }
      needed += worker.isDelayed(now) ? limits[i] - shortfall(i) : limits[i];
    }
    for (; needed > 0 && !largestSurplus.isEmpty(); needed--) {
      int i = largestSurplus.remove();
      if (--limits[i] > targets[i]) {
        largestSurplus.add(i);
      }
    }
  }

  private IntStream positions() {
    return IntStream.range(0, workers.size());
  }
}

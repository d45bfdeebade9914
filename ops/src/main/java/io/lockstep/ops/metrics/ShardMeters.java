package io.lockstep.ops.metrics;

import io.lockstep.kv.KvView;
import io.lockstep.kv.shard.ShardGroup;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * The totals of all groups of shards. They have no label, because only the quota limits the groups.
 */
final class ShardMeters {
  private ShardMeters() {}

  /** Registers the metrics. Each scrape reads the groups on a worker thread. */
  static void bind(NodeMetrics metrics, Supplier<KvView> views) {
    metrics.gauge(
        "lockstep.shard.groups", "Groups of shards", views, view -> view.shards().groups().size());
    metrics.gauge(
        "lockstep.shard.workers",
        "Workers of all groups, including those that are away",
        views,
        view -> sum(view, group -> group.workers().size()));
    metrics.gauge(
        "lockstep.shards.unowned",
        "Shards without an owner or a reservation",
        views,
        view -> sum(view, group -> group.unowned().size()));
    metrics.gauge(
        "lockstep.shards.reserved",
        "Shards that wait for a worker that is away",
        views,
        view -> sum(view, ShardGroup::reservedCount));
    metrics.gauge(
        "lockstep.shards.moving",
        "Shards whose owner was asked to release them",
        views,
        view -> sum(view, group -> group.moves().size()));
    metrics.gauge(
        "lockstep.shards.overdue",
        "Shards that have been moving for longer than their owner's TTL",
        views,
        view -> sum(view, group -> group.overdueCount(view.knownMillis())));
    ShardProblemMeters.bind(metrics, views);
  }

  private static double sum(KvView view, ToIntFunction<ShardGroup> count) {
    double sum = 0;
    for (ShardGroup group : view.shards().groups().values()) {
      sum += count.applyAsInt(group);
    }
    return sum;
  }
}

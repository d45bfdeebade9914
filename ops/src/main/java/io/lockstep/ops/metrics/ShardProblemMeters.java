package io.lockstep.ops.metrics;

import io.lockstep.kv.KvView;
import io.lockstep.kv.shard.ShardGroup;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * The shards with each kind of problem, by group. A problem has a series for its first groups in
 * the order of their names, so that a series lasts long enough for an alert. The series with an
 * empty name has the sum of all further groups.
 */
final class ShardProblemMeters {
  static final int GROUPS_MAX = 20;

  private enum Problem {
    UNOWNED,
    OVERDUE,
    FAILING,
    GIVEN_BACK,
    LONG_RESERVED;

    int shards(ShardGroup group, long now) {
      return switch (this) {
        case UNOWNED -> group.neglectedCount(now);
        case OVERDUE -> group.overdueCount(now);
        case FAILING -> group.failingCount(now);
        case GIVEN_BACK -> group.givenBackCount(now);
        case LONG_RESERVED -> group.longReservedCount(now);
      };
    }

    Tags tags(String group) {
      return Tags.of("problem", name().toLowerCase(Locale.ROOT), "group", group);
    }
  }

  private final Supplier<KvView> views;
  private final MultiGauge gauge;
  private final AtomicReference<Map<Tags, Long>> counts = new AtomicReference<>(Map.of());

  private ShardProblemMeters(NodeMetrics metrics, Supplier<KvView> views) {
    this.views = views;
    gauge =
        MultiGauge.builder("lockstep.shard.problems")
            .description("Shards of a group whose work is not done, or may not be")
            .register(metrics.registry());
  }

  /** Registers the metric. Each scrape reads the groups on a worker thread. */
  static void bind(NodeMetrics metrics, Supplier<KvView> views) {
    metrics.beforeScrape(new ShardProblemMeters(metrics, views)::update);
  }

  private void update() {
    KvView view = views.get();
    Map<Tags, Long> found = new HashMap<>();
    for (Problem problem : Problem.values()) {
      count(view, problem, found);
    }
    counts.set(found);
    List<MultiGauge.Row<?>> rows = new ArrayList<>();
    for (Tags tags : found.keySet()) {
      rows.add(MultiGauge.Row.of(tags, () -> counts.get().getOrDefault(tags, 0L)));
    }
    gauge.register(rows, false);
  }

  private static void count(KvView view, Problem problem, Map<Tags, Long> found) {
    found.put(problem.tags(""), 0L);
    int named = 0;
    for (ShardGroup group : view.shards().groups().values()) {
      long shards = problem.shards(group, view.knownMillis());
      if (shards > 0) {
        String name = named++ < GROUPS_MAX ? group.name().utf8() : "";
        found.merge(problem.tags(name), shards, Long::sum);
      }
    }
  }
}

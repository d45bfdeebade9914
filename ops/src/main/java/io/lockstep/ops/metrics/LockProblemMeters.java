package io.lockstep.ops.metrics;

import io.lockstep.kv.KvView;
import io.lockstep.kv.command.Cycle;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.lock.DeadlockSearch;
import io.lockstep.kv.lock.HoldLimit;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.lock.LockProblem;
import io.lockstep.kv.lock.Turnover;
import io.lockstep.raft.bytes.Bytes;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The gauges for the problems of locks and for the oldest wait. Each scrape reads all locks, on its
 * own thread.
 */
public final class LockProblemMeters {
  static final List<ObjectKind> KINDS =
      List.of(ObjectKind.LOCK, ObjectKind.ELECTION, ObjectKind.SEMAPHORE, ObjectKind.ONCE);

  private final MeterRegistry registry;
  private final LockSeries<Tags> series;
  private final JobMeters jobs;
  private volatile Map<Tags, Long> values = Map.of();
  private volatile int deadlockedWaiters;

  private LockProblemMeters(MeterRegistry registry, List<String> prefixes) {
    this.registry = registry;
    Gauge.builder("lockstep.lock.deadlock.waiters", () -> deadlockedWaiters)
        .description("Waiters in the cycles of deadlocks")
        .register(registry);
    series = new LockSeries<>(KINDS, prefixes, this::register);
    jobs = new JobMeters(registry, series);
  }

  public static void bind(
      NodeMetrics metrics,
      List<String> prefixes,
      Supplier<KvView> views,
      Supplier<DeadlockSearch.Found> deadlocks,
      LongSupplier wallMillis) {
    LockProblemMeters meters = new LockProblemMeters(metrics.registry(), prefixes);
    metrics.beforeScrape(
        () -> meters.update(views.get(), deadlocks.get().lasting(), wallMillis.getAsLong()));
  }

  private Tags register(Tags tags) {
    Gauge.builder("lockstep.lock.oldest.wait.seconds", () -> values.getOrDefault(tags, 0L) / 1e3)
        .description("Age of the oldest wait")
        .tags(tags)
        .register(registry);
    for (LockProblem problem : LockProblem.values()) {
      Tags all = tags.and("problem", problem.text());
      Gauge.builder("lockstep.lock.problems", () -> values.getOrDefault(all, 0L))
          .description("Deadlocks, overdue grants, failing holders, and the problems of jobs")
          .tags(all)
          .register(registry);
    }
    return tags;
  }

  private void update(KvView view, List<Cycle> deadlocks, long wallMillis) {
    Map<Tags, Long> found = new HashMap<>();
    long now = view.knownMillis();
    deadlocks.forEach(
        cycle -> count(found, tagsOf(cycle.first().waitsFor()), LockProblem.DEADLOCK));
    for (HoldLimit hold : view.waiters().intents().limits().values()) {
      if (hold.isOverdue(now)) {
        count(found, series.of(hold.kind().object(), hold.name()), LockProblem.OVERDUE);
      }
    }
    for (Lock lock : view.listings().locks(LockName.lock(Bytes.EMPTY)).values()) {
      LockProblem problem = Turnover.of(lock, now).problem();
      if (problem != null) {
        count(found, tagsOf(lock.name()), problem);
      }
      if (!lock.queue().isEmpty()) {
        found.merge(
            tagsOf(lock.name()),
            view.listings().longestWaitMillis(lock) + now - view.clusterTimeMillis(),
            Math::max);
      }
    }
    jobs.update(view, wallMillis, (tags, problem) -> count(found, tags, problem));
    values = found;
    deadlockedWaiters = deadlocks.stream().mapToInt(Cycle::length).sum();
  }

  private Tags tagsOf(LockName name) {
    return series.of(ObjectKind.of(name.kind()), name.text());
  }

  private static void count(Map<Tags, Long> found, Tags tags, LockProblem problem) {
    found.merge(tags.and("problem", problem.text()), 1L, Long::sum);
  }
}

package io.lockstep.ops.metrics;

import io.lockstep.kv.KvView;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.job.Job;
import io.lockstep.kv.lock.LockProblem;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.job.JobHealth;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/** The gauges that name the jobs with problems, so that each job has an alert of its own. */
final class JobMeters {
  /** Further problems count in the series without a name. */
  static final int NAMED_MAX = 100;

  private static final int NAME_CHARS_MAX = 200;

  private final MultiGauge problems;
  private final LockSeries<Tags> series;
  private volatile Set<Tags> named = Set.of();
  private volatile boolean hasOmitted;

  JobMeters(MeterRegistry registry, LockSeries<Tags> series) {
    this.series = series;
    problems =
        MultiGauge.builder("lockstep.job.problems")
            .description("Problems of jobs, by name")
            .register(registry);
    Gauge.builder("lockstep.job.table.full", () -> hasOmitted ? 1 : 0)
        .description("1 if the table of jobs has had no room for a job in the last day")
        .register(registry);
  }

  /** Updates the gauges, and passes each problem to {@code found} with its kind and prefix. */
  void update(KvView view, long now, BiConsumer<Tags, LockProblem> found) {
    List<Tags> all = new ArrayList<>();
    for (Job job : view.jobs().jobs().values()) {
      Tags tags = series.of(job.name().kind(), job.name().text());
      for (LockProblem problem : new JobHealth(job, view, now).problems()) {
        found.accept(tags, problem);
        all.add(tags.and("problem", problem.text(), "name", shortened(job.name().text().utf8())));
      }
    }
    // A problem keeps its series, because its alert would end otherwise.
    Set<Tags> kept = new HashSet<>(named);
    kept.retainAll(new HashSet<>(all));
    Map<Tags, Integer> counts = new HashMap<>();
    // This row is always there, so that the metric exists without a problem.
    counts.put(series.of(ObjectKind.ONCE, Bytes.EMPTY).and("problem", "late", "name", ""), 0);
    for (Tags tags : all) {
      if (kept.size() < NAMED_MAX) {
        kept.add(tags);
      }
      counts.merge(kept.contains(tags) ? tags : tags.and("name", ""), 1, Integer::sum);
    }
    named = kept;
    List<MultiGauge.Row<?>> rows = new ArrayList<>();
    counts.forEach((tags, count) -> rows.add(MultiGauge.Row.of(tags, count)));
    problems.register(rows, true);
    hasOmitted = view.jobs().hasOmitted(now);
  }

  private static String shortened(String name) {
    int[] kept = name.codePoints().limit(NAME_CHARS_MAX).toArray();
    return new String(kept, 0, kept.length);
  }
}

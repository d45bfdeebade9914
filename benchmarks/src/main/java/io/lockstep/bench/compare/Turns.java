package io.lockstep.bench.compare;

import io.lockstep.bench.cluster.RunningCluster;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Measures works on clusters that run side by side. One of them has work at any moment. */
final class Turns {
  /** Only its clients need a warm-up if a product does not run on a JVM. */
  private static final int CLIENT_WARMUP_SECONDS = 2;

  private final List<Workloads> columns;
  private final Effort effort;
  private final Report report;
  private final Set<Work> warmedUp = EnumSet.noneOf(Work.class);

  Turns(List<RunningCluster> clusters, PythonLibraries python, Effort effort, Report report) {
    this.columns = clusters.stream().flatMap(each -> Workloads.of(each, python).stream()).toList();
    this.effort = effort;
    this.report = report;
  }

  /** Runs a work without measuring it, unless it has already had its warm-up. */
  void warmUp(Work work) {
    if (!warmedUp.add(work)) {
      return;
    }
    for (Workloads column : columns) {
      // The puts of the product's own API come first, and compile most of the code.
      boolean first = work == Work.PUT && column instanceof OwnApiWorkloads;
      int seconds = first ? effort.warmup() : effort.warmup() / 3;
      if (!column.running().cluster.runsOnJvm()) {
        seconds = Math.min(seconds, CLIENT_WARMUP_SECONDS);
      }
      try (Workload workload = column.create(work)) {
        if (workload != null) {
          workload.warmUp(Math.max(1, seconds));
        }
      }
    }
  }

  /** Measures a work after a warm-up with its kind of requests. */
  void measureWarm(Work work) {
    switch (work) {
      case GET, GET_256, STALE_GET, MIX -> warmUp(Work.GET);
      case LOCK_1, LOCKS, ONE_LOCK -> warmUp(Work.LOCKS);
      case JAVA_LOCK_1, JAVA_LOCKS, JAVA_ONE_LOCK -> warmUp(Work.JAVA_LOCKS);
      case PYTHON_LOCK_1, PYTHON_LOCKS, PYTHON_ONE_LOCK -> warmUp(Work.PYTHON_LOCKS);
      default -> {} // The cluster has had puts, and the other works need little other code.
    }
    if (work == Work.ONE_LOCK || work == Work.JAVA_ONE_LOCK) {
      warmUp(work); // Waiting runs other code, in the nodes and in the clients.
    }
    measure(work, 1);
  }

  /** Measures a work with nodes that may never have had such requests. */
  void measureCold(Work work) {
    measure(work, 0);
  }

  private void measure(Work work, int warmupSeconds) {
    Map<String, Workload> workloads = new LinkedHashMap<>();
    try {
      for (Workloads column : columns) {
        Workload workload = column.create(work);
        if (workload != null) {
          workloads.put(column.column(), workload);
          if (warmupSeconds > 0) {
            workload.warmUp(warmupSeconds);
          }
        }
      }
      Workload.alternate(List.copyOf(workloads.values()), effort.turns(), effort.seconds());
      for (Work row : work.rows()) {
        workloads.forEach((column, workload) ->
            report.attempt(
                effort.describe(row) + "; " + column,
                () -> report.add(row, column, workload.figure(row.statistic))));
      }
    } finally {
      workloads.values().forEach(Workload::close);
    }
  }
}

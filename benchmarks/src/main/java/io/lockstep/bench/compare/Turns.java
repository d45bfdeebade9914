package io.lockstep.bench.compare;

import io.lockstep.bench.cluster.RunningCluster;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Measures works on clusters that run side by side. One of them has work at any moment. */
final class Turns implements AutoCloseable {
  /** Only its clients need a warm-up if a product does not run on a JVM. */
  private static final int CLIENT_WARMUP_SECONDS = 2;

  private final List<Workloads> protocols;
  private final List<JavaWorkloads> javaLibraries;
  private final Effort effort;
  private final Report report;
  private final Set<Work> warmedUp = EnumSet.noneOf(Work.class);

  Turns(List<RunningCluster> clusters, PythonLibraries python, Effort effort, Report report) {
    this.protocols =
        clusters.stream().flatMap(each -> Workloads.of(each, python).stream()).toList();
    this.javaLibraries = clusters.stream().map(each -> new JavaWorkloads(each, report)).toList();
    this.effort = effort;
    this.report = report;
  }

  private List<? extends Workloads> columns(Work work) {
    return Work.JAVA.contains(work) ? javaLibraries : protocols;
  }

  /** Runs a work without measuring it, unless it has already had its warm-up. */
  void warmUp(Work work) {
    if (!warmedUp.add(work)) {
      return;
    }
    for (Workloads column : columns(work)) {
      // The first work of a cluster compiles most of the code.
      boolean first = warmedUp.size() == 1 && !(column instanceof GrpcWorkloads);
      int seconds = first ? effort.warmup() : effort.warmup() / 3;
      // A Java library compiles its own code, whatever the nodes run on.
      if (!column.running().cluster.runsOnJvm() && !(column instanceof JavaWorkloads)) {
        seconds = Math.min(seconds, CLIENT_WARMUP_SECONDS);
      }
      int turn = effort.seconds();
      try (Workload workload = column.create(work)) {
        // The start and the end of a turn run code that a steady load does not reach. If the
        // compilers first saw it in a measured turn, they would compile the hot methods again.
        for (int left = Math.max(1, seconds); workload != null && left > 0; left -= turn) {
          workload.warmUp(turn);
        }
      }
    }
  }

  /** Measures a work after a warm-up with its kind of requests. */
  void measureWarm(Work work) {
    List<Work> warmUps =
        switch (work) {
          case GET, GET_256, STALE_GET, MIX -> List.of(Work.GET);
          case LOCK_1, LOCKS -> List.of(Work.LOCKS);
          // Waiting runs other code, in the nodes and in the clients.
          case ONE_LOCK -> List.of(Work.LOCKS, Work.ONE_LOCK);
          case JAVA_LOCKS, JAVA_LOCKS_256 -> List.of(Work.JAVA_LOCKS);
          // Many threads of one client send only batches, and these works send single requests.
          case JAVA_LOCK_1, JAVA_LOCKS_4, JAVA_LOCKS_16, JAVA_CLIENTS ->
              List.of(Work.JAVA_LOCKS, Work.JAVA_CLIENTS);
          case JAVA_ONE_LOCK_4, JAVA_ONE_LOCK, JAVA_ONE_LOCK_256 ->
              List.of(Work.JAVA_LOCKS, Work.JAVA_CLIENTS, Work.JAVA_ONE_LOCK);
          case JAVA_VIRTUAL -> List.of(Work.JAVA_VIRTUAL);
          case PYTHON_LOCK_1, PYTHON_LOCKS, PYTHON_ONE_LOCK -> List.of(Work.PYTHON_LOCKS);
          default -> List.of(); // The cluster has had puts, and these works need little other code.
        };
    warmUps.forEach(this::warmUp);
    measure(work, 1);
  }

  /** Measures a work with nodes that may never have had such requests. */
  void measureCold(Work work) {
    measure(work, 0);
  }

  private void measure(Work work, int warmupSeconds) {
    Map<String, Workload> workloads = new LinkedHashMap<>();
    try {
      for (Workloads column : columns(work)) {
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

  @Override
  public void close() {
    javaLibraries.forEach(JavaWorkloads::close);
  }
}

package io.lockstep.bench.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * One work on one cluster, with its connected clients. The workloads of all products take short
 * turns, so that a change in the machine's speed affects each of them alike.
 */
final class Workload implements AutoCloseable {
  private final IntFunction<Measurement> run;
  private final Function<Measurement, Figure> figure;
  private final Runnable disconnect;
  private final List<Measurement> turns = new ArrayList<>();

  /**
   * Creates a workload without turns.
   *
   * @param run measures for the given number of seconds
   * @param figure selects the value for the table
   */
  Workload(
      IntFunction<Measurement> run, Function<Measurement, Figure> figure, Runnable disconnect) {
    this.run = run;
    this.figure = figure;
    this.disconnect = disconnect;
  }

  /** Runs the workloads in the order A B C, B C A, C A B, so that none always follows a pause. */
  static void alternate(List<Workload> workloads, int turns, int seconds) {
    for (int turn = 0; turn < turns; turn++) {
      for (int i = 0; i < workloads.size(); i++) {
        Workload next = workloads.get((turn + i) % workloads.size());
        next.turns.add(next.run.apply(seconds));
      }
    }
  }

  /** Runs the work, and drops the result. */
  void warmUp(int seconds) {
    Measurement _ = run.apply(seconds);
  }

  /** The figure of all turns together. A median of turns would hide pauses and snapshots. */
  Figure figure() {
    return figure.apply(Measurement.combine(turns));
  }

  @Override
  public void close() {
    disconnect.run();
  }
}

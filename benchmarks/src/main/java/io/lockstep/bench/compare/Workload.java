package io.lockstep.bench.compare;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * One work on one cluster, with its connected clients. The workloads of all products take short
 * turns, so that a change in the machine's speed affects each of them alike.
 */
final class Workload implements AutoCloseable {
  private final IntFunction<Measurement> run;
  private final Function<List<Measurement>, Figure> figure;
  private final Runnable disconnect;
  private final List<Measurement> turns = new ArrayList<>();

  private Workload(
      IntFunction<Measurement> run,
      Function<List<Measurement>, Figure> figure,
      Runnable disconnect) {
    this.run = run;
    this.figure = figure;
    this.disconnect = disconnect;
  }

  /**
   * Creates a workload whose figure covers all turns together, with their pauses and snapshots.
   *
   * @param run measures for the given number of seconds
   * @param figure selects the value for the table
   */
  static Workload of(
      IntFunction<Measurement> run, Function<Measurement, Figure> figure, Runnable disconnect) {
    return new Workload(run, turns -> figure.apply(Measurement.combine(turns)), disconnect);
  }

  /**
   * Creates a workload whose figure is the median of the p99 of each turn. At a low rate, a single
   * stall of the machine decides the p99 of all turns together, so that one is only in the details.
   */
  static Workload ofMedianP99(IntFunction<Measurement> run, Runnable disconnect) {
    return new Workload(run, Workload::medianP99, disconnect);
  }

  private static Figure medianP99(List<Measurement> turns) {
    double median =
        Figure.median(turns.stream().map(turn -> Figure.millis(turn, 99)).toList()).value();
    return new Figure(
        median, "all turns: " + Figure.perSecond(Measurement.combine(turns)).details());
  }

  /** Runs each workload {@code turns} times. */
  static void alternate(List<Workload> workloads, int turns, int seconds) {
    for (int turn = 0; turn < turns; turn++) {
      inTurn(workloads, turn).forEach(next -> next.turns.add(next.run.apply(seconds)));
    }
  }

  /** The order of a turn: A B C, then B C A, then C A B, so that no product is always first. */
  static <T> List<T> inTurn(List<T> products, int turn) {
    List<T> order = new ArrayList<>(products);
    Collections.rotate(order, -turn);
    return order;
  }

  /** Runs the work, and drops the result. */
  void warmUp(int seconds) {
    Measurement _ = run.apply(seconds);
  }

  Figure figure() {
    return figure.apply(turns);
  }

  @Override
  public void close() {
    disconnect.run();
  }
}

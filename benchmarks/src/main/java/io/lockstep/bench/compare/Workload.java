package io.lockstep.bench.compare;

import io.lockstep.bench.cluster.RunningCluster;
import io.lockstep.bench.load.Measurement;
import io.lockstep.bench.load.OperationLoop.Plan;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * One work on one cluster, with its connected clients. The workloads of all products take short
 * turns, so that a change in the machine's speed affects each of them alike.
 */
public final class Workload implements AutoCloseable {
  private final IntFunction<Measurement> run;
  private final Runnable disconnect;
  private final List<Measurement> turns = new ArrayList<>();
  private final int operationsPerRequest;

  /** {@code run} measures for the given number of seconds. */
  public Workload(IntFunction<Measurement> run, Runnable disconnect) {
    this(run, disconnect, 1);
  }

  private Workload(IntFunction<Measurement> run, Runnable disconnect, int operationsPerRequest) {
    this.run = run;
    this.disconnect = disconnect;
    this.operationsPerRequest = operationsPerRequest;
  }

  /** Each client repeats the operation as fast as it can. */
  public static <C> Workload closedLoop(
      RunningCluster running,
      List<C> clients,
      Function<C, Future<Void>> operation,
      Runnable disconnect) {
    return new Workload(
        seconds -> running.measure(new Plan<>(clients, operation, 0, 0, seconds)), disconnect);
  }

  /** The same workload, whose rate counts each request as several operations. */
  public Workload inBulksOf(int operations) {
    return new Workload(run, disconnect, operations);
  }

  /** Runs each workload {@code turns} times. */
  static void alternate(List<Workload> workloads, int turns, int seconds) {
    for (int turn = 0; turn < turns; turn++) {
      inTurn(workloads, turn).forEach(next -> next.takeTurn(seconds));
    }
  }

  /** The order of a turn: A B C, then B C A, then C A B, so that no product is always first. */
  public static <T> List<T> inTurn(List<T> products, int turn) {
    List<T> order = new ArrayList<>(products);
    Collections.rotate(order, -turn);
    return order;
  }

  public void takeTurn(int seconds) {
    turns.add(run.apply(seconds));
  }

  /** Runs the work, and drops the result. */
  public void warmUp(int seconds) {
    Measurement _ = run.apply(seconds);
  }

  /** Throws if no operation has succeeded, because a latency of 0 would look like a result. */
  public Figure figure(Statistic statistic) {
    if (Measurement.combine(turns).perSecond() == 0) {
      throw new IllegalStateException("no operation succeeded");
    }
    Figure figure = statistic.of(turns);
    return new Figure(figure.value() * operationsPerRequest, figure.details());
  }

  @Override
  public void close() {
    disconnect.run();
  }
}

package io.lockstep.raft.sim;

import io.lockstep.raft.node.Loop;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A simulated thread that runs tasks one after the other. The duration of each task is drawn, and
 * its effects happen at the end of that time.
 */
public final class VirtualLoop implements Loop {
  private final Simulation simulation;
  private final SimClock clock;
  private final SimProcess process;
  private final Chance chance;
  private final LongSupplier taskNanos;
  private final Runnable afterEach;
  private final Deque<Runnable> waiting = new ArrayDeque<>();
  private final Runnable wake = this::wake;
  private BooleanSupplier mayBlock = () -> false;
  private @Nullable BlockingTask blocked;
  private boolean running;
  private long stalledUntil;

  /**
   * Creates a loop of {@code process}.
   *
   * @param taskNanos draws the duration of a task
   * @param afterEach called after each task
   */
  VirtualLoop(
      Simulation simulation,
      SimClock clock,
      SimProcess process,
      Chance chance,
      LongSupplier taskNanos,
      Runnable afterEach) {
    this.simulation = simulation;
    this.clock = clock;
    this.process = process;
    this.chance = chance;
    this.taskNanos = taskNanos;
    this.afterEach = afterEach;
  }

  /** Runs nothing before {@code time}, like a thread that gets no processor time. */
  void stallUntil(long time) {
    stalledUntil = Math.max(stalledUntil, time);
  }

  /** Runs each task that begins while the condition holds as a {@link BlockingTask}. */
  void mayBlockWhile(BooleanSupplier condition) {
    mayBlock = condition;
  }

  boolean isBlocked() {
    return blocked != null;
  }

  /** Frees the thread of a blocked task, after the end of the process. */
  void abortBlocked() {
    BlockingTask task = blocked;
    blocked = null;
    if (task != null) {
      task.abort();
    }
  }

  @Override
  public void execute(Runnable task) {
    if (!process.alive()) {
      return;
    }
    waiting.add(task);
    if (!running) {
      running = true;
      plan();
    }
  }

  @Override
  public void executeAfter(long delayNanos, Runnable task) {
    long late = chance.oneIn(8) ? chance.below(2_000_000L) : chance.below(50_000L);
    simulation.after(clock.trueNanos(delayNanos) + late, () -> execute(task));
  }

  private void plan() {
    simulation.at(earliest() + taskNanos.getAsLong(), wake);
  }

  private long earliest() {
    return process.runnable(Math.max(simulation.now(), stalledUntil));
  }

  private void runTask() {
    if (blocked == null && !mayBlock.getAsBoolean()) {
      waiting.remove().run();
      return;
    }
    BlockingTask task = blocked == null ? new BlockingTask(waiting.remove()) : blocked;
    blocked = null;
    if (!task.proceed()) {
      blocked = task;
    }
  }

  private void wake() {
    if (!process.alive()) {
      waiting.clear();
      return;
    }
    long earliest = earliest();
    if (earliest > simulation.now()) {
      simulation.at(earliest, wake);
      return;
    }
    try {
      runTask();
    } catch (Crash crash) {
      waiting.clear();
    }
    if (process.alive()) {
      afterEach.run();
    }
    if (blocked != null) {
      simulation.after(blocked.waitNanos(), wake);
      return;
    }
    running = !waiting.isEmpty();
    if (running) {
      plan();
    }
  }
}

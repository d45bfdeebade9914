package io.lockstep.frontend.server;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Runs long tasks of an event loop in short steps. In each turn of the loop, the steps share a
 * fixed time budget. Between two turns, the loop reads and serves the requests that have arrived.
 * Owned by the loop.
 */
final class LongWork {
  /** The time budget for all steps in one turn of the loop. */
  static final long SHARE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private final Queue<Runnable> steps = new ArrayDeque<>();
  private final LongSupplier nanoTime;
  private final Consumer<Runnable> nextTurn;
  private boolean scheduled;

  /**
   * Creates the queue of a loop.
   *
   * @param nextTurn runs its argument in the next turn of the loop
   */
  LongWork(LongSupplier nanoTime, Consumer<Runnable> nextTurn) {
    this.nanoTime = nanoTime;
    this.nextTurn = nextTurn;
  }

  /**
   * The time budget for short tasks that have waited this long for their turn. Uploads can make
   * turns long, and a fixed budget would then starve the responses.
   */
  static long shareAfter(long waitedNanos) {
    return Math.clamp(waitedNanos / 4, SHARE_NANOS, 10 * SHARE_NANOS);
  }

  /** Adds a step. It runs in a later turn, after the steps that were added before. */
  void add(Runnable step) {
    steps.add(step);
    schedule();
  }

  private void schedule() {
    if (!scheduled) {
      scheduled = true;
      nextTurn.accept(this::runTurn);
    }
  }

  private void runTurn() {
    long started = nanoTime.getAsLong();
    // Steps added during this turn wait for the next turn, so that no task starves the others.
    for (int remaining = steps.size(); remaining > 0; remaining--) {
      steps.remove().run();
      if (nanoTime.getAsLong() - started >= SHARE_NANOS) {
        break;
      }
    }
    scheduled = false;
    if (!steps.isEmpty()) {
      schedule();
    }
  }
}

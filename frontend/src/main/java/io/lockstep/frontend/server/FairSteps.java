package io.lockstep.frontend.server;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Runs the steps of requests that can each take milliseconds, such as reading a page of keys. One
 * read of a socket can start thousands of them. They run at once until they have used up the time
 * of a turn. The others wait for later turns, which rotate between the connections. Owned by the
 * loop.
 *
 * @param <C> the type of a connection
 */
final class FairSteps<C> {
  private record Waiting(BooleanSupplier isOver, Runnable step) {}

  private final LongSupplier nanoTime;
  private final Consumer<Runnable> nextTurn;
  private final SequencedMap<C, Queue<Waiting>> waiting = new LinkedHashMap<>();
  private long usedNanos;
  private boolean scheduled;
  private long scheduledNanos;

  FairSteps(LongSupplier nanoTime, Consumer<Runnable> nextTurn) {
    this.nanoTime = nanoTime;
    this.nextTurn = nextTurn;
  }

  /**
   * Runs {@code step} if time is left. Otherwise returns false, and the caller must {@link #defer}
   * it.
   */
  boolean tryRun(Runnable step) {
    if (scheduled) {
      return false;
    }
    try {
      runTimed(step);
    } finally {
      scheduleIfUsedUp();
    }
    return true;
  }

  /** Runs {@code step} in a later turn, unless its request is over by then. */
  void defer(C connection, BooleanSupplier isOver, Runnable step) {
    waiting.computeIfAbsent(connection, _ -> new ArrayDeque<>()).add(new Waiting(isOver, step));
  }

  /** Drops the steps of ended requests, whose memory no limit counts any more. */
  void sweep() {
    waiting.values().forEach(steps -> steps.removeIf(one -> one.isOver().getAsBoolean()));
    waiting.values().removeIf(Queue::isEmpty);
  }

  private void runTurn() {
    long shareNanos = LongWork.shareAfter(nanoTime.getAsLong() - scheduledNanos);
    usedNanos = 0;
    try {
      while (!waiting.isEmpty() && usedNanos < shareNanos) {
        runTimed(this::runNext);
      }
    } finally {
      scheduled = false;
      scheduleIfUsedUp();
    }
  }

  private void runNext() {
    Map.Entry<C, Queue<Waiting>> first = waiting.pollFirstEntry();
    Waiting next = first.getValue().remove();
    if (!first.getValue().isEmpty()) {
      waiting.put(first.getKey(), first.getValue());
    }
    if (!next.isOver().getAsBoolean()) {
      next.step().run();
    }
  }

  private void runTimed(Runnable step) {
    long started = nanoTime.getAsLong();
    try {
      step.run();
    } finally {
      usedNanos += nanoTime.getAsLong() - started;
    }
  }

  private void scheduleIfUsedUp() {
    if (!scheduled && (usedNanos >= LongWork.SHARE_NANOS || !waiting.isEmpty())) {
      scheduled = true;
      scheduledNanos = nanoTime.getAsLong();
      nextTurn.accept(this::runTurn);
    }
  }
}

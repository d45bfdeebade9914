package io.lockstep.ops.stall;

import java.lang.management.ManagementFactory;
import org.jspecify.annotations.Nullable;

/**
 * Measures the turns of one thread from outside. It counts only the CPU time between two samples of
 * the same turn, so it never overstates a turn. Owned by the detector's thread.
 */
final class TurnSampler {
  private static final long NO_TURN = -1;

  private final TurnCounter turns;
  private final long thresholdNanos;
  private long turn = NO_TURN;
  private long firstSampleNanos;
  private long turnNanos;

  /** The description of the present turn, once it has exceeded the threshold. */
  private @Nullable String stalled;

  TurnSampler(TurnCounter turns, long thresholdNanos) {
    this.turns = turns;
    this.thresholdNanos = thresholdNanos;
  }

  ThreadKind kind() {
    return turns.kind();
  }

  void sample(TurnStats stats, StallLog log) {
    long sampled = turns.turn();
    Thread thread = turns.thread();
    long cpuNanos =
        thread == null
            ? -1
            : ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.threadId());
    if (thread == null || cpuNanos < 0 || turns.turn() != sampled) {
      begin(NO_TURN, 0, log);
    } else if (sampled != turn) {
      begin(sampled, cpuNanos, log);
    } else {
      turnNanos = cpuNanos - firstSampleNanos;
      stats.recordTurn(turnNanos);
      if (turnNanos > thresholdNanos && stalled == null) {
        stats.countStall();
        stalled = log.began(turns, thread, turn, turnNanos);
      }
    }
  }

  private void begin(long next, long cpuNanos, StallLog log) {
    if (stalled != null) {
      log.ended(stalled, turnNanos);
      stalled = null;
    }
    turn = next;
    firstSampleNanos = cpuNanos;
  }
}

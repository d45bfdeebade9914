package io.lockstep.ops.stall;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts and logs each turn of a shared thread that takes more CPU time than a threshold. A thread
 * of its own takes samples, so a turn appears shorter than it is by up to two sampling periods.
 * Thread-safe.
 */
public final class StallDetector {
  private static final Logger LOG = LoggerFactory.getLogger(StallDetector.class);
  private static final int SAMPLES_PER_THRESHOLD = 10;
  private static final long PERIOD_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final long thresholdNanos;
  private final List<TurnSampler> samplers = new CopyOnWriteArrayList<>();
  private final Map<ThreadKind, TurnStats> stats = new ConcurrentHashMap<>();
  private volatile boolean stopped;

  /** Creates a detector that measures nothing before {@link #start}. */
  public StallDetector(Duration threshold) {
    this.thresholdNanos = threshold.toNanos();
  }

  /** Returns the counter for one more thread. */
  public TurnCounter newCounter(ThreadKind kind) {
    TurnCounter turns = new TurnCounter(kind);
    samplers.add(new TurnSampler(turns, thresholdNanos));
    return turns;
  }

  /** The measurements of all threads of a kind. */
  public TurnStats stats(ThreadKind kind) {
    return stats.computeIfAbsent(kind, _ -> new TurnStats());
  }

  /**
   * Starts the detector's thread.
   *
   * @param requests describes the request that a thread is serving; empty for none
   */
  public void start(Function<Thread, String> requests) {
    StallLog log = new StallLog(requests, LOG::warn);
    Thread.ofPlatform().daemon().name("stalls").start(() -> run(log));
  }

  /** Ends the detector's thread before its next sample. */
  public void stop() {
    stopped = true;
  }

  private void run(StallLog log) {
    long periodNanos = Math.min(PERIOD_NANOS_MAX, thresholdNanos / SAMPLES_PER_THRESHOLD);
    long windowBegan = System.nanoTime();
    while (!stopped) {
      sample(log);
      if (System.nanoTime() - windowBegan >= WINDOW_NANOS) {
        windowBegan = System.nanoTime();
        stats.values().forEach(TurnStats::beginWindow);
      }
      LockSupport.parkNanos(periodNanos);
    }
  }

  void sample(StallLog log) {
    for (TurnSampler sampler : samplers) {
      sampler.sample(stats(sampler.kind()), log);
    }
  }
}

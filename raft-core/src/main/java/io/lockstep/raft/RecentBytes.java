package io.lockstep.raft;

import java.util.ArrayDeque;

/**
 * Counts the bytes that a receiver has acknowledged within a recent period. If a sender keeps no
 * more than these in flight, then its next message waits for about that period, whatever the rate
 * of the path is. Not thread-safe.
 */
public final class RecentBytes {
  /** Acknowledgements within this time share one sample, which bounds the memory. */
  private static final long SAMPLE_NANOS = 5_000_000;

  private record Sample(long atNanos, long totalBefore) {}

  private final ArrayDeque<Sample> samples = new ArrayDeque<>();
  private long total;

  /** Adds {@code bytes}, which may be 0, and returns the sum of the last {@code periodNanos}. */
  public long add(long bytes, long nowNanos, long periodNanos) {
    while (!samples.isEmpty() && nowNanos - samples.getFirst().atNanos() > periodNanos) {
      samples.removeFirst();
    }
    if (bytes > 0
        && (samples.isEmpty() || nowNanos - samples.getLast().atNanos() >= SAMPLE_NANOS)) {
      samples.addLast(new Sample(nowNanos, total));
    }
    total += bytes;
    return samples.isEmpty() ? 0 : total - samples.getFirst().totalBefore();
  }
}

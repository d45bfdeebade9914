package io.lockstep.system.faults;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Records when writes were acknowledged, and how long each took. Times are from {@link
 * System#nanoTime}. Thread-safe.
 */
public final class Acknowledgements {
  private final ConcurrentSkipListMap<Long, Long> tookByEnd = new ConcurrentSkipListMap<>();

  public void add(long sentNanos, long heardNanos) {
    tookByEnd.put(heardNanos, heardNanos - sentNanos);
  }

  public long count() {
    return tookByEnd.size();
  }

  /**
   * The longest time without an acknowledgement in a span. A gap that continues at the end of the
   * span counts until the next acknowledgement, or until now.
   */
  Duration longestGap(long fromNanos, long toNanos) {
    long longest = 0;
    long before = fromNanos;
    for (long at : tookByEnd.tailMap(fromNanos).keySet()) {
      longest = Math.max(longest, at - before);
      before = at;
      if (at > toNanos) {
        return Duration.ofNanos(longest);
      }
    }
    return Duration.ofNanos(Math.max(longest, System.nanoTime() - before));
  }

  /**
   * The 99th percentile latency of the writes that were in progress during a span. Returns the
   * length of the span if there were none.
   */
  Duration p99(long fromNanos, long toNanos) {
    List<Long> times =
        tookByEnd.tailMap(fromNanos).entrySet().stream()
            .filter(one -> one.getKey() - one.getValue() <= toNanos)
            .map(one -> one.getValue())
            .sorted()
            .toList();
    return Duration.ofNanos(
        times.isEmpty() ? toNanos - fromNanos : times.get(times.size() * 99 / 100));
  }
}

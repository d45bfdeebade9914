package io.lockstep.cli.check;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/** A histogram of microseconds, with a fixed size and an error of at most 2 %. Thread-safe. */
final class Latencies {
  private static final double GROWTH = 1.02;

  /** The last bucket begins at more than a day. */
  private final AtomicLongArray buckets = new AtomicLongArray(1300);

  private final AtomicLong count = new AtomicLong();
  private final AtomicLong max = new AtomicLong();

  void add(long micros) {
    int bucket = (int) Math.ceil(Math.log((double) Math.max(1, micros)) / Math.log(GROWTH));
    buckets.incrementAndGet(Math.min(bucket, buckets.length() - 1));
    max.accumulateAndGet(micros, Math::max);
    count.incrementAndGet();
  }

  long count() {
    return count.get();
  }

  /** Returns the time that this percentage of the calls did not exceed, or 0 without calls. */
  long percentile(int percent) {
    long rank = (count() * percent + 99) / 100;
    int bucket = 0;
    for (long seen = buckets.get(0); seen < rank; seen += buckets.get(bucket)) {
      bucket++;
    }
    return Math.min(max.get(), Math.round(Math.pow(GROWTH, bucket)));
  }
}

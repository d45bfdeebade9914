package io.lockstep.bench.regions;

import io.vertx.core.Future;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Times the hand-overs of one lock. Each waiter releases the lock at once and queues again. The
 * measurement begins when every waiter has held the lock, so that connections, sessions and leases
 * exist. It ends before the queue gets shorter. One event loop owns the state.
 */
final class HandOvers {
  static final int WAITERS = 6;

  private final List<Supplier<Future<Void>>> cycles;
  private final int count;
  private final LongSupplier nanos;
  private final BitSet haveHeld = new BitSet();
  private int measured;
  private long beginNanos;
  private long endNanos;

  private HandOvers(List<Supplier<Future<Void>>> cycles, int count, LongSupplier nanos) {
    this.cycles = cycles;
    this.count = count;
    this.nanos = nanos;
  }

  /**
   * Returns the mean time of {@code count} hand-overs, when all waiters have left the queue.
   *
   * @param cycles for each waiter, a step that acquires and releases the lock
   */
  static Future<Duration> mean(List<Supplier<Future<Void>>> cycles, int count, LongSupplier nanos) {
    HandOvers run = new HandOvers(cycles, count, nanos);
    return Future.all(IntStream.range(0, cycles.size()).mapToObj(run::repeat).toList())
        .map(ended -> Duration.ofNanos(run.endNanos - run.beginNanos).dividedBy(count));
  }

  private Future<Void> repeat(int waiter) {
    return cycles
        .get(waiter)
        .get()
        .compose(released -> {
          recordRelease(waiter);
          return measured < count ? repeat(waiter) : Future.succeededFuture();
        });
  }

  private void recordRelease(int waiter) {
    if (haveHeld.cardinality() < cycles.size()) {
      haveHeld.set(waiter);
      beginNanos = nanos.getAsLong();
    } else if (measured < count) {
      measured++;
      endNanos = nanos.getAsLong();
    }
  }
}

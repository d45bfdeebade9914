package io.lockstep.bench.load;

import java.time.Duration;
import java.util.function.LongSupplier;

/** Takes the ids of a generator on the calling thread, and checks that they increase. */
public final class IdLoop {
  /** Reading the clock for each id would cost as much as the id. */
  private static final int IDS_PER_READING = 1_000;

  private final LongSupplier generator;
  private final LongSupplier nanos;
  private long last = Long.MIN_VALUE;

  public IdLoop(LongSupplier generator, LongSupplier nanos) {
    this.generator = generator;
    this.nanos = nanos;
  }

  /** Takes ids for at least this time, and returns their rate. */
  public double perSecond(Duration time) {
    long begin = nanos.getAsLong();
    long taken = 0;
    long elapsed;
    do {
      for (int i = 0; i < IDS_PER_READING; i++) {
        long id = generator.getAsLong();
        if (id <= last) {
          throw new IllegalStateException("the generator returned the id " + id + " after " + last);
        }
        last = id;
      }
      taken += IDS_PER_READING;
      elapsed = nanos.getAsLong() - begin;
    } while (elapsed < time.toNanos());
    return taken * 1e9 / elapsed;
  }
}

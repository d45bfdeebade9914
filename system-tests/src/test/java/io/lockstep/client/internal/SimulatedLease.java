package io.lockstep.client.internal;

import io.lockstep.client.Grant.State;
import io.lockstep.client.Json;
import io.lockstep.client.SnowflakeGenerator;
import io.lockstep.client.SnowflakeLayout;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The client's timer for the lease of a worker id, with a test in place of the thread that renews
 * it. It is in this package to reach the timer and the generator.
 */
public final class SimulatedLease {
  private static final Threads THREADS = new Threads(Resources.SYSTEM);

  private final Clock clock;
  private final LeasedSnowflakes.Worker worker;

  /**
   * Starts the timer.
   *
   * @param granted the body of the response
   */
  public SimulatedLease(Json granted, Clock clock, BooleanSupplier isRestored, Runnable release) {
    this.clock = clock;
    Expiry expiry = Expiry.of(granted, clock.nanos());
    this.worker =
        new LeasedSnowflakes.Worker(
            (int) granted.number("id"),
            granted.number("min_timestamp_ms"),
            new LeaseTimer("The lease", clock, expiry, Log.NONE, THREADS),
            isRestored,
            release);
  }

  /** Returns the client's generator, which fails where it would wait for a later limit. */
  public static SnowflakeGenerator generator(
      SnowflakeLayout layout, Clock clock, Supplier<SimulatedLease> pool) {
    return new LeasedSnowflakes(layout, clock, Duration.ZERO, () -> pool.get().worker);
  }

  public boolean isDue() {
    return worker.timer().isDue(clock.nanos());
  }

  public State state() {
    return worker.timer().state();
  }

  public long maxTimestampMillis() {
    return worker.timer().expiry().maxTimestampMillis();
  }

  public void renewed(Json body) {
    worker.timer().renewed(Expiry.of(body, clock.nanos()));
  }

  public void lose() {
    worker.timer().lose("its lease has ended.");
  }
}

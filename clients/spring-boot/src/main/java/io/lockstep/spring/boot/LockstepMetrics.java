package io.lockstep.spring.boot;

import io.lockstep.client.ClientStatistics;
import io.lockstep.client.Lockstep;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

/** Publishes the {@link ClientStatistics} of a client as Micrometer meters. */
public final class LockstepMetrics implements MeterBinder {
  private final Lockstep client;

  /** Creates the meters of this client. */
  public LockstepMetrics(Lockstep client) {
    this.client = client;
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    FunctionTimer.builder(
            "lockstep.client.calls",
            client,
            c -> c.statistics().calls(),
            c -> (double) c.statistics().callTime().toNanos(),
            TimeUnit.NANOSECONDS)
        .description("Calls with their retries, except those that wait for a grant or a latch")
        .register(registry);
    Gauge.builder("lockstep.client.grants.held", client, c -> (double) c.statistics().heldGrants())
        .description("Grants that the client renews now")
        .register(registry);
    counter("grants.lost", ClientStatistics::lostGrants)
        .description("Grants that were lost before the application released them")
        .register(registry);
    counter("failed.attempts", ClientStatistics::failedAttempts)
        .description("Attempts that got no response, or one such as 503")
        .register(registry);
    counter("failed.calls", ClientStatistics::failedCalls)
        .description("Calls that the client gave up after failed attempts")
        .register(registry);
  }

  private FunctionCounter.Builder<Lockstep> counter(
      String name, ToLongFunction<ClientStatistics> count) {
    return FunctionCounter.builder(
        "lockstep.client." + name, client, c -> (double) count.applyAsLong(c.statistics()));
  }
}

package io.lockstep.client.internal;

import io.lockstep.client.ClientStatistics;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;

/** The counts behind {@link ClientStatistics}. */
final class Counters {
  final LongAdder calls = new LongAdder();
  final LongAdder callNanos = new LongAdder();
  final LongAdder failedAttempts = new LongAdder();
  final LongAdder failedCalls = new LongAdder();
  final LongAdder lostGrants = new LongAdder();

  ClientStatistics read(long heldGrants) {
    return new ClientStatistics(
        calls.sum(),
        Duration.ofNanos(callNanos.sum()),
        failedAttempts.sum(),
        failedCalls.sum(),
        heldGrants,
        lostGrants.sum());
  }
}

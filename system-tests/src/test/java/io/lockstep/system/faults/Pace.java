package io.lockstep.system.faults;

import java.time.Duration;

/**
 * How fast the {@link FaultClients} send requests.
 *
 * @param rest the least time between two operations of one client
 * @param deadline the deadline of a request
 */
public record Pace(Duration rest, Duration deadline) {
  static final Pace FAST = new Pace(Duration.ZERO, Duration.ofSeconds(2));

  Duration socketTimeout() {
    return deadline.plusMillis(1_500);
  }
}

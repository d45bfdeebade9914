package io.lockstep.spring.boot;

import io.lockstep.client.ClusterStatus;
import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;

/** Reports UP if the client reaches a node that knows a leader. */
final class LockstepHealthIndicator implements HealthIndicator {
  private final Lockstep client;

  LockstepHealthIndicator(Lockstep client) {
    this.client = client;
  }

  @Override
  public Health health() {
    ClusterStatus status;
    try {
      status = client.status();
    } catch (LockstepException e) {
      return Health.down().withDetail("error", e.code() + ": " + e.getMessage()).build();
    }
    return status
        .leader()
        .map(leader -> Health.up().withDetail("leader", leader))
        .orElseGet(() -> Health.down().withDetail("error", "The node knows no leader."))
        .withDetail("node", status.node())
        .withDetail("warnings", status.warnings())
        .build();
  }
}

package io.lockstep.client.internal;

import io.lockstep.client.Claim;
import io.lockstep.client.Once;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;

/** The builder for claims. It asks for the period at each claim, so a program can keep it. */
record OnceRequest(GrantClient grants, GrantRequest request, Supplier<String> periods)
    implements Once {
  /** Names a period after its start. The first one began on 1970-01-01 at 00:00 UTC. */
  static String periodAt(Instant time, Duration length) {
    long millis = time.toEpochMilli();
    return Instant.ofEpochMilli(millis - Math.floorMod(millis, length.toMillis())).toString();
  }

  @Override
  public Once ttl(Duration ttl) {
    return new OnceRequest(grants, request.withTtl(ttl), periods);
  }

  @Override
  public Once maxHold(Duration time) {
    return new OnceRequest(grants, request.withIntent(intent -> intent.withMaxHold(time)), periods);
  }

  @Override
  public Optional<Claim> tryClaim() {
    String period = periods.get();
    return grants
        .tryAcquire(request.with("period", period))
        .map(acquired -> new HeldClaim(grants.leases, acquired, period));
  }

  @Override
  public Claim claim() {
    String period = periods.get();
    return new HeldClaim(
        grants.leases, grants.acquireNow(request.with("period", period), Duration.ZERO), period);
  }
}

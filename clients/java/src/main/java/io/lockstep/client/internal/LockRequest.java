package io.lockstep.client.internal;

import io.lockstep.client.FixedLock;
import io.lockstep.client.Grant;
import io.lockstep.client.LockBuilder;
import java.time.Duration;
import java.util.Optional;

/** The builder for locks. */
record LockRequest(GrantClient grants, GrantRequest request) implements LockBuilder {
  @Override
  public LockBuilder ttl(Duration ttl) {
    return new LockRequest(grants, request.withTtl(ttl));
  }

  @Override
  public LockBuilder shared() {
    if (request.names().size() > 1) {
      throw new IllegalArgumentException("Several locks cannot be shared. Acquire each one alone.");
    }
    return new LockRequest(grants, request.with("mode", "shared"));
  }

  @Override
  public Optional<Grant> tryAcquire() {
    return grants.tryAcquire(request).map(acquired -> new HeldGrant(grants.leases, acquired));
  }

  @Override
  public Optional<FixedLock> tryAcquireFor(Duration time) {
    return GrantClient.unlessBusy(() -> HeldFixedLock.acquire(grants, request, time));
  }

  @Override
  public Grant acquire(Duration wait) throws InterruptedException {
    return new HeldGrant(grants.leases, grants.acquire(request, wait));
  }
}

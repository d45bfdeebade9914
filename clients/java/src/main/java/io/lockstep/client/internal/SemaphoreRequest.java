package io.lockstep.client.internal;

import io.lockstep.client.Grant;
import io.lockstep.client.LockBuilder;
import io.lockstep.client.SemaphoreBuilder;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The builder for permits. */
record SemaphoreRequest(GrantClient grants, GrantRequest request) implements SemaphoreBuilder {
  @Override
  public SemaphoreBuilder ttl(Duration ttl) {
    return new SemaphoreRequest(grants, request.withTtl(ttl));
  }

  @Override
  public SemaphoreBuilder maxHold(Duration time) {
    return new SemaphoreRequest(grants, request.withIntent(intent -> intent.withMaxHold(time)));
  }

  @Override
  public SemaphoreBuilder failOnDeadlock() {
    return new SemaphoreRequest(grants, request.withIntent(CallerIntent::failingOnDeadlock));
  }

  @Override
  public SemaphoreBuilder whileHolding(String leaseId, long token) {
    return new SemaphoreRequest(
        grants, request.withIntent(intent -> intent.whileHolding(leaseId, token)));
  }

  @Override
  public SemaphoreBuilder permits(int permits) {
    return new SemaphoreRequest(grants, request.with("permits", permits));
  }

  @Override
  public Optional<Grant> tryAcquire() {
    return grants.tryAcquire(request).map(acquired -> new HeldGrant(grants.leases, acquired));
  }

  @Override
  public Optional<Grant> tryAcquire(Duration wait) throws InterruptedException {
    return grants.tryAcquire(request, wait).map(acquired -> new HeldGrant(grants.leases, acquired));
  }

  @Override
  public HeldGrant acquire(Duration wait) throws InterruptedException {
    return new HeldGrant(grants.leases, grants.acquire(request, wait));
  }

  @Override
  public CompletableFuture<Grant> acquireAsync(Duration wait) {
    GrantClient.checkWait(wait);
    return GrantDelivery.start(grants.api.threads, () -> acquire(wait));
  }

  @Override
  public <T> CompletableFuture<T> callAsync(Duration wait, LockBuilder.Computation<T> task) {
    GrantClient.checkWait(wait);
    Objects.requireNonNull(task, "task");
    return AsyncCalls.start(grants.api.threads, () -> GuardedTask.compute(acquire(wait), task));
  }
}

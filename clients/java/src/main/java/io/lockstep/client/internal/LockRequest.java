package io.lockstep.client.internal;

import io.lockstep.client.FencedLock;
import io.lockstep.client.FencedReadWriteLock;
import io.lockstep.client.FixedLock;
import io.lockstep.client.Grant;
import io.lockstep.client.LockBuilder;
import io.lockstep.client.LockStatus;
import io.lockstep.client.Schedule;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The builder for locks. */
record LockRequest(GrantClient grants, GrantRequest request) implements LockBuilder {
  @Override
  public LockBuilder ttl(Duration ttl) {
    return new LockRequest(grants, request.withTtl(ttl));
  }

  @Override
  public LockBuilder maxHold(Duration time) {
    return new LockRequest(grants, request.withIntent(intent -> intent.withMaxHold(time)));
  }

  @Override
  public LockBuilder failOnDeadlock() {
    return new LockRequest(grants, request.withIntent(CallerIntent::failingOnDeadlock));
  }

  @Override
  public LockBuilder whileHolding(String leaseId, long token) {
    return new LockRequest(
        grants, request.withIntent(intent -> intent.whileHolding(leaseId, token)));
  }

  @Override
  public LockBuilder job() {
    return new LockRequest(grants, request.withIntent(intent -> intent.asJob(null)));
  }

  @Override
  public LockBuilder job(Duration every) {
    Objects.requireNonNull(every, "every");
    if (request.hasSchedule()) {
      throw intervalAndSchedule();
    }
    return new LockRequest(grants, request.withIntent(intent -> intent.asJob(every)));
  }

  @Override
  public LockBuilder job(Schedule schedule) {
    Objects.requireNonNull(schedule, "schedule");
    if (request.names().size() > 1) {
      throw new IllegalArgumentException(
          "Several locks cannot have a schedule. Give the job one lock.");
    } else if (request.intent().statesInterval()) {
      throw intervalAndSchedule();
    }
    return new LockRequest(grants, request.withSchedule(schedule));
  }

  @Override
  public LockBuilder unscheduledJob() {
    return new LockRequest(grants, request.withIntent(CallerIntent::asUnscheduledJob));
  }

  private static IllegalArgumentException intervalAndSchedule() {
    return new IllegalArgumentException(
        "The job has both an interval and a schedule. Give only one of them.");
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
  public Optional<Grant> tryAcquire(Duration wait) throws InterruptedException {
    return grants.tryAcquire(request, wait).map(acquired -> new HeldGrant(grants.leases, acquired));
  }

  @Override
  public Optional<FixedLock> tryAcquireFor(Duration time) {
    return GrantClient.unlessBusy(() -> HeldFixedLock.acquire(grants, request, time));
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
  public <T> CompletableFuture<T> callAsync(Duration wait, Computation<T> task) {
    GrantClient.checkWait(wait);
    Objects.requireNonNull(task, "task");
    return AsyncCalls.start(grants.api.threads, () -> GuardedTask.compute(acquire(wait), task));
  }

  @Override
  public <T> T call(Duration wait, Computation<T> task) throws InterruptedException {
    Objects.requireNonNull(task, "task");
    return GuardedTask.compute(acquire(wait), task);
  }

  @Override
  public FencedLock asLock() {
    return new ThreadLock(grants, request);
  }

  @Override
  public FencedReadWriteLock asReadWriteLock() {
    return new ThreadLock.Pair(
        shared().asLock(), new ThreadLock(grants, request.with("mode", "exclusive")));
  }

  @Override
  public LockStatus status() {
    if (request.names().size() > 1) {
      throw new IllegalArgumentException("Several locks have no status. Read each one alone.");
    }
    return Listings.lockStatus(grants.api.call(Request.get(request.path())).json());
  }
}

package io.lockstep.client.internal;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.Grant;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import io.lockstep.client.WorkResult;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A grant that the client renews. */
public class HeldGrant extends Held implements Grant {
  /**
   * The result of an acquire.
   *
   * @param separateLease null if the acquire created the lease, so that the release ends it
   * @param guardWithLease other holders can have the same token
   * @param response the cluster's description of the grant
   */
  record Acquired(
      GrantId id,
      LeaseTimer timer,
      @Nullable WaiterLease separateLease,
      boolean guardWithLease,
      Json response) {}

  final GrantId id;
  final AtomicBoolean closed = new AtomicBoolean();
  final Cleanups cleanups;
  final LeaseClient leases;
  private final Acquired acquired;
  private volatile @Nullable WorkResult result;

  HeldGrant(LeaseClient leases, Acquired acquired) {
    super(acquired.timer);
    this.id = acquired.id;
    this.cleanups = leases.api.cleanups;
    this.leases = leases;
    this.acquired = acquired;
  }

  @Override
  public Kind kind() {
    return id.kind();
  }

  @Override
  public String name() {
    return id.names().get(0);
  }

  @Override
  public List<String> names() {
    return id.names();
  }

  @Override
  public long token() {
    return id.token();
  }

  @Override
  public Optional<OffsetDateTime> due() {
    return dueOf(acquired.response);
  }

  static Optional<OffsetDateTime> dueOf(Json response) {
    return response.has("due")
        ? Optional.of(OffsetDateTime.parse(response.text("due")))
        : Optional.empty();
  }

  @Override
  public String leaseId() {
    if (acquired.separateLease != null) {
      // The program may put keys on the lease, which must end with this grant.
      acquired.separateLease.preventReuse();
    }
    return id.lease();
  }

  /** Returns the id of the lease for a report. Unlike {@link #leaseId}, it allows its reuse. */
  public String observedLease() {
    return id.lease();
  }

  /** Returns the lease that a guarded write must name, or null if the token is enough. */
  public @Nullable String guardLease() {
    return acquired.guardWithLease ? id.lease() : null;
  }

  @Override
  public void setResult(WorkResult stated) {
    result = Objects.requireNonNull(stated, "result");
  }

  /** Records the result of work that the client has called, unless the work has set its own. */
  void workEnded(boolean interrupted, @Nullable Throwable failure) {
    if (result != null && !result.equals(WorkResult.SUCCESS)) {
      return;
    }
    timer.state(); // The process may have been paused.
    if (timer.wasDoubted() || interrupted) {
      result = WorkResult.stopped(timer.wasDoubted() ? timer.stopReason() : "cancelled");
    } else if (failure != null) {
      result = WorkResult.failure(failure.getClass().getSimpleName());
    } else {
      result = WorkResult.SUCCESS;
      succeeded();
    }
  }

  /** Runs after successful work, before the release. */
  void succeeded() {}

  @Override
  public void close() {
    if (closed.getAndSet(true)) {
      return;
    }
    WaiterLease lease = acquired.separateLease;
    if (timer.release() == State.LOST) {
      // The cluster may count the grant as held for a little longer than the client does.
      cleanups.releaseOrLog(id.subject(), lease != null ? leaseDeletion() : releaseRequest());
      throw timer.lostError();
    }
    cleanups.beginCall();
    try {
      boolean reusable = release(lease != null && lease.isReusable() && !timer.wasDoubted());
      if (lease != null && reusable) {
        leases.idle.add(lease, timer.expiry());
      } else if (lease != null) {
        cleanups.releaseOrLog(LeaseClient.subject(id.lease()), leaseDeletion());
      }
    } finally {
      cleanups.endCall();
    }
    if (state() == State.LOST) {
      throw timer.lostError();
    }
  }

  /** Ends a grant that has reached nobody. It does not block. */
  void abandon() {
    if (!closed.getAndSet(true)) {
      timer.lose("each future that waited for it has ended.");
      cleanups.releaseInBackground(
          id.subject(), acquired.separateLease != null ? leaseDeletion() : id.release());
    }
  }

  /** Returns whether the lease can serve another grant. */
  private boolean release(boolean forReuse) {
    Supplier<Request> request = this::releaseRequest;
    boolean maybeApplied = false;
    if (forReuse) {
      Clock clock = leases.api.settings().clock();
      Duration timeout = leases.api.settings().timeout();
      long start = clock.nanos();
      try {
        releaseWithKey(timeout.dividedBy(3));
        return true;
      } catch (LockstepException e) {
        maybeApplied = e.outcome() == Outcome.UNKNOWN;
        if (LeaseClient.hasEnded(e)) {
          noteEnd(e, maybeApplied);
          return false;
        }
      }
      Duration rest = timeout.minusNanos(Math.min(clock.nanos() - start, timeout.toNanos() / 2));
      request = () -> releaseRequest().timeout(rest);
    }
    releaseWithoutKey(request, maybeApplied);
    return false;
  }

  /**
   * Makes one attempt. The key keeps a late copy of the request from ending a later grant on the
   * same lease. The cluster can refuse a request with a key, so the retries have none.
   */
  private void releaseWithKey(Duration limit) {
    Api api = leases.api;
    IdempotencyKeys.Key key = api.keys.take();
    try {
      Request request = releaseRequest().header("Idempotency-Key", key.header());
      api.callUninterruptibly(
          request.retry(ApiRequest.Retry.NEVER).timeout(limit).attemptTimeout(limit).asCleanup());
    } finally {
      api.keys.finish(key);
    }
  }

  private void releaseWithoutKey(Supplier<Request> request, boolean maybeApplied) {
    try {
      cleanups.release(id.subject(), request);
    } catch (LockstepException e) {
      if (!LeaseClient.hasEnded(e)) {
        if (acquired.separateLease != null) {
          cleanups.releaseInBackground(
              LeaseClient.subject(id.lease()),
              Cleanups.sending(this::leaseDeletion),
              "A release has failed.");
        }
        throw maybeApplied ? Failures.withOutcome(e, Outcome.UNKNOWN) : e;
      }
      noteEnd(e, maybeApplied || e.outcome() == Outcome.UNKNOWN);
    }
  }

  /** After an attempt without a response, that attempt may have ended the grant. */
  private void noteEnd(LockstepException refusal, boolean maybeReleased) {
    if (!maybeReleased || refusal.code().equals("grant-lost")) {
      timer.lostBeforeRelease(refusal.getMessage());
    }
  }

  private Request leaseDeletion() {
    return withResult(LeaseClient.deletion(id.lease()), result);
  }

  private Request releaseRequest() {
    return withResult(id.release(), result);
  }

  static Request withResult(Request request, @Nullable WorkResult known) {
    return known == null ? request : request.header("Lockstep-Result", known.toString());
  }

  @Override
  public String toString() {
    return "Grant[" + kind() + " " + names() + ", token " + token() + ", " + state() + "]";
  }
}

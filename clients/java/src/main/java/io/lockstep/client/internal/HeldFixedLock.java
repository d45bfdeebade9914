package io.lockstep.client.internal;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.FixedLock;
import io.lockstep.client.GrantLostException;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import io.lockstep.client.WorkResult;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** A lock that the client does not renew. */
final class HeldFixedLock implements FixedLock {
  /** No lease lasts longer, so a longer delay has the same effect. */
  private static final Duration DELAY_MAX = Duration.ofHours(24);

  private final GrantClient grants;
  private final GrantId id;
  private final Json granted;

  /** Orders the extensions, so that the last response describes the last change. */
  private final ReentrantLock extending = new ReentrantLock();

  private volatile long deadline;
  private volatile boolean ended;
  private volatile @Nullable WorkResult result;

  private HeldFixedLock(GrantClient grants, GrantId id, Json granted, long deadline) {
    this.grants = grants;
    this.id = id;
    this.granted = granted;
    this.deadline = deadline;
  }

  static FixedLock acquire(GrantClient grants, GrantRequest request, Duration time) {
    Response response = grants.send(request.withTtl(wholeMillis(time)), Duration.ZERO);
    Json granted = response.json();
    GrantId id = request.granted(granted);
    HeldFixedLock lock = new HeldFixedLock(grants, id, granted, Expiry.of(response).deadline());
    if (lock.remaining().isZero()) {
      grants.api.cleanups.releaseOrLog(id.subject(), id.release());
      String message = " ended before the response arrived. Acquire it for a longer time.";
      throw new GrantLostException("grant-lost", Outcome.APPLIED, 0, id.subject() + message, null);
    }
    return lock;
  }

  @Override
  public String name() {
    return id.names().get(0);
  }

  @Override
  public long token() {
    return id.token();
  }

  @Override
  public Optional<OffsetDateTime> due() {
    return HeldGrant.dueOf(granted);
  }

  @Override
  public Duration remaining() {
    return Duration.ofNanos(ended ? 0 : Math.max(0, deadline - now()));
  }

  @Override
  public boolean extend(Duration time) {
    Duration ttl = wholeMillis(time);
    extending.lock();
    try {
      return !ended && renew(ttl);
    } finally {
      extending.unlock();
    }
  }

  /** Uses an idempotency key, so that a late copy of the request cannot undo a later extension. */
  private boolean renew(Duration ttl) {
    long before = deadline;
    long now = now();
    // Until the response arrives, the lock can have either end.
    deadline = now + Math.min(before - now, ttl.toNanos());
    try {
      Json body = Json.object().put("lease", id.lease()).put("ttl", ttl);
      deadline = Expiry.of(grants.api.call(id.post("renew", body).asRenewal(false))).deadline();
      return true;
    } catch (LockstepException e) {
      if (LeaseClient.hasEnded(e)) {
        ended = true;
        return false;
      }
      if (e.outcome() == Outcome.NOT_APPLIED) {
        deadline = before;
      }
      throw e;
    }
  }

  @Override
  public boolean trySetResult(WorkResult stated) {
    result = stated;
    return true;
  }

  @Override
  public boolean releaseAfter(Duration delay) {
    ended = true;
    Duration positive = delay.isNegative() ? Duration.ZERO : delay;
    Duration limited = positive.compareTo(DELAY_MAX) > 0 ? DELAY_MAX : positive;
    long start = now();
    try {
      grants.api.cleanups.release(id.subject(), () -> release(limited.minusNanos(now() - start)));
      return true;
    } catch (LockstepException e) {
      if (!LeaseClient.hasEnded(e)) {
        throw e;
      }
      // After an attempt without a response, that attempt may have released the lock.
      return e.outcome() == Outcome.UNKNOWN && !e.code().equals("grant-lost");
    }
  }

  private Request release(Duration delay) {
    Json body = Json.object().put("lease", id.lease());
    if (delay.compareTo(Duration.ZERO) > 0) {
      body.put("after", wholeMillis(delay));
    }
    return HeldGrant.withResult(
        id.post("release", body).retry(ApiRequest.Retry.REPEATABLE), result);
  }

  private long now() {
    return grants.api.settings().clock().nanos();
  }

  /** Rounds up, so that the lock never ends earlier than the caller asked. */
  private static Duration wholeMillis(Duration time) {
    if (time.isNegative() || time.compareTo(GrantClient.FOREVER) > 0) {
      throw new IllegalArgumentException(
          "The time " + time + " is out of range. Give 1 s to 24 h.");
    }
    return time.plusNanos(999_999).truncatedTo(ChronoUnit.MILLIS);
  }

  @Override
  public String toString() {
    return "FixedLock[" + id.names() + ", token " + token() + "]";
  }
}

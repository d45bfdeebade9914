package io.lockstep.client.internal;

import io.lockstep.client.Grant.Kind;
import io.lockstep.client.Grant.State;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import io.lockstep.client.internal.HeldGrant.Acquired;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Waits in a queue with a lease and a durable ticket. The position then survives failed nodes and
 * any length of wait. Deleting the lease cancels the wait, also for a request that arrives late.
 */
final class Waiter {
  /** A poll is short, so that the client soon leaves a node that has become silent. */
  private static final long POLL_MAX = Duration.ofSeconds(5).toNanos();

  private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

  private record Position(String lease, LeaseTimer timer) {}

  private final GrantClient grants;
  private final Api api;
  private final GrantRequest request;
  private final long end;
  private @Nullable Position position;
  private @Nullable String ticket;
  private boolean announced;

  Waiter(GrantClient grants, GrantRequest request, long end) {
    this.grants = grants;
    this.api = grants.api;
    this.request = request;
    this.end = end;
  }

  /** Returns whether waiting in the queue can help after the first request has failed. */
  boolean continuesAfter(LockstepException failure) {
    if (failure.code().equals("lock-held")) {
      announce();
      return true;
    }
    // With the outcome APPLIED, the outage began before the client could renew the grant.
    return LeaseClient.hasEnded(failure)
        || (Failures.isTemporary(failure) && failure.outcome() == Outcome.APPLIED && left() > 0);
  }

  Acquired await() throws InterruptedException {
    api.cleanups.beginCall();
    try {
      do {
        try {
          Acquired acquired = step();
          if (acquired != null) {
            return acquired;
          }
        } catch (LockstepException e) {
          if (LeaseClient.hasEnded(e)) {
            leave();
          } else if (!Failures.isTemporary(e) || left() <= 0) {
            throw e;
          }
          api.pause(RETRY_PAUSE);
        }
      } while (left() > 0);
    } finally {
      leave();
      api.cleanups.endCall();
    }
    String message =
        request.subject() + " did not become free in time. Wait longer, or try again later.";
    throw new LockstepException("lock-held", Outcome.NOT_APPLIED, 423, message, null);
  }

  /** Enters the queue or polls the ticket. Returns null while the grant is not there. */
  private @Nullable Acquired step() throws InterruptedException {
    if (api.isClosed()) {
      throw Api.closedError(Outcome.NOT_APPLIED);
    }
    if (position != null && position.timer.state() == State.LOST) {
      leave();
    }
    Position present = position == null ? grantLease() : position;
    Duration wait = Duration.ofMillis(Math.max(0, Math.min(left(), POLL_MAX)) / 1_000_000 + 1);
    Request next = ticket == null ? request.queued(present.lease, wait) : poll(ticket, wait);
    Response response = api.callInterruptibly(next);
    if (response.status() == 202) {
      ticket = response.json().text("ticket");
      announce();
      return null;
    }
    return accept(request.granted(response.json()), present);
  }

  private Request poll(String ticket, Duration wait) {
    return Request.waiting(
        wait, rest -> Request.get(request.path()).query("ticket", ticket).query("wait", rest));
  }

  private Acquired accept(GrantId id, Position present) throws InterruptedException {
    boolean guardWithLease =
        id.kind() == Kind.SEMAPHORE || (request.isShared() && guardsAcceptLease(id.lease()));
    try {
      LeaseTimer timer = grants.leases.startRenewing(id.lease(), id, present.timer.expiry());
      forget(present);
      return new Acquired(id, timer, true, guardWithLease);
    } finally {
      // After a failure a release may be on its way, which would end a second grant on this lease.
      leave();
    }
  }

  private Position grantLease() throws InterruptedException {
    Request creation = LeaseClient.creation(Json.object().put("ttl", request.ttl()));
    Response response = api.callInterruptibly(creation.outlastsOutage(Duration.ofNanos(left())));
    String lease = response.json().text("id");
    position = new Position(lease, grants.leases.startRenewingPosition(lease, Expiry.of(response)));
    return position;
  }

  private void announce() {
    if (!announced) {
      announced = true;
      grants.api.settings().onQueued().run();
    }
  }

  /** Guards accept a lease from level 3 on, which is also when renewals begin to have "lost". */
  private boolean guardsAcceptLease(String lease) throws InterruptedException {
    return api.callInterruptibly(LeaseClient.renewal(lease)).json().has("lost");
  }

  private void leave() {
    Position present = position;
    if (present != null) {
      forget(present);
      api.cleanups.run(request.subject(), LeaseClient.deletion(present.lease));
    }
  }

  private void forget(Position present) {
    present.timer.release();
    position = null;
    ticket = null;
  }

  private long left() {
    return end - api.settings().clock().nanos();
  }
}

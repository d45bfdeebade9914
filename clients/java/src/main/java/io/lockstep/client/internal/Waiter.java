package io.lockstep.client.internal;

import io.lockstep.client.BusyException;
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

  private record Position(WaiterLease lease, LeaseTimer timer) {}

  private final GrantClient grants;
  private final Api api;
  private final GrantRequest request;
  private final LocalQueues.Turn turn;
  private final long end;
  private final long start;
  private @Nullable Position position;
  private @Nullable String ticket;

  /** The lease of an earlier grant, until the first request with it has a response. */
  private IdleLeases.@Nullable Idle idle;

  private boolean announced;

  Waiter(GrantClient grants, GrantRequest request, LocalQueues.Turn turn, long end) {
    this.grants = grants;
    this.api = grants.api;
    this.request = request.withIntent(intent -> intent.whileHolding(EnclosingGrants.names()));
    this.turn = turn;
    this.end = end;
    this.start = api.settings().clock().nanos();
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

  /**
   * Waits with the lease of an earlier grant. Returns null if the client has none, or if the
   * cluster refuses it. The caller then starts again without it.
   */
  @Nullable Acquired awaitWithIdleLease() throws InterruptedException {
    idle = grants.leases.idle.take(request.ttl());
    if (idle == null) {
      return null;
    }
    try {
      return await();
    } catch (LockstepException e) {
      if (isRefusalOfIdleLease(e)) {
        idle = null;
        return null;
      }
      throw e;
    }
  }

  Acquired await() throws InterruptedException {
    LockstepException failure = null;
    api.cleanups.beginCall();
    try {
      do {
        try {
          Acquired acquired = step();
          if (acquired != null) {
            return acquired;
          }
        } catch (LockstepException e) {
          recover(e);
          failure = e;
        }
      } while (left() > 0);
    } finally {
      leave();
      api.cleanups.endCall();
    }
    if (failure != null && Failures.isTemporary(failure) && !announced) {
      throw failure; // No node has said that the lock is busy.
    }
    throw stayedBusy(request);
  }

  static BusyException stayedBusy(GrantRequest request) {
    String message =
        request.subject() + " did not become free in time. Wait longer, or try again later.";
    return new BusyException("lock-held", Outcome.NOT_APPLIED, 423, message, null);
  }

  /** Prepares another step after a failed one, or throws the failure. */
  private void recover(LockstepException failure) throws InterruptedException {
    if (isRefusalOfIdleLease(failure)) {
      throw failure;
    }
    idle = null;
    if (position != null) {
      // The failed request may still arrive, and would then take a lock that nobody expects.
      position.lease.preventReuse();
    }
    if (LeaseClient.hasEnded(failure)) {
      leave();
    } else if (!Failures.isTemporary(failure) || left() <= 0) {
      throw failure;
    }
    long ofOutage = Math.min(api.outage.nextPause(), left() / 2);
    api.pause(Duration.ofNanos(Math.max(RETRY_PAUSE.toNanos(), ofOutage)));
  }

  /** The lease may have been revoked, or the client's user may have changed. */
  private boolean isRefusalOfIdleLease(LockstepException failure) {
    return idle != null
        && (LeaseClient.hasEnded(failure)
            || (failure.status() == 403 && !Failures.isTemporary(failure)));
  }

  /** Enters the queue or polls the ticket. Returns null while the grant is not there. */
  private @Nullable Acquired step() throws InterruptedException {
    if (idle != null) {
      enter(idle.lease(), idle.expiry());
    }
    api.requireOpen();
    if (position != null && position.timer.state() == State.LOST) {
      leave();
    }
    Position present = position == null ? grantLease() : position;
    Duration wait = Duration.ofMillis(Math.max(0, Math.min(left(), POLL_MAX)) / 1_000_000 + 1);
    String known = ticket;
    Response response =
        api.grantPolls.send(
            wait,
            known == null,
            api.settings().clock().nanos() - start < POLL_MAX,
            time -> known == null ? request.queued(present.lease.id, time) : poll(known, time));
    idle = null;
    if (response.status() == 202) {
      ticket = response.json().text("ticket");
      announce();
      return null;
    }
    Json granted = response.json();
    if (known != null && request.hasSchedule() && !granted.has("due")) {
      // A ticket has no due time. A repeated acquire returns the same grant with it.
      ticket = null;
      return step();
    }
    return accept(granted, present);
  }

  private Request poll(String ticket, Duration wait) {
    return Request.waiting(
            wait, rest -> Request.get(request.path()).query("ticket", ticket).query("wait", rest))
        .throughLog();
  }

  private Acquired accept(Json response, Position present) throws InterruptedException {
    GrantId id = request.granted(response);
    boolean guardWithLease = id.kind() == Kind.SEMAPHORE || request.isShared();
    try {
      LeaseTimer timer = grants.leases.startRenewing(id.lease(), id, present.timer.expiry());
      forget(present);
      timer.limitHold(request.intent().maxHold());
      return new Acquired(id, timer, present.lease, guardWithLease, response);
    } finally {
      // After a failure a release may be on its way, which would end a second grant on this lease.
      leave();
    }
  }

  private Position grantLease() throws InterruptedException {
    grants.leases.reserve();
    Request creation = LeaseClient.creation(Json.object().put("ttl", request.ttl()));
    Response response = api.callInterruptibly(creation.outlastsOutage(Duration.ofNanos(left())));
    WaiterLease lease = new WaiterLease(response.json().text("id"), request.ttl());
    if (api.settings().onQueued() != null) {
      // With an idle lease, the client would not learn at once that the lock is busy.
      lease.preventReuse();
    }
    return enter(lease, Expiry.of(response));
  }

  private Position enter(WaiterLease lease, Expiry expiry) {
    position = new Position(lease, grants.leases.startRenewingPosition(lease.id, expiry));
    return position;
  }

  private void announce() {
    Runnable listener = api.settings().onQueued();
    boolean first = !announced;
    announced = true;
    turn.markBusy();
    if (first && listener != null) {
      listener.run();
    }
  }

  private void leave() {
    Position present = position;
    if (present != null) {
      forget(present);
      api.cleanups.releaseOrLog(request.subject(), LeaseClient.deletion(present.lease.id));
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

package io.lockstep.client.internal;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.GrantLostException;
import io.lockstep.client.Json;
import io.lockstep.client.Lease;
import io.lockstep.client.Leases;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Grants leases, and starts and ends their renewal. */
public final class LeaseClient implements Leases {
  private static final int RENEWALS_BEFORE_USE_MAX = 3;

  final Api api;
  final IdleLeases idle;
  final RunningWork work = new RunningWork();
  final Set<RegisteredKey> registrations = ConcurrentHashMap.newKeySet();
  private final Renewer renewer;

  LeaseClient(Api api) {
    this.api = api;
    this.idle = new IdleLeases(api);
    this.renewer = new Renewer(api, idle, work);
  }

  @Override
  public Lease grant(Duration ttl, Map<String, String> labels) {
    return create(ttl, labels);
  }

  HeldLease create(Duration ttl, Map<String, String> labels) {
    reserve();
    Json body = Json.object().put("ttl", ttl).put("labels", labels.isEmpty() ? null : labels);
    Response response = api.call(creation(body));
    return hold(response.json().text("id"), Expiry.of(response));
  }

  /** Gets the threads and sockets that a lease needs, or throws. Call it before the request. */
  void reserve() {
    renewer.reserve();
  }

  private HeldLease hold(String id, Expiry expiry) {
    return new HeldLease(this, id, startRenewing(id, null, expiry));
  }

  /** Returns a timer in the state HELD. After a slow response, that needs a renewal first. */
  LeaseTimer startRenewing(String lease, @Nullable GrantId grant, Expiry granted) {
    return startRenewing(lease, grant, granted, api.log);
  }

  /** Renews the lease of a waiter. The program does not rely on it, so its doubt is not logged. */
  LeaseTimer startRenewingPosition(String lease, Expiry granted) {
    return startRenewing(lease, null, granted, Log.NONE);
  }

  private LeaseTimer startRenewing(String lease, @Nullable GrantId grant, Expiry granted, Log log) {
    String subject = grant == null ? subject(lease) : grant.subject();
    Clock clock = api.settings().clock();
    Expiry expiry = granted;
    try {
      for (int renewals = 0; expiry.isInDoubt(clock.nanos()); renewals++) {
        if (renewals == RENEWALS_BEFORE_USE_MAX) {
          String message = subject + " expires before the responses arrive. Use a longer ttl.";
          throw new GrantLostException("grant-lost", Outcome.APPLIED, 0, message, null);
        }
        Request request = grant == null ? renewal(lease) : grant.renewal();
        expiry = Expiry.of(api.callUninterruptibly(request.asRenewal(false)));
      }
      if (api.isClosed()) {
        throw Api.closedError(Outcome.APPLIED);
      }
    } catch (LockstepException e) {
      api.cleanups.releaseOrLog(subject, grant == null ? deletion(lease) : grant.release());
      throw LockstepException.of(e.code(), Outcome.APPLIED, e.status(), e.getMessage(), e);
    }
    LeaseTimer timer = new LeaseTimer(subject, clock, expiry, log, api.threads);
    renewer.add(timer, lease, grant);
    return timer;
  }

  /**
   * Returns the condition under which the closing of the client must wait no longer. A grant that
   * is lost already does not count, because haste cannot save it.
   */
  BooleanSupplier urgency() {
    List<LeaseTimer> timers = renewer.timersAtRisk();
    Set<LeaseTimer> lost = work.lost();
    return () -> work.isEndangered(lost) || timers.stream().anyMatch(LeaseTimer::isNearDeadline);
  }

  long heldGrants() {
    return renewer.heldGrants();
  }

  /**
   * Ends the registrations, and marks the other leases and the grants as lost. Only those of
   * workers and of running work are renewed from now on.
   */
  void close() {
    registrations.forEach(RegisteredKey::closeInBackground);
    renewer.close();
    idle.deleteAll();
  }

  /** Returns the beginning of a sentence about a lease. */
  static String subject(String lease) {
    return "The lease " + lease;
  }

  static Request creation(Json body) {
    return Request.post("/v1/leases")
        .body(body)
        .batchable()
        .undoIfUnknown("A new lease", late -> deletion(late.json().text("id")));
  }

  static Request renewal(String lease) {
    return Request.post("/v1/leases/" + Request.escape(lease) + ":renew")
        .retry(ApiRequest.Retry.REPEATABLE);
  }

  static Request deletion(String lease) {
    return Request.delete("/v1/leases/" + Request.escape(lease))
        .retry(ApiRequest.Retry.REPEATABLE)
        .batchable();
  }

  /** Returns whether the error says that a lease, grant or position in a queue has ended. */
  static boolean hasEnded(LockstepException error) {
    return switch (error.code()) {
      case "lease-expired", "lease-not-found", "ticket-ended", "ticket-not-found" -> true;
      case "grant-lost", "grant-forgotten", "not-holder" -> true;
      default -> false;
    };
  }
}

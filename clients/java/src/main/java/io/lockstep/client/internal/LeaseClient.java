package io.lockstep.client.internal;

import io.lockstep.client.Lease;
import io.lockstep.client.Leases;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Grants leases, and starts and ends their renewal. */
public final class LeaseClient implements Leases {
  static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(2);
  private static final int RENEWALS_BEFORE_USE_MAX = 3;

  private final Api api;
  private final Renewer renewer;

  LeaseClient(Api api) {
    this.api = api;
    this.renewer = new Renewer(api);
  }

  @Override
  public Lease grant(Duration ttl, Map<String, String> labels) {
    Json body = Json.object().put("ttl", ttl).put("labels", labels.isEmpty() ? null : labels);
    Response response = api.call(Request.post("/v1/leases").body(body));
    return hold(response.json().text("id"), Expiry.of(response));
  }

  /** Starts to renew the lease in the field {@code lease} of a response. */
  public Lease adopt(Response response) {
    return hold(response.json().text("lease"), Expiry.of(response));
  }

  private Lease hold(String id, Expiry expiry) {
    return new HeldLease(this, id, startRenewing(id, null, expiry));
  }

  /** Returns a timer in the state HELD. After a slow response, that needs a renewal first. */
  LeaseTimer startRenewing(String lease, @Nullable GrantId grant, Expiry granted) {
    String subject =
        grant == null ? "The lease " + lease : GrantId.subject(grant.kind(), grant.names());
    Clock clock = api.settings().clock();
    Expiry expiry = granted;
    try {
      for (int renewals = 0; expiry.isInDoubt(clock.nanos()); renewals++) {
        if (renewals == RENEWALS_BEFORE_USE_MAX) {
          String message = subject + " expires before the responses arrive. Use a longer ttl.";
          throw new LockstepException("grant-lost", Outcome.APPLIED, message);
        }
        expiry = Expiry.of(api.call(grant == null ? renewal(lease) : grant.renewal()));
      }
    } catch (LockstepException e) {
      cleanUp(grant == null ? deletion(lease) : grant.release());
      throw new LockstepException(e.code(), Outcome.APPLIED, e.status(), e.getMessage(), e);
    }
    LeaseTimer timer = new LeaseTimer(subject, clock, expiry);
    renewer.add(timer, lease, grant);
    return timer;
  }

  /** Sends a release, also on an interrupted thread. */
  void release(Request request) {
    boolean interrupted = Thread.interrupted();
    try {
      api.call(request);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Ends something that nobody uses or renews. The caller waits only briefly for that. */
  @SuppressWarnings("FutureReturnValueIgnored") // If that fails too, the lease expires.
  void cleanUp(Request request) {
    try {
      release(request.timeout(CLEANUP_TIMEOUT));
    } catch (LockstepException e) {
      if (Call.isTemporary(e)) {
        // An abandoned position in a queue could get the grant, and block others for its ttl.
        api.callAsync(request.timeout(api.settings().timeout()));
      }
    }
  }

  long heldGrants() {
    return renewer.heldGrants();
  }

  /** Marks all leases and grants as lost, because nothing renews them any more. */
  void close() {
    renewer.loseAll();
  }

  static Request renewal(String lease) {
    return Request.post("/v1/leases/" + Request.escape(lease) + ":renew")
        .retry(Request.Retry.REPEATABLE);
  }

  static Request deletion(String lease) {
    return Request.delete("/v1/leases/" + Request.escape(lease)).retry(Request.Retry.REPEATABLE);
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

package io.lockstep.client.internal;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.Claim;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;

/** The grant for the work of one period. */
final class HeldClaim extends HeldGrant implements Claim {
  private final String period;

  HeldClaim(LeaseClient leases, Acquired acquired, String period) {
    super(leases, acquired);
    this.period = period;
  }

  @Override
  public String period() {
    return period;
  }

  @Override
  public void complete() {
    // The request ends the lease, so a concurrent renewal would report a loss.
    if (timer.release() == State.LOST) {
      throw timer.lostError();
    }
    closed.set(true);
    Request done = id.post("done", Json.object().put("token", token()));
    try {
      cleanups.release(id.subject(), () -> done.retry(ApiRequest.Retry.REPEATABLE));
    } catch (LockstepException e) {
      if (LeaseClient.hasEnded(e)) {
        timer.lostBeforeRelease(e.getMessage());
      }
      throw e;
    }
  }

  @Override
  void succeeded() {
    if (!closed.get()) {
      complete();
    }
  }
}

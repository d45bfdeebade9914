package io.lockstep.client.internal;

import io.lockstep.client.Json;
import io.lockstep.client.Leadership;
import io.lockstep.client.LockstepException;

/** The grant of an election. */
final class HeldLeadership extends HeldGrant implements Leadership {
  private final Api api;

  HeldLeadership(GrantClient grants, Acquired acquired) {
    super(grants.leases, acquired);
    this.api = grants.api;
  }

  @Override
  public void proclaim(String value) {
    if (state() == State.LOST) {
      throw timer.lostError();
    }
    try {
      // The lease may serve a later leadership, whose value this request must not change.
      api.call(id.post("proclaim", Json.object().put("token", token()).put("value", value)));
    } catch (LockstepException e) {
      if (LeaseClient.hasEnded(e)) {
        timer.lose(e.getMessage());
      }
      throw e;
    }
  }
}

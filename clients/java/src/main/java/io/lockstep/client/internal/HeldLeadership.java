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
      api.call(id.post("proclaim", Json.object().put("lease", id.lease()).put("value", value)));
    } catch (LockstepException e) {
      if (LeaseClient.hasEnded(e)) {
        timer.lose(e.getMessage());
      }
      throw e;
    }
  }
}

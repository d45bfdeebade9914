package io.lockstep.client.internal;

import io.lockstep.client.Grant.State;
import io.lockstep.client.Lease;
import io.lockstep.client.LockstepException;

/** A lease that the client renews. */
class HeldLease extends Held implements Lease {
  private final LeaseClient leases;
  private final String id;

  HeldLease(LeaseClient leases, String id, LeaseTimer timer) {
    super(timer);
    this.leases = leases;
    this.id = id;
  }

  @Override
  public String id() {
    return id;
  }

  @Override
  public void close() {
    State before = timer.release();
    if (before == State.LOST) {
      leases.api.cleanups.releaseOrLog(LeaseClient.subject(id), LeaseClient.deletion(id));
    } else if (before != State.RELEASED) {
      try {
        leases.api.cleanups.release(LeaseClient.subject(id), () -> LeaseClient.deletion(id));
      } catch (LockstepException e) {
        if (!LeaseClient.hasEnded(e)) {
          throw e;
        }
      }
    }
  }

  /** Returns at once. The closing of the client waits briefly for the deletion. */
  void closeInBackground() {
    if (timer.release() != State.RELEASED) {
      leases.api.cleanups.releaseInBackground(LeaseClient.subject(id), LeaseClient.deletion(id));
    }
  }

  @Override
  public String toString() {
    return "Lease[" + id + ", " + state() + "]";
  }
}

package io.lockstep.client.internal;

import io.lockstep.client.Grant;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** A grant that the client renews. */
public class HeldGrant extends Held implements Grant {
  /**
   * The result of an acquire.
   *
   * @param separateLease the client granted the lease itself, so a release does not end it
   * @param guardWithLease other holders can have the same token
   */
  record Acquired(GrantId id, LeaseTimer timer, boolean separateLease, boolean guardWithLease) {}

  final GrantId id;
  final AtomicBoolean closed = new AtomicBoolean();
  final Cleanups cleanups;
  private final Acquired acquired;

  HeldGrant(LeaseClient leases, Acquired acquired) {
    super(acquired.timer);
    this.id = acquired.id;
    this.cleanups = leases.api.cleanups;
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
  public String leaseId() {
    return id.lease();
  }

  /** Returns the lease that a guarded write must name, or null if the token is enough. */
  public @Nullable String guardLease() {
    return acquired.guardWithLease ? id.lease() : null;
  }

  @Override
  public void close() {
    if (closed.getAndSet(true)) {
      return;
    }
    if (timer.release() == State.LOST) {
      // The cluster may count the grant as held for a little longer than the client does.
      cleanups.run(id.subject(), acquired.separateLease ? leaseDeletion() : id.release());
      throw timer.lostError();
    }
    cleanups.beginCall();
    try {
      release();
      if (acquired.separateLease) {
        cleanups.run(LeaseClient.subject(id.lease()), leaseDeletion());
      }
    } finally {
      cleanups.endCall();
    }
    if (state() == State.LOST) {
      throw timer.lostError();
    }
  }

  private void release() {
    try {
      cleanups.release(id.subject(), id::release);
    } catch (LockstepException e) {
      if (!LeaseClient.hasEnded(e)) {
        if (acquired.separateLease) {
          cleanups.runLater(LeaseClient.subject(id.lease()), leaseDeletion());
        }
        throw e;
      }
      // After an attempt without a response, that attempt may have ended the grant.
      if (e.outcome() != Outcome.UNKNOWN || e.code().equals("grant-lost")) {
        timer.lostBeforeRelease(e.getMessage());
      }
    }
  }

  private Request leaseDeletion() {
    return LeaseClient.deletion(id.lease());
  }

  @Override
  public String toString() {
    return "Grant[" + kind() + " " + names() + ", token " + token() + ", " + state() + "]";
  }
}

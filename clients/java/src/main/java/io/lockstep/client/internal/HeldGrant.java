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
  private final LeaseClient leases;
  private final Acquired acquired;

  HeldGrant(LeaseClient leases, Acquired acquired) {
    super(acquired.timer);
    this.id = acquired.id;
    this.leases = leases;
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
      leases.cleanUp(acquired.separateLease ? LeaseClient.deletion(id.lease()) : id.release());
      throw timer.lostError();
    }
    try {
      leases.release(id.release());
    } catch (LockstepException e) {
      if (!LeaseClient.hasEnded(e)) {
        throw e;
      }
      // After an attempt without a response, that attempt may have ended the grant.
      boolean certain = e.outcome() != Outcome.UNKNOWN || e.code().equals("grant-lost");
      if (certain) {
        timer.lostBeforeRelease(e.getMessage());
      }
    }
    if (acquired.separateLease) {
      leases.cleanUp(LeaseClient.deletion(id.lease()));
    }
    if (state() == State.LOST) {
      throw timer.lostError();
    }
  }

  @Override
  public String toString() {
    return "Grant[" + kind() + " " + names() + ", token " + token() + ", " + state() + "]";
  }
}

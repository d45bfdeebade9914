package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.SERVER;
import static io.lockstep.kv.TestMachine.acquire;
import static io.lockstep.kv.TestMachine.acquireKept;
import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestMachine.release;
import static io.lockstep.kv.TestMachine.renew;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.AcquireRequests;
import io.lockstep.kv.command.Command.LeaseRevoke;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Command.LockForce;
import io.lockstep.kv.command.Failure.LastBusyLock;
import io.lockstep.kv.command.Failure.LockHeld;
import io.lockstep.kv.command.Failure.NotHolder;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource.ExistingLease;
import io.lockstep.kv.command.LockBusyReason;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.Result.LockForced;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.command.Result.LockQueued;
import io.lockstep.kv.command.Result.LockReleased;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * After the lease of a holder has expired, its lock stays closed for the delay that the holder
 * requested. So the holder's work can end before the next holder starts.
 */
class ContractLockDelayTest {
  private static final LockName LOCK = LockName.lock(b("l"));

  private final TestMachine cluster = new TestMachine();
  private final LeaseId expiring = cluster.lease(5_000);
  private final LeaseId leaseA = cluster.lease(600_000);
  private final LeaseId leaseB = cluster.lease(600_000);

  private static LockAcquire request(
      LockName name, LockMode mode, LeaseId lease, LockName... also) {
    return new LockAcquire(
        AcquireRequests.names(name, List.of(also)),
        new ExistingLease(lease),
        LockRequest.of(mode, "owner"),
        0,
        SERVER,
        false,
        7,
        false);
  }

  private LockGranted hold(LeaseId lease, long delayMillis) {
    return cluster.apply(
        LockGranted.class,
        AcquireRequests.delayed(request(LOCK, LockMode.EXCLUSIVE, lease), delayMillis));
  }

  private LockHeld refusal() {
    return refusal(leaseA);
  }

  private LockHeld refusal(LeaseId lease) {
    return cluster.apply(LockHeld.class, acquire("l", lease, 0));
  }

  /** Lets the first lease expire. */
  private void expire() {
    cluster.after(5_001).tick();
    assertEquals(0, cluster.holderToken("l"));
  }

  @Test
  void lockStaysClosedForTheDelayAfterItsLeaseExpired() {
    hold(expiring, 3_000);
    expire();
    assertEquals(new LockHeld(LockBusyReason.DELAY, null, 3_001, 0), refusal());
    cluster.after(2_000);
    assertEquals(1_001, refusal().retryAfterMillis());
    cluster.after(1_000);
    assertEquals(1, refusal().retryAfterMillis(), "the delay ends after this millisecond");
    cluster.after(1);
    cluster.apply(LockGranted.class, acquire("l", leaseA, 0));
  }

  @Test
  void lockWithoutADelayIsFreeWhenItsLeaseExpires() {
    hold(expiring, 0);
    expire();
    cluster.apply(LockGranted.class, acquire("l", leaseA, 0));
  }

  @Test
  void lockIsFreeAtOnceAfterAReleaseAForceOrARevocation() {
    long token = hold(expiring, 60_000).token();
    cluster.apply(LockReleased.class, release("l", token));
    cluster.lock("l", leaseA);
    cluster.apply(new LockForce(LOCK, 0, "stuck"));
    hold(expiring, 60_000);
    cluster.apply(new LeaseRevoke(expiring));
    cluster.lock("l", leaseB);
  }

  @Test
  void waiterIsGrantedTheLockWhenTheDelayEnds() {
    hold(expiring, 3_000);
    LockQueued queued = cluster.apply(LockQueued.class, acquireKept("l", leaseA, 60_000));
    LockQueued second = cluster.apply(LockQueued.class, acquireKept("l", leaseB, 60_000));
    expire();
    assertEquals(new LockHeld(LockBusyReason.DELAY, null, 3_001, 2), refusal(cluster.lease(9_000)));
    assertEquals(cluster.now + 3_000, cluster.view().metrics().nextDueMillis());
    long revision = cluster.revision();
    cluster.after(3_000).tick();
    assertEquals(revision, cluster.revision());
    cluster.after(1).tick();
    assertEquals(revision + 1, cluster.holderToken("l"));
    assertEquals(LockGranted.class, cluster.view().ticket(queued.ticket()).getClass());
    assertEquals(LockQueued.class, cluster.view().ticket(second.ticket()).getClass());
  }

  @Test
  void forceEndsTheDelay() {
    long token = hold(expiring, 600_000).token();
    expire();
    assertEquals(new NotHolder(null), cluster.apply(new LockForce(LOCK, token, "gone")));
    LockQueued queued = cluster.apply(LockQueued.class, acquireKept("l", leaseA, 60_000));
    LockForced forced = new LockForced(LOCK, token, 0);
    assertEquals(forced, cluster.apply(new LockForce(LOCK, 0, "gone")));
    assertEquals(LockGranted.class, cluster.view().ticket(queued.ticket()).getClass());
    assertTrue(cluster.holderToken("l") > token);
  }

  @Test
  void longestDelayOfSharedHoldersCounts() {
    LockAcquire share = AcquireRequests.delayed(request(LOCK, LockMode.SHARED, expiring), 3_000);
    cluster.apply(LockGranted.class, share);
    LeaseId other = cluster.lease(6_000);
    cluster.apply(LockGranted.class, request(LOCK, LockMode.SHARED, other));
    cluster.after(5_001).tick();
    LockHeld refused = cluster.apply(LockHeld.class, request(LOCK, LockMode.SHARED, leaseA));
    assertEquals(
        LockBusyReason.HELD, refused.reason(), "no lease joins the shared holders during a delay");
    assertEquals(3_001, refused.retryAfterMillis());
    cluster.after(1_000).tick();
    assertEquals(new LockHeld(LockBusyReason.DELAY, null, 2_001, 0), refusal());
  }

  @Test
  void locksOfOneRequestAreClosedTogether() {
    LockName other = LockName.lock(b("m"));
    cluster.apply(
        LockGranted.class,
        AcquireRequests.delayed(request(LOCK, LockMode.EXCLUSIVE, expiring, other), 3_000));
    expire();
    LastBusyLock refused =
        cluster.apply(
            LastBusyLock.class, request(LOCK, LockMode.EXCLUSIVE, leaseA, LockName.lock(b("n"))));
    assertEquals(new LockHeld(LockBusyReason.DELAY, null, 3_001, 0), refused.held());
    cluster.apply(LockHeld.class, acquire("m", leaseA, 0));
    cluster.after(3_001);
    cluster.apply(
        LockGranted.class, request(LOCK, LockMode.EXCLUSIVE, leaseA, other, LockName.lock(b("n"))));
  }

  @Test
  void electionStaysVacantForTheDelay() {
    LockName election = LockName.election(b("l"));
    cluster.apply(
        LockGranted.class,
        AcquireRequests.delayed(request(election, LockMode.EXCLUSIVE, expiring), 3_000));
    cluster.after(5_001).tick();
    LockHeld refused = cluster.apply(LockHeld.class, request(election, LockMode.EXCLUSIVE, leaseA));
    assertEquals(new LockHeld(LockBusyReason.DELAY, null, 3_001, 0), refused);
    cluster.after(3_001);
    cluster.apply(LockGranted.class, request(election, LockMode.EXCLUSIVE, leaseA));
  }

  @Test
  void closedLockIsNotForgottenAsIdle() {
    hold(expiring, 3_600_000 * 2);
    expire();
    assertEquals(0, cluster.view().metrics().idleLocks());
    cluster.apply(renew(leaseA));
    cluster.after(599_000);
    cluster.apply(renew(leaseA));
    assertNotNull(cluster.view().lock(LockName.lock(b("l")), 0));
    cluster.after(3_600_000 * 2).tick();
    assertEquals(1, cluster.view().metrics().idleLocks());
  }
}

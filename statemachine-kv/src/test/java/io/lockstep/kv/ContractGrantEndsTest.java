package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.acquireOwn;
import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestMachine.release;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Command.ReleaseAfter;
import io.lockstep.kv.command.Command.RenewWithTtl;
import io.lockstep.kv.command.Failure.GrantLost;
import io.lockstep.kv.command.Failure.LevelTooLow;
import io.lockstep.kv.command.Failure.SeparateLease;
import io.lockstep.kv.command.Failure.TtlOutOfRange;
import io.lockstep.kv.command.GrantReference.ByToken;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.RenewalResult.Alive;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.command.Result.LockReleased;
import org.junit.jupiter.api.Test;

/** Contract (Locks): a renewal with a new TTL, and a release after a delay. */
class ContractGrantEndsTest {
  private static final LockName JOB = LockName.lock(b("job"));

  private final TestMachine cluster = TestMachine.newest();
  private final LockGranted grant = cluster.apply(LockGranted.class, acquireOwn("job", 10_000, 0));

  private RenewWithTtl renew(long ttlMillis) {
    return new RenewWithTtl(JOB, new ByToken(grant.token()), ttlMillis);
  }

  private ReleaseAfter releaseAfter(long delayMillis) {
    return new ReleaseAfter(JOB, new ByToken(grant.token()), delayMillis);
  }

  private void assertEndsIn(long millis) {
    cluster.after(millis).tick();
    assertEquals(grant.token(), cluster.holderToken("job"));
    cluster.after(1).tick();
    assertEquals(0, cluster.holderToken("job"));
  }

  @Test
  void newTtlAppliesToLaterRenewals() {
    cluster.apply(renew(30_000));
    Alive alive = (Alive) cluster.after(20_000).renewLease(grant.lease());
    assertEquals(30_000, alive.ttlMillis());
    assertEndsIn(30_000);
    assertEquals(new GrantLost(grant.token()), cluster.apply(releaseAfter(1)));
  }

  @Test
  void shorterTtlEndsTheGrantEarlier() {
    assertInstanceOf(TtlOutOfRange.class, cluster.apply(renew(0)));
    cluster.apply(renew(2_000));
    assertEndsIn(2_000);
  }

  @Test
  void retryOfARenewalDoesNotUndoALaterOne() {
    cluster.submit("first", renew(2_000));
    cluster.apply(renew(30_000));
    assertTrue(cluster.submit("first", renew(2_000)).replayed());
    assertEndsIn(30_000);
  }

  @Test
  void delayedReleaseIgnoresRenewalsAndRetriesAndCountsAsARelease() {
    LockReleased released = new LockReleased(JOB, grant.token());
    assertEquals(released, cluster.apply(releaseAfter(300)));
    assertEquals(released, cluster.after(100).apply(releaseAfter(300)));
    cluster.apply(renew(30_000));
    assertEquals(200, ((Alive) cluster.renewLease(grant.lease())).expiresInMillis());
    assertEndsIn(200);
    assertEquals(released, cluster.apply(release("job", grant.token())));
  }

  @Test
  void delayDoesNotExtendTheGrant() {
    cluster.apply(releaseAfter(60_000));
    assertEndsIn(10_000);
  }

  @Test
  void grantOnASeparateLeaseKeepsItsEnd() {
    LockGranted other = cluster.lock("other", cluster.lease(10_000));
    ByToken token = new ByToken(other.token());
    assertEquals(new SeparateLease(), cluster.apply(new ReleaseAfter(other.name(), token, 1)));
    assertEquals(new SeparateLease(), cluster.apply(new RenewWithTtl(other.name(), token, 2_000)));
  }

  @Test
  void bothCommandsNeedTheThirdLevel() {
    assertEquals(new LevelTooLow(3), new TestMachine().apply(renew(2_000)));
    assertEquals(new LevelTooLow(3), new TestMachine().apply(releaseAfter(1)));
  }
}

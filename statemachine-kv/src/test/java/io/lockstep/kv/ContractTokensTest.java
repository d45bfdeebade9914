package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.acquire;
import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestMachine.put;
import static io.lockstep.kv.TestMachine.release;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.LeaseRevoke;
import io.lockstep.kv.command.Command.LockRelease;
import io.lockstep.kv.command.Command.Renew;
import io.lockstep.kv.command.Failure.GrantLost;
import io.lockstep.kv.command.Failure.NotHolder;
import io.lockstep.kv.command.Failure.StaleToken;
import io.lockstep.kv.command.GrantReference.ByLease;
import io.lockstep.kv.command.HolderInfo;
import io.lockstep.kv.command.KeyCondition;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Renewal.OfGrant;
import io.lockstep.kv.command.RenewalResult.Held;
import io.lockstep.kv.command.RenewalResult.Refused;
import io.lockstep.kv.command.Result.KeyPut;
import io.lockstep.kv.command.Result.KeysDeleted;
import io.lockstep.kv.command.Result.LockQueued;
import io.lockstep.kv.command.Result.LockReleased;
import io.lockstep.kv.command.Result.Renewed;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Contract (Fencing tokens): when the token of a grant is valid. */
class ContractTokensTest {
  private final TestMachine cluster = new TestMachine();
  private final LeaseId leaseA = cluster.lease(60_000);
  private final LeaseId leaseB = cluster.lease(60_000);

  private LockQueued enqueue(String lock, LeaseId lease, long waitMillis) {
    return cluster.apply(LockQueued.class, acquire(lock, lease, waitMillis));
  }

  @Test
  void tokensRiseEvenAfterTheLockWasForgotten() {
    long token = cluster.lock("l", leaseA).token();
    assertEquals(cluster.revision(), token, "the token is the grant's revision");
    cluster.apply(release("l", token));
    cluster.after(3_600_001).tick();
    assertNull(
        cluster.view().lock(LockName.lock(b("l")), 0), "an idle lock is forgotten after an hour");
    LeaseId late = cluster.lease(5_000);
    assertTrue(cluster.lock("l", late).token() > token);
  }

  @Test
  void guardedWriteRequiresThePresentToken() {
    long first = cluster.lock("l", leaseA).token();
    LockGuard old = new LockGuard(b("l"), first);
    assertInstanceOf(KeyPut.class, cluster.apply(TestMachine.guarded("k", "1", old)));
    enqueue("l", leaseB, 60_000);
    cluster.apply(release("l", first));
    long second = cluster.holderToken("l");
    assertEquals(
        new StaleToken(b("l"), first, second), cluster.apply(TestMachine.guarded("k", "2", old)));
    LockGuard present = new LockGuard(b("l"), second);
    assertInstanceOf(KeyPut.class, cluster.apply(TestMachine.guarded("k", "2", present)));
    cluster.apply(release("l", second));
    assertEquals(
        new StaleToken(b("l"), second, 0), cluster.apply(TestMachine.guarded("k", "3", present)));
    assertEquals("2", cluster.value("k"));
  }

  @Test
  void guardedDeleteRequiresThePresentToken() {
    cluster.apply(put("k", "1"));
    LockGuard stale = new LockGuard(b("l"), 5);
    StaleToken refusal = new StaleToken(b("l"), 5, 0);
    assertEquals(
        refusal,
        cluster.apply(
            new Command.Delete(b("k"), new KeyCondition.Always(), List.of(stale), false)));
    assertEquals(refusal, cluster.apply(new Command.DeletePrefix(b("k"), 0, List.of(stale))));
    LockGuard held = new LockGuard(b("l"), cluster.lock("l", leaseA).token());
    assertEquals(
        new KeysDeleted(1, false),
        cluster.apply(new Command.DeletePrefix(b("k"), 0, List.of(held))));
  }

  /** Applying the write's entry ends the expired lease before the guard is checked. */
  @Test
  void guardIsFalseWhenTheLeaseOfItsLockIsDue() {
    LeaseId lease = cluster.lease(5_000);
    long token = cluster.lock("l", lease).token();
    cluster.after(5_001);
    assertEquals(
        new StaleToken(b("l"), token, 0),
        cluster.apply(TestMachine.guarded("k", "1", new LockGuard(b("l"), token))));
  }

  @Test
  void releaseOrRenewalWithAWrongLeaseOrTokenNamesTheHolder() {
    long token = cluster.lock("l", leaseA).token();
    HolderInfo holder = new HolderInfo("owner", token, leaseA, token, 60_000);
    assertEquals(new NotHolder(holder), cluster.apply(release("l", token + 1)));
    assertEquals(
        new NotHolder(holder), cluster.apply(new LockRelease(b("l"), new ByLease(leaseB))));
    assertEquals(new Refused(new NotHolder(holder)), renewGrant(token - 1));
    assertEquals(60_000, ((Held) renewGrant(token)).grant().expiresInMillis());
    assertEquals(new NotHolder(null), cluster.apply(release("free", 9)));
    assertEquals(
        new LockReleased(LockName.lock(b("l")), token),
        cluster.apply(new LockRelease(b("l"), new ByLease(leaseA))));
  }

  private Object renewGrant(long token) {
    return cluster
        .apply(Renewed.class, new Renew(List.of(new OfGrant(b("l"), token))))
        .results()
        .getFirst();
  }

  @Test
  void secondReleaseSucceedsButReleaseOfALostGrantFails() {
    long released = cluster.lock("l", leaseA).token();
    cluster.apply(release("l", released));
    LeaseId shortLease = cluster.lease(1_000);
    long lost = cluster.lock("l", shortLease).token();
    cluster.after(1_001).tick();
    assertEquals(
        new LockReleased(LockName.lock(b("l")), released), cluster.apply(release("l", released)));
    assertEquals(new GrantLost(lost), cluster.apply(release("l", lost)));
    assertEquals(
        new GrantLost(lost), cluster.apply(new LockRelease(b("l"), new ByLease(shortLease))));
    assertEquals(new Refused(new GrantLost(lost)), renewGrant(lost));
    assertEquals(new Refused(new NotHolder(null)), renewGrant(released));
  }

  /** Another client may have revoked the lease, so the holder gets {@code grant-lost}. */
  @Test
  void revokedLeaseFreesItsLocks() {
    long token = cluster.lock("l", leaseA).token();
    cluster.apply(new LeaseRevoke(leaseA));
    assertEquals(0, cluster.holderToken("l"));
    assertEquals(new GrantLost(token), cluster.apply(release("l", token)));
  }

  @Test
  void lockRemembersItsLast16Grants() {
    long oldest = cluster.lock("l", leaseA).token();
    cluster.apply(release("l", oldest));
    long second = 0;
    for (int i = 0; i < 16; i++) {
      long token = cluster.lock("l", leaseB).token();
      cluster.apply(release("l", token));
      second = i == 0 ? token : second;
    }
    assertEquals(new NotHolder(null), cluster.apply(release("l", oldest)));
    assertEquals(
        new LockReleased(LockName.lock(b("l")), second), cluster.apply(release("l", second)));
  }
}

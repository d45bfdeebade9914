package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.SERVER;
import static io.lockstep.kv.TestMachine.acquire;
import static io.lockstep.kv.TestMachine.acquireOwn;
import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestMachine.guarded;
import static io.lockstep.kv.TestMachine.put;
import static io.lockstep.kv.TestMachine.release;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Command.LockForce;
import io.lockstep.kv.command.Command.LockRelease;
import io.lockstep.kv.command.Command.Renew;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.AmbiguousToken;
import io.lockstep.kv.command.Failure.GrantLost;
import io.lockstep.kv.command.Failure.LeaseEnded;
import io.lockstep.kv.command.Failure.NotHolder;
import io.lockstep.kv.command.Failure.StaleToken;
import io.lockstep.kv.command.GrantReference.ByLease;
import io.lockstep.kv.command.GrantReference.ByToken;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource;
import io.lockstep.kv.command.LeaseSource.ExistingLease;
import io.lockstep.kv.command.LeaseSource.OwnLease;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.Permits;
import io.lockstep.kv.command.Renewal.OfGrant;
import io.lockstep.kv.command.RenewalResult.Alive;
import io.lockstep.kv.command.RenewalResult.Refused;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.KeyPut;
import io.lockstep.kv.command.Result.LockForced;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.command.Result.LockQueued;
import io.lockstep.kv.command.Result.Renewed;
import io.lockstep.kv.lock.GrantEnd;
import io.lockstep.kv.lock.PastGrant;
import io.lockstep.kv.lock.SemaphoreView.PermitHolder;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.Event.LeaseEnd;
import io.lockstep.kv.watch.Event.LockChange;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Contract (Fencing tokens): a forced release makes the holder's token invalid at once. */
class ContractForceTest {
  private final TestMachine cluster = new TestMachine();
  private final LeaseId leaseA = cluster.lease(60_000);
  private final LeaseId leaseB = cluster.lease(60_000);

  private Result force(long token) {
    return cluster.apply(new LockForce(LockName.lock(b("l")), token, "stuck"));
  }

  private Result renewalRefusal(long token) {
    Renew renew = new Renew(List.of(new OfGrant(b("l"), token)));
    return ((Refused) cluster.apply(Renewed.class, renew).results().getFirst()).failure();
  }

  private static LockAcquire sharedRequest(LeaseId lease) {
    return sharedRequest(new ExistingLease(lease));
  }

  private static LockAcquire sharedRequest(LeaseSource holder) {
    return new LockAcquire(
        List.of(LockName.lock(b("l"))),
        holder,
        LockRequest.of(LockMode.SHARED, "reader").withWait(60_000),
        0,
        SERVER,
        false,
        7,
        false);
  }

  @Test
  void tokenIsInvalidForAllRequestsAfterAForcedRelease() {
    long token = cluster.lock("l", leaseA).token();
    cluster.apply(KeyPut.class, guarded("k", "1", new LockGuard(b("l"), token)));
    assertEquals(new LockForced(LockName.lock(b("l")), token, 1), force(0));
    assertEquals(0, cluster.holderToken("l"));
    assertEquals(new GrantLost(token), renewalRefusal(token));
    assertEquals(new GrantLost(token), cluster.apply(release("l", token)));
    assertEquals(
        new GrantLost(token),
        cluster.apply(new LockRelease(b("l"), new ByLease(leaseA))),
        "by lease");
    assertEquals(
        new StaleToken(b("l"), token, 0),
        cluster.apply(guarded("k", "2", new LockGuard(b("l"), token))));
    assertEquals("1", cluster.value("k"));
  }

  @Test
  void nextWaiterIsGrantedInTheRevisionOfTheForcedRelease() {
    long token = cluster.lock("l", leaseA).token();
    cluster.apply(LockQueued.class, acquire("l", leaseB, 60_000));
    long before = cluster.revision();
    force(0);
    assertEquals(before + 1, cluster.holderToken("l"));
    assertEquals(
        new StaleToken(b("l"), token, before + 1),
        cluster.apply(guarded("k", "2", new LockGuard(b("l"), token))));
  }

  @Test
  void eventAndHistoryShowTheReasonAndTheFormerHolder() {
    long token = cluster.lock("l", leaseA).token();
    cluster.after(500);
    force(0);
    Event.OfLock event = (Event.OfLock) cluster.events(cluster.revision()).getFirst();
    assertEquals(LockChange.FORCED, event.change());
    assertEquals("stuck", event.reason());
    assertEquals(token, event.token());
    assertEquals("owner", event.owner());
    PastGrant past = cluster.view().lock(LockName.lock(b("l")), 9).past().getLast();
    assertEquals(GrantEnd.FORCED, past.end());
    assertEquals("stuck", past.reason());
    assertEquals(500, past.endedMillis() - past.sinceMillis());
  }

  /** A lease that the client created separately stays alive and keeps everything else it holds. */
  @Test
  void onlyALeaseMadeForTheLockEndsWithAForcedRelease() {
    cluster.lock("l", leaseA);
    long other = cluster.lock("other", leaseA).token();
    force(0);
    assertInstanceOf(Alive.class, cluster.renewLease(leaseA));
    assertEquals(other, cluster.holderToken("other"));
    LockGranted own = cluster.apply(LockGranted.class, acquireOwn("l", 10_000, 0));
    cluster.apply(KeyPut.class, put("mine", "x", own.lease()));
    force(own.token());
    long revision = cluster.revision();
    assertEquals(new LeaseEnded(own.lease(), revision), refusal(own.lease()));
    assertNull(cluster.value("mine"));
    assertEquals(
        new Event.OfLease(revision, 1, LeaseEnd.REVOKED, own.lease()),
        cluster.events(revision).get(1));
  }

  private Result refusal(LeaseId lease) {
    return ((Refused) cluster.renewLease(lease)).failure();
  }

  @Test
  void allSharedHoldersLoseTheLock() {
    cluster.apply(LockGranted.class, sharedRequest(leaseA));
    long second = cluster.apply(LockGranted.class, sharedRequest(leaseB)).token();
    LeaseId leaseC = cluster.lease(60_000);
    LeaseId leaseD = cluster.lease(60_000);
    cluster.apply(LockQueued.class, acquire("l", leaseC, 60_000));
    cluster.apply(LockQueued.class, sharedRequest(leaseD));
    assertEquals(new LockForced(LockName.lock(b("l")), second, 2), force(0));
    assertEquals(
        leaseC,
        cluster.view().lock(LockName.lock(b("l")), 9).holder().lease(),
        "the next waiter is not skipped");
  }

  /** A late retry must not release the next holder. */
  @Test
  void forceWithATokenReleasesOnlyItsHolder() {
    long token = cluster.lock("l", leaseA).token();
    cluster.apply(LockQueued.class, acquire("l", leaseB, 60_000));
    assertInstanceOf(LockForced.class, force(token));
    long next = cluster.holderToken("l");
    NotHolder refused = assertInstanceOf(NotHolder.class, force(token));
    assertEquals(next, refused.holder().token());
    assertEquals(next, cluster.holderToken("l"));
  }

  /**
   * One of two shared holders waits for a lock of the other. It must not be granted that lock while
   * its own lease ends.
   */
  @Test
  void endingHolderIsNotGrantedTheLocksOfAnotherOne() {
    LeaseId first = cluster.apply(LockGranted.class, sharedRequest(new OwnLease(60_000))).lease();
    LeaseId second = cluster.apply(LockGranted.class, sharedRequest(new OwnLease(60_000))).lease();
    cluster.lock("x", first);
    cluster.lock("y", second);
    cluster.apply(LockQueued.class, acquire("x", second, 60_000));
    cluster.apply(LockQueued.class, acquire("x", leaseA, 60_000));
    force(0);
    assertEquals(leaseA, cluster.view().lock(LockName.lock(b("x")), 9).holder().lease());
    assertEquals(0, cluster.holderToken("y"));
    assertEquals(1, cluster.view().lock(LockName.lock(b("x")), 9).past().size());
  }

  /** Both shared holders have permits of the same semaphore, and two other leases wait for them. */
  @Test
  void permitsOfAllFormerHoldersAreGrantedInOneRevision() {
    LeaseId first = cluster.apply(LockGranted.class, sharedRequest(new OwnLease(60_000))).lease();
    LeaseId second = cluster.apply(LockGranted.class, sharedRequest(new OwnLease(60_000))).lease();
    cluster.apply(LockGranted.class, permitRequest(first));
    cluster.apply(LockGranted.class, permitRequest(second));
    cluster.apply(LockQueued.class, permitRequest(leaseA));
    cluster.apply(LockQueued.class, permitRequest(leaseB));
    assertInstanceOf(LockForced.class, force(0));
    List<PermitHolder> holders = cluster.view().semaphore(b("s"), 9).holders();
    assertEquals(
        List.of(leaseA, leaseB),
        holders.stream().map(holding -> holding.holder().lease()).toList());
    assertEquals(
        List.of(cluster.revision(), cluster.revision()),
        holders.stream().map(holding -> holding.holder().token()).toList());
    LockRelease ambiguous =
        new LockRelease(LockName.semaphore(b("s")), new ByToken(cluster.revision()));
    assertInstanceOf(AmbiguousToken.class, cluster.apply(ambiguous));
  }

  private static LockAcquire permitRequest(LeaseId lease) {
    return new LockAcquire(
        List.of(LockName.semaphore(b("s"))),
        new ExistingLease(lease),
        LockRequest.of(new Permits(1, 2), "worker").withWait(60_000),
        0,
        SERVER,
        false,
        7,
        false);
  }

  @Test
  void leaseMadeForAnotherLockRunsOnAndKeepsThatLock() {
    LockGranted other = cluster.apply(LockGranted.class, acquireOwn("x", 60_000, 0));
    cluster.lock("l", other.lease());
    assertInstanceOf(LockForced.class, force(0));
    assertEquals(other.token(), cluster.holderToken("x"));
    assertEquals(0, cluster.holderToken("l"));
  }

  @Test
  void forcedReleaseOfAFreeLockIsRefused() {
    assertEquals(new NotHolder(null), force(0));
    cluster.apply(release("l", cluster.lock("l", leaseA).token()));
    assertEquals(new NotHolder(null), force(0));
  }

  /** Grants the lock to both leases in one revision, and returns their token. */
  private long shareOneToken(int level) {
    cluster.apply(new Command.RaiseLevel(level));
    long writer = cluster.lock("l", cluster.lease(60_000)).token();
    cluster.apply(LockQueued.class, sharedRequest(leaseA));
    cluster.apply(LockQueued.class, sharedRequest(leaseB));
    cluster.apply(release("l", writer));
    return cluster.holderToken("l");
  }

  private Result force(long token, LeaseId lease) {
    return cluster.apply(new LockForce(LockName.lock(b("l")), token, lease, "stuck"));
  }

  @Test
  void leaseSelectsOneOfTheHoldersOfAToken() {
    long token = shareOneToken(Level.TENTH);

    assertEquals(new AmbiguousToken(token), force(token));
    assertInstanceOf(NotHolder.class, force(token + 1, leaseA));
    assertEquals(new LockForced(LockName.lock(b("l")), token, 1), force(0, leaseA));
    assertInstanceOf(NotHolder.class, force(token, leaseA), "a repetition spares the other holder");
    assertEquals(leaseB, cluster.view().lock(LockName.lock(b("l")), 1).holder().lease());
  }

  @Test
  void ninthLevelRefusesALeaseAndEndsAllHoldersOfAToken() {
    long token = shareOneToken(Level.NINTH);

    assertEquals(new Failure.LevelTooLow(Level.TENTH), force(token, leaseA));
    assertEquals(new LockForced(LockName.lock(b("l")), token, 2), force(token));
  }
}

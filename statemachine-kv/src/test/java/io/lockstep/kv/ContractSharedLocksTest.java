package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.SERVER;
import static io.lockstep.kv.TestMachine.acquire;
import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestMachine.guarded;
import static io.lockstep.kv.TestMachine.release;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Command.CancelWait;
import io.lockstep.kv.command.Command.LeaseRevoke;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Command.LockRelease;
import io.lockstep.kv.command.Command.Renew;
import io.lockstep.kv.command.Failure.AmbiguousToken;
import io.lockstep.kv.command.Failure.GrantLost;
import io.lockstep.kv.command.Failure.LockHeld;
import io.lockstep.kv.command.Failure.ModeConflict;
import io.lockstep.kv.command.Failure.QueueFull;
import io.lockstep.kv.command.Failure.StaleToken;
import io.lockstep.kv.command.Failure.TicketEnded;
import io.lockstep.kv.command.GrantReference.ByLease;
import io.lockstep.kv.command.HolderInfo;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource.ExistingLease;
import io.lockstep.kv.command.Limit;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.Renewal.OfGrant;
import io.lockstep.kv.command.RenewalResult;
import io.lockstep.kv.command.RenewalResult.Held;
import io.lockstep.kv.command.RenewalResult.Refused;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.KeyPut;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.command.Result.LockQueued;
import io.lockstep.kv.command.Result.LockReleased;
import io.lockstep.kv.command.Result.Renewed;
import io.lockstep.kv.command.Server;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.lock.LockView;
import io.lockstep.kv.watch.Event;
import io.lockstep.raft.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Contract (Locks): the shared mode. */
class ContractSharedLocksTest {
  private final TestMachine cluster = new TestMachine();
  private final LeaseId leaseA = cluster.lease(60_000);
  private final LeaseId leaseB = cluster.lease(60_000);
  private final LeaseId leaseC = cluster.lease(60_000);
  private final LeaseId leaseD = cluster.lease(60_000);

  private static LockAcquire request(LeaseId lease, long waitMillis) {
    return new LockAcquire(
        List.of(LockName.lock(b("l"))),
        new ExistingLease(lease),
        LockRequest.of(LockMode.SHARED, "reader").withWait(waitMillis),
        0,
        SERVER,
        false,
        7,
        false);
  }

  private long acquireShared(LeaseId lease) {
    return cluster.apply(LockGranted.class, request(lease, 0)).token();
  }

  private LockView lock() {
    return cluster.view().lock(LockName.lock(b("l")), 10);
  }

  private List<LeaseId> holders() {
    return lock().holders().stream().map(HolderInfo::lease).toList();
  }

  private Result releaseBy(LeaseId lease) {
    return cluster.apply(new LockRelease(b("l"), new ByLease(lease)));
  }

  private RenewalResult renewBy(long token) {
    return cluster
        .apply(Renewed.class, new Renew(List.of(new OfGrant(b("l"), token))))
        .results()
        .getFirst();
  }

  /**
   * Grants the lock to two waiting readers when a writer releases it, and returns their common
   * token.
   */
  private long grantTwoInOneRevision() {
    long writer = cluster.lock("l", leaseA).token();
    cluster.apply(LockQueued.class, request(leaseB, 60_000));
    cluster.apply(LockQueued.class, request(leaseC, 60_000));
    cluster.apply(LockReleased.class, release("l", writer));
    assertEquals(List.of(leaseB, leaseC), holders());
    return cluster.revision();
  }

  @Test
  void severalLeasesHoldASharedLock() {
    long first = acquireShared(leaseA);
    long second = acquireShared(leaseB);
    assertTrue(second > first, "tokens rise");
    assertEquals(List.of(leaseA, leaseB), holders());
    assertEquals(LockMode.SHARED, lock().mode());
    assertEquals(LockMode.SHARED, cluster.apply(LockGranted.class, request(leaseA, 0)).mode());
  }

  @Test
  void exclusiveRequestWaitsForAllSharedHolders() {
    acquireShared(leaseA);
    acquireShared(leaseB);
    LockHeld held = cluster.apply(LockHeld.class, acquire("l", leaseC, 0));
    assertEquals(60_001, held.retryAfterMillis(), "until the last lease ends");
    cluster.apply(LockQueued.class, acquire("l", leaseC, 60_000));
    releaseBy(leaseA);
    assertEquals(List.of(leaseB), holders());
    releaseBy(leaseB);
    assertEquals(List.of(leaseC), holders());
    assertEquals(LockMode.EXCLUSIVE, lock().mode());
  }

  @Test
  void sharedRequestWaitsBehindAnExclusiveOne() {
    acquireShared(leaseA);
    cluster.apply(LockQueued.class, acquire("l", leaseB, 60_000));
    assertInstanceOf(LockHeld.class, cluster.apply(request(leaseC, 0)));
    assertEquals(2, cluster.apply(LockQueued.class, request(leaseC, 60_000)).position());
    releaseBy(leaseA);
    assertEquals(List.of(leaseB), holders());
    releaseBy(leaseB);
    assertEquals(List.of(leaseC), holders());
  }

  @Test
  void sharedWaitersAreGrantedWhenTheExclusiveOneIsCancelled() {
    acquireShared(leaseA);
    LockQueued writer = cluster.apply(LockQueued.class, acquire("l", leaseB, 60_000));
    cluster.apply(LockQueued.class, request(leaseC, 60_000));
    cluster.apply(LockQueued.class, request(leaseD, 60_000));
    cluster.apply(new CancelWait(LockName.lock(b("l")), writer.ticket()));
    assertEquals(List.of(leaseA, leaseC, leaseD), holders());
    assertEquals(0, lock().queueLength());
  }

  @Test
  void sharedWaitersAreGrantedWhenTheLeaseOrWaitOfTheExclusiveOneEnds() {
    acquireShared(leaseA);
    cluster.apply(LockQueued.class, acquire("l", leaseB, 60_000));
    cluster.apply(LockQueued.class, request(leaseC, 60_000));
    cluster.apply(new LeaseRevoke(leaseB));
    assertEquals(List.of(leaseA, leaseC), holders());
    cluster.apply(LockQueued.class, acquire("l", leaseD, 1_000));
    LeaseId leaseE = cluster.lease(60_000);
    cluster.apply(LockQueued.class, request(leaseE, 2_000));
    cluster.after(1_001).tick();
    assertEquals(List.of(leaseA, leaseC, leaseE), holders());
  }

  /** One entry removes several exclusive waiters, because their node has stopped reporting. */
  @Test
  void sharedWaitersBehindThoseOfASilentNodeAreGrantedInOneRevision() {
    acquireShared(leaseA);
    cluster.apply(LockQueued.class, acquire("l", leaseB, 60_000));
    cluster.apply(LockQueued.class, keepWaiting(request(leaseC, 60_000)));
    LeaseId leaseE = cluster.lease(60_000);
    cluster.apply(LockQueued.class, acquire("l", leaseD, 60_000));
    cluster.apply(LockQueued.class, keepWaiting(request(leaseE, 60_000)));
    cluster.after(3_001).tick();
    assertEquals(List.of(leaseA, leaseC, leaseE), holders());
    long token = cluster.revision();
    assertEquals(new AmbiguousToken(token), cluster.apply(release("l", token)));
  }

  @Test
  void waiterWhoseWaitEndsInTheSameEntryIsNotGranted() {
    acquireShared(leaseA);
    cluster.apply(LockQueued.class, acquire("l", leaseB, 1_000));
    TicketId late = cluster.apply(LockQueued.class, request(leaseC, 1_000)).ticket();
    cluster.after(1_001).tick();
    assertEquals(new TicketEnded(late), cluster.view().ticket(late));
  }

  @Test
  void waiterOfASecondSilentNodeIsNotGranted() {
    acquireShared(leaseA);
    cluster.apply(LockQueued.class, acquire("l", leaseB, 60_000));
    Server other = new Server(new NodeId("n2"), 1);
    TicketId late =
        cluster.apply(LockQueued.class, atServer(other, request(leaseC, 60_000))).ticket();
    cluster.after(3_001).tick();
    assertEquals(new TicketEnded(late), cluster.view().ticket(late));
  }

  private static LockAcquire atServer(Server server, LockAcquire acquire) {
    return new LockAcquire(
        List.of(acquire.name()),
        acquire.leaseSource(),
        acquire.request(),
        0,
        server,
        false,
        7,
        false);
  }

  private static LockAcquire keepWaiting(LockAcquire acquire) {
    return new LockAcquire(
        List.of(acquire.name()),
        acquire.leaseSource(),
        acquire.request(),
        0,
        acquire.server(),
        true,
        7,
        false);
  }

  /** These holders have the same token, so the token does not identify one of them. */
  @Test
  void holdersGrantedInOneRevisionAreReleasedOnlyByLease() {
    long token = grantTwoInOneRevision();
    assertTrue(lock().holders().stream().allMatch(holder -> holder.token() == token));
    assertEquals(new AmbiguousToken(token), cluster.apply(release("l", token)));
    assertEquals(new Refused(new AmbiguousToken(token)), renewBy(token));
    assertEquals(new LockReleased(LockName.lock(b("l")), token), releaseBy(leaseB));
    assertEquals(List.of(leaseC), holders());
    assertEquals(
        new LockReleased(LockName.lock(b("l")), token), releaseBy(leaseB), "a repeated release");
    assertEquals(List.of(leaseC), holders());
  }

  /** A late second release by token must not release the other holder. */
  @Test
  void commonTokenStaysAmbiguousForTheLastHolder() {
    long token = grantTwoInOneRevision();
    releaseBy(leaseB);
    assertEquals(new AmbiguousToken(token), cluster.apply(release("l", token)));
    assertEquals(List.of(leaseC), holders());
    releaseBy(leaseC);
    assertEquals(new AmbiguousToken(token), cluster.apply(release("l", token)));
  }

  @Test
  void uniqueTokenOfASharedHolderRenewsAndReleases() {
    long first = acquireShared(leaseA);
    acquireShared(leaseB);
    assertInstanceOf(Held.class, renewBy(first));
    assertEquals(
        new LockReleased(LockName.lock(b("l")), first), cluster.apply(release("l", first)));
    assertEquals(List.of(leaseB), holders());
  }

  @Test
  void leasesOfSharedHoldersExpireSeparately() {
    long token = grantTwoInOneRevision();
    cluster.after(59_000);
    cluster.renewLease(leaseC);
    cluster.after(1_500).tick();
    assertEquals(List.of(leaseC), holders());
    assertEquals(new GrantLost(token), releaseBy(leaseB));
    assertInstanceOf(LockReleased.class, releaseBy(leaseC));
  }

  /** A shared lock cannot be upgraded: two holders would wait for each other for ever. */
  @Test
  void requestOfALeaseInAnotherModeIsRefused() {
    acquireShared(leaseA);
    assertEquals(new ModeConflict(LockMode.SHARED), cluster.apply(acquire("l", leaseA, 60_000)));
    cluster.apply(LockQueued.class, acquire("l", leaseB, 60_000));
    assertEquals(new ModeConflict(LockMode.EXCLUSIVE), cluster.apply(request(leaseB, 60_000)));
    releaseBy(leaseA);
    assertEquals(new ModeConflict(LockMode.EXCLUSIVE), cluster.apply(request(leaseB, 0)));
    assertEquals(List.of(leaseB), holders());
  }

  @Test
  void guardAcceptsTheTokenOfEachPresentHolder() {
    long first = acquireShared(leaseA);
    long second = acquireShared(leaseB);
    assertInstanceOf(KeyPut.class, cluster.apply(guarded("k", "1", new LockGuard(b("l"), first))));
    assertInstanceOf(KeyPut.class, cluster.apply(guarded("k", "2", new LockGuard(b("l"), second))));
    releaseBy(leaseA);
    assertEquals(
        new StaleToken(b("l"), first, second),
        cluster.apply(guarded("k", "3", new LockGuard(b("l"), first))));
    assertEquals("2", cluster.value("k"));
  }

  @Test
  void tokenAfterSharedHoldersIsGreater() {
    long token = grantTwoInOneRevision();
    releaseBy(leaseC);
    releaseBy(leaseB);
    assertTrue(cluster.lock("l", leaseD).token() > token);
  }

  @Test
  void watchShowsTheModeOfEachGrant() {
    grantTwoInOneRevision();
    List<Event> events = cluster.events(cluster.revision());
    List<Event.OfLock> granted =
        events.stream()
            .map(Event.OfLock.class::cast)
            .filter(event -> event.change() == Event.LockChange.ACQUIRED)
            .toList();
    assertEquals(List.of(leaseB, leaseC), granted.stream().map(Event.OfLock::lease).toList());
    assertTrue(granted.stream().allMatch(event -> event.mode() == LockMode.SHARED));
    assertNotEquals(LockMode.SHARED, ((Event.OfLock) events.getFirst()).mode());
  }

  @Test
  void requestBeyondTheLimitOfHoldersIsRefused() {
    cluster.setLimit(Limit.WAITERS_ON_LOCK_MAX, 2);
    acquireShared(leaseA);
    acquireShared(leaseB);
    assertEquals(new QueueFull(2), cluster.apply(request(leaseC, 0)));
    assertEquals(new QueueFull(2), cluster.apply(request(leaseC, 60_000)));
  }

  /** The remaining waiters get the lock when other holders release it. */
  @Test
  void waitersBeyondTheLimitOfHoldersStayInTheQueue() {
    cluster.setLimit(Limit.WAITERS_ON_LOCK_MAX, 3);
    acquireShared(leaseA);
    acquireShared(leaseB);
    TicketId first =
        cluster.apply(LockQueued.class, acquire("l", cluster.lease(60_000), 60_000)).ticket();
    cluster.apply(LockQueued.class, request(leaseC, 60_000));
    cluster.apply(LockQueued.class, request(leaseD, 60_000));
    cluster.apply(new CancelWait(LockName.lock(b("l")), first));
    assertEquals(List.of(leaseA, leaseB, leaseC), holders());
    releaseBy(leaseA);
    assertEquals(List.of(leaseB, leaseC, leaseD), holders());
  }
}

package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.SERVER;
import static io.lockstep.kv.TestMachine.acquire;
import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestMachine.guarded;
import static io.lockstep.kv.TestMachine.put;
import static io.lockstep.kv.TestMachine.release;
import static io.lockstep.kv.TestMachine.renew;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command.CancelWait;
import io.lockstep.kv.command.Command.LeaseRevoke;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Command.LockForce;
import io.lockstep.kv.command.Command.LockRelease;
import io.lockstep.kv.command.Command.Renew;
import io.lockstep.kv.command.Failure.GrantLost;
import io.lockstep.kv.command.Failure.KeyLengthInvalid;
import io.lockstep.kv.command.Failure.LastBusyLock;
import io.lockstep.kv.command.Failure.LeaseEnded;
import io.lockstep.kv.command.Failure.LockHeld;
import io.lockstep.kv.command.Failure.LocksDiffer;
import io.lockstep.kv.command.Failure.TicketEnded;
import io.lockstep.kv.command.GrantReference.ByLease;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource;
import io.lockstep.kv.command.LeaseSource.ExistingLease;
import io.lockstep.kv.command.LeaseSource.OwnLease;
import io.lockstep.kv.command.LockBusyReason;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.Renewal.OfTicket;
import io.lockstep.kv.command.RenewalResult.Polled;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.KeyPut;
import io.lockstep.kv.command.Result.LockForced;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.command.Result.LockQueued;
import io.lockstep.kv.command.Result.LockReleased;
import io.lockstep.kv.command.Result.Renewed;
import io.lockstep.kv.command.Result.WaitCancelled;
import io.lockstep.kv.watch.Event;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Contract (Locks): up to 32 locks in one request are granted together or not at all. */
class ContractMultiLocksTest {
  private final TestMachine cluster = new TestMachine();
  private final LeaseId leaseA = cluster.lease(60_000);
  private final LeaseId leaseB = cluster.lease(60_000);
  private final LeaseId leaseC = cluster.lease(60_000);

  /**
   * Requests several locks.
   *
   * @param names one letter for each lock, in ascending order
   */
  private static LockAcquire request(String names, LeaseSource holder, long wait, long queueTtl) {
    List<LockName> all =
        Arrays.stream(names.split("")).map(name -> LockName.lock(b(name))).toList();
    return new LockAcquire(
        all,
        holder,
        LockRequest.of(LockMode.EXCLUSIVE, "owner").withWait(wait),
        queueTtl,
        SERVER,
        queueTtl > 0,
        7,
        false);
  }

  private static LockAcquire request(String names, LeaseId lease, long wait) {
    return request(names, new ExistingLease(lease), wait, 0);
  }

  private LockGranted acquireAll(String names, LeaseId lease) {
    return cluster.apply(LockGranted.class, request(names, lease, 0));
  }

  private LockQueued enqueue(String names, LeaseId lease) {
    return cluster.apply(LockQueued.class, request(names, lease, 60_000));
  }

  private List<Long> holderTokens(String names) {
    return Arrays.stream(names.split("")).map(cluster::holderToken).toList();
  }

  private List<String> lockEvents(long revision) {
    List<String> changes = new ArrayList<>();
    for (Event event : cluster.events(revision)) {
      if (event instanceof Event.OfLock lock) {
        changes.add(lock.change() + " " + lock.name().utf8());
      }
    }
    return changes;
  }

  @Test
  void allLocksAreGrantedInOneRevisionWithOneToken() {
    long before = cluster.revision();
    LockGranted granted = acquireAll("xyz", leaseA);
    assertEquals(before + 1, granted.token());
    assertEquals(List.of(LockName.lock(b("y")), LockName.lock(b("z"))), granted.otherNames());
    assertEquals(List.of(before + 1, before + 1, before + 1), holderTokens("xyz"));
    assertEquals(List.of("ACQUIRED x", "ACQUIRED y", "ACQUIRED z"), lockEvents(before + 1));
    for (String name : List.of("x", "y", "z")) {
      cluster.apply(KeyPut.class, guarded("k", name, new LockGuard(b(name), granted.token())));
    }
  }

  @Test
  void tokenOfEachLockRises() {
    long singleToken = cluster.lock("y", leaseB).token();
    cluster.apply(LockReleased.class, release("y", singleToken));
    cluster.apply(KeyPut.class, put("k", "v"));
    long jointToken = acquireAll("xy", leaseA).token();
    assertTrue(jointToken > singleToken);
    cluster.apply(LockReleased.class, release("x", jointToken));
    assertTrue(acquireAll("yz", leaseB).token() > jointToken);
  }

  @Test
  void noLockIsGrantedWhileOneIsHeld() {
    long token = cluster.lock("y", leaseA).token();
    long revision = cluster.revision();
    LastBusyLock refused = cluster.apply(LastBusyLock.class, request("xyz", leaseB, 0));
    assertEquals(LockName.lock(b("y")), refused.name());
    assertEquals(LockBusyReason.HELD, refused.held().reason());
    assertEquals(60_001, refused.held().retryAfterMillis());
    assertEquals(revision, cluster.revision(), "nothing was applied");
    assertEquals(List.of(0L, token, 0L), holderTokens("xyz"));
  }

  @Test
  void refusalNamesTheLockThatIsHeldLongest() {
    cluster.lock("x", leaseA);
    cluster.after(1_000);
    cluster.apply(renew(leaseB));
    cluster.lock("y", leaseB);
    LastBusyLock refused = cluster.apply(LastBusyLock.class, request("xyz", leaseC, 0));
    assertEquals(LockName.lock(b("y")), refused.name());
    assertEquals(60_001, refused.held().retryAfterMillis());
  }

  @Test
  void waiterForSeveralLocksReservesThemWithoutHoldingAny() {
    cluster.lock("y", leaseA);
    LockQueued queued = enqueue("xy", leaseB);
    assertEquals(1, queued.position());
    assertEquals(0, cluster.holderToken("x"), "reserved, but not granted");
    LockHeld refused = cluster.apply(LockHeld.class, acquire("x", leaseC, 0));
    assertEquals(new LockHeld(LockBusyReason.RESERVED, null, 60_001, 1), refused);
    assertEquals(2, cluster.apply(LockQueued.class, acquire("x", leaseC, 9_000)).position());
  }

  /** Clients that took the same locks one by one, in different orders, would deadlock. */
  @Test
  void overlappingRequestsDoNotDeadlock() {
    LockGranted first = acquireAll("xy", leaseA);
    enqueue("yz", leaseB);
    enqueue("xz", leaseC);
    cluster.apply(LockReleased.class, release("x", first.token()));
    long second = cluster.holderToken("y");
    assertEquals(
        List.of(0L, second, second), holderTokens("xyz"), "x is reserved for the third request");
    cluster.apply(LockReleased.class, new LockRelease(b("z"), new ByLease(leaseB)));
    long third = cluster.holderToken("x");
    assertEquals(List.of(third, 0L, third), holderTokens("xyz"));
    assertTrue(third > second && second > first.token());
  }

  /**
   * The oldest waiter waits only for the holders, even if many later requests want one of its
   * locks.
   */
  @Test
  void laterRequestsDoNotOvertakeAWaiterForSeveralLocks() {
    long tokenX = cluster.lock("x", leaseA).token();
    long tokenY = cluster.lock("y", leaseB).token();
    LockQueued oldest = enqueue("xy", leaseC);
    for (int i = 0; i < 5; i++) {
      LeaseId later = cluster.lease(60_000);
      cluster.apply(LockQueued.class, acquire("x", later, 60_000));
      cluster.apply(LockQueued.class, acquire("y", later, 60_000));
    }
    cluster.apply(LockReleased.class, release("x", tokenX));
    assertEquals(0, cluster.holderToken("x"));
    cluster.apply(LockReleased.class, release("y", tokenY));
    assertEquals(List.of(cluster.revision(), cluster.revision()), holderTokens("xy"));
    assertInstanceOf(LockGranted.class, cluster.view().ticket(oldest.ticket()));
  }

  @Test
  void otherLocksAreNotDelayed() {
    cluster.lock("y", leaseA);
    enqueue("xy", leaseB);
    assertTrue(acquireAll("wz", leaseC).token() > 0);
  }

  @Test
  void releaseOfOneLockReleasesAll() {
    for (boolean ownLease : List.of(true, false)) {
      LockGranted granted =
          ownLease
              ? cluster.apply(LockGranted.class, request("xyz", new OwnLease(60_000), 0, 0))
              : acquireAll("xyz", leaseA);
      cluster.apply(LockReleased.class, release("y", granted.token()));
      assertEquals(List.of(0L, 0L, 0L), holderTokens("xyz"));
      assertEquals(
          List.of("RELEASED x", "RELEASED y", "RELEASED z"), lockEvents(cluster.revision()));
      long revision = cluster.revision();
      cluster.apply(LockReleased.class, release("z", granted.token()));
      assertEquals(revision, cluster.revision(), "the locks were released already");
      assertEquals(ownLease, cluster.view().lease(granted.lease(), 0) == null);
      assertEquals(
          1, cluster.view().lock(LockName.lock(b("x")), 0).past().size() - (ownLease ? 0 : 1));
    }
  }

  @Test
  void expiredLeaseFreesAllLocksInOneRevision() {
    acquireAll("xyz", leaseA);
    cluster.after(60_001).tick();
    assertEquals(List.of(0L, 0L, 0L), holderTokens("xyz"));
    assertEquals(List.of("EXPIRED x", "EXPIRED y", "EXPIRED z"), lockEvents(cluster.revision()));
  }

  @Test
  void forcedReleaseOfOneLockReleasesAllOfItsRequest() {
    LockGranted granted = acquireAll("xy", leaseA);
    cluster.lock("z", leaseA);
    enqueue("yz", leaseB);
    assertEquals(
        new LockForced(LockName.lock(b("x")), granted.token(), 1),
        cluster.apply(new LockForce(LockName.lock(b("x")), 0, "stuck")));
    assertEquals(List.of(0L, 0L), holderTokens("xy"));
    assertTrue(cluster.holderToken("z") > 0, "the lease runs on and keeps its other lock");
    assertEquals(List.of("FORCED x", "FORCED y"), lockEvents(cluster.revision()));
    assertEquals(new GrantLost(granted.token()), cluster.apply(release("y", granted.token())));
  }

  @Test
  void waiterLeavesAllQueuesTogether() {
    cluster.lock("y", leaseA);
    LockQueued first = enqueue("xyz", leaseB);
    LockQueued second = enqueue("xz", leaseC);
    assertEquals(2, second.position());
    assertEquals(
        new WaitCancelled(false),
        cluster.apply(new CancelWait(LockName.lock(b("z")), first.ticket())));
    assertInstanceOf(LockGranted.class, cluster.view().ticket(second.ticket()));
    assertEquals(new TicketEnded(first.ticket()), cluster.view().ticket(first.ticket()));
    cluster.apply(LockQueued.class, request("xyz", leaseB, 3_000));
    assertEquals(3, cluster.view().metrics().waiters());
    cluster.after(3_000).tick();
    assertEquals(3, cluster.view().metrics().waiters());
    cluster.after(1).tick();
    assertEquals(0, cluster.view().metrics().waiters(), "its wait has ended in all queues");
  }

  @Test
  void waiterLeavesAllQueuesWhenItsLeaseEnds() {
    cluster.lock("y", leaseA);
    enqueue("xy", leaseB);
    LockQueued next = enqueue("xz", leaseC);
    cluster.apply(new LeaseRevoke(leaseB));
    assertInstanceOf(LockGranted.class, cluster.view().ticket(next.ticket()));
    assertEquals(0, cluster.view().metrics().waiters());
  }

  @Test
  void pollKeepsTheTicketInAllQueues() {
    cluster.lock("y", leaseA);
    LockQueued kept =
        cluster.apply(LockQueued.class, request("xy", new OwnLease(5_000), 0, 10_000));
    for (int i = 0; i < 3; i++) {
      cluster.after(9_000);
      cluster.apply(renew(leaseA));
      Renew poll = new Renew(List.of(new OfTicket(LockName.lock(b("y")), kept.ticket())));
      Polled polled = (Polled) cluster.apply(Renewed.class, poll).results().getFirst();
      assertEquals(10_000, ((LockQueued) polled.state()).remainingWaitMillis());
    }
    assertEquals(2, cluster.view().metrics().waiters());
    cluster.after(10_001).tick();
    assertEquals(new TicketEnded(kept.ticket()), cluster.view().ticket(kept.ticket()));
    assertEquals(0, cluster.view().metrics().waiters());
  }

  @Test
  void leaseMadeForTheLocksStartsAtTheGrant() {
    long token = cluster.lock("y", leaseA).token();
    LockQueued queued =
        cluster.apply(LockQueued.class, request("xy", new OwnLease(5_000), 60_000, 0));
    assertNull(queued.lease());
    cluster.after(1_000);
    cluster.apply(LockReleased.class, release("y", token));
    LockGranted granted = (LockGranted) cluster.view().ticket(queued.ticket());
    assertEquals(5_000, granted.expiresInMillis());
    cluster.after(5_001).tick();
    assertEquals(List.of(0L, 0L), holderTokens("xy"));
    assertInstanceOf(LeaseEnded.class, cluster.view().missingLeaseFailure(granted.lease()));
  }

  @Test
  void repeatedRequestGetsTheSameGrantOrTicket() {
    LockGranted granted = acquireAll("xy", leaseA);
    assertEquals(granted, cluster.apply(request("xy", leaseA, 60_000)));
    assertEquals(new LocksDiffer(LockName.lock(b("x"))), cluster.apply(acquire("x", leaseA, 0)));
    assertEquals(new LocksDiffer(LockName.lock(b("y"))), cluster.apply(request("wyz", leaseA, 0)));
    LockQueued queued = enqueue("xy", leaseB);
    cluster.after(1_000);
    LockQueued repeated = enqueue("xy", leaseB);
    assertEquals(queued.ticket(), repeated.ticket());
    assertEquals(60_000, repeated.remainingWaitMillis());
    assertEquals(new LocksDiffer(LockName.lock(b("y"))), cluster.apply(acquire("y", leaseB, 0)));
  }

  @Test
  void retryReportsThePresentStateOfItsTicket() {
    long token = cluster.lock("y", leaseA).token();
    LockAcquire request = request("xy", leaseB, 60_000);
    AppliedResult first = cluster.submit("k", request);
    cluster.apply(LockReleased.class, release("y", token));
    cluster.after(20_000);
    AppliedResult retry = cluster.submit("k", request);
    assertTrue(retry.replayed());
    LockGranted granted = (LockGranted) retry.result();
    assertEquals(((LockQueued) first.result()).ticket(), granted.ticket());
    assertEquals(40_000, granted.expiresInMillis());
    cluster.apply(LockReleased.class, release("x", granted.token()));
    assertEquals(new TicketEnded(granted.ticket()), cluster.submit("k", request).result());
  }

  /** The lock names alone exceed the size limit of a stored answer. */
  @Test
  void retryFindsItsTicketDespiteLongNames() {
    List<LockName> names = new ArrayList<>();
    for (char first = 'A'; first < 'A' + LockName.TOGETHER_MAX; first++) {
      names.add(LockName.lock(b(first + "n".repeat(1_023))));
    }
    LockAcquire template = request("xz", leaseB, 60_000);
    LockAcquire request =
        new LockAcquire(
            names, template.leaseSource(), template.request(), 0, SERVER, true, 7, false);
    long token = cluster.lock(names.getLast().text().utf8(), leaseA).token();
    LockQueued queued = (LockQueued) cluster.submit("k", request).result();
    assertEquals(queued, cluster.submit("k", request).result());
    cluster.apply(LockReleased.class, release(names.getLast().text().utf8(), token));
    LockGranted granted = (LockGranted) cluster.submit("k", request).result();
    assertEquals(queued.ticket(), granted.ticket());
    assertEquals(31, granted.otherNames().size());
  }

  @Test
  void tooLongNameIsRefused() {
    LockName tooLong = LockName.lock(b("y".repeat(1_025)));
    LockAcquire template = request("xz", leaseA, 0);
    Result refused =
        cluster.apply(
            new LockAcquire(
                List.of(template.name(), tooLong),
                template.leaseSource(),
                template.request(),
                0,
                SERVER,
                false,
                7,
                false));
    assertEquals(new KeyLengthInvalid(1_024), refused);
    assertEquals(0, cluster.holderToken("x"));
  }
}

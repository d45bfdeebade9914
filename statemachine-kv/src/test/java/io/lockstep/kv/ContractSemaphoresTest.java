package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.SERVER;
import static io.lockstep.kv.TestMachine.b;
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
import io.lockstep.kv.command.Failure.MalformedCommand;
import io.lockstep.kv.command.Failure.PermitsDiffer;
import io.lockstep.kv.command.Failure.SemaphoreLimitDiffers;
import io.lockstep.kv.command.Failure.TicketEnded;
import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.GrantReference.ByLease;
import io.lockstep.kv.command.GrantReference.ByToken;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource;
import io.lockstep.kv.command.LeaseSource.ExistingLease;
import io.lockstep.kv.command.LeaseSource.OwnLease;
import io.lockstep.kv.command.LockBusyReason;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.Permits;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.Renewal.OfGrant;
import io.lockstep.kv.command.RenewalResult.Held;
import io.lockstep.kv.command.RenewalResult.Polled;
import io.lockstep.kv.command.RenewalResult.Refused;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.command.Result.LockQueued;
import io.lockstep.kv.command.Result.LockReleased;
import io.lockstep.kv.command.Result.Renewed;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.lock.SemaphoreView;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.Event.LockChange;
import java.lang.management.ManagementFactory;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Contract (Semaphores). */
class ContractSemaphoresTest {
  private static final LockName SEMAPHORE = LockName.semaphore(b("s"));

  private final TestMachine cluster = new TestMachine();
  private final LeaseId leaseA = cluster.lease(60_000);
  private final LeaseId leaseB = cluster.lease(60_000);
  private final LeaseId leaseC = cluster.lease(60_000);
  private final LeaseId leaseD = cluster.lease(60_000);

  private static LockAcquire request(LeaseSource holder, int permits, int limit, long waitMillis) {
    return new LockAcquire(
        List.of(SEMAPHORE),
        holder,
        LockRequest.of(new Permits(permits, limit), "worker").withWait(waitMillis),
        0,
        SERVER,
        false,
        7,
        false);
  }

  private static LockAcquire ticketRequest(LeaseId lease, int permits, long queueTtlMillis) {
    return new LockAcquire(
        List.of(SEMAPHORE),
        new ExistingLease(lease),
        LockRequest.of(new Permits(permits, 5), "kept"),
        queueTtlMillis,
        SERVER,
        true,
        8,
        false);
  }

  private LockGranted acquire(LeaseId lease, int permits) {
    return cluster.apply(LockGranted.class, request(new ExistingLease(lease), permits, 5, 0));
  }

  private LockQueued enqueue(LeaseId lease, int permits) {
    return cluster.apply(LockQueued.class, request(new ExistingLease(lease), permits, 5, 60_000));
  }

  private Result release(GrantReference claim) {
    return cluster.apply(new LockRelease(SEMAPHORE, claim));
  }

  private SemaphoreView semaphore() {
    return cluster.view().semaphore(b("s"), 10);
  }

  private List<LeaseId> holders() {
    return semaphore().holders().stream().map(holding -> holding.holder().lease()).toList();
  }

  @Test
  void permitsAreNeverGrantedBeyondTheLimit() {
    LockGranted first = acquire(leaseA, 2);
    LockGranted second = acquire(leaseB, 2);
    assertTrue(second.token() > first.token(), "tokens rise");
    assertInstanceOf(LockHeld.class, cluster.apply(request(new ExistingLease(leaseC), 2, 5, 0)));
    acquire(leaseC, 1);
    assertInstanceOf(LockHeld.class, cluster.apply(request(new ExistingLease(leaseD), 1, 5, 0)));
    assertEquals(5, semaphore().permitsHeld());
    assertEquals(List.of(leaseA, leaseB, leaseC), holders());
    assertEquals(
        List.of(2L, 2L, 1L),
        semaphore().holders().stream().map(SemaphoreView.PermitHolder::permits).toList());
  }

  @Test
  void largeRequestIsNotOvertakenBySmallerOnes() {
    acquire(leaseA, 3);
    enqueue(leaseB, 4);
    assertEquals(2, enqueue(leaseC, 1).position(), "though one permit is free");
    LockHeld refused = cluster.apply(LockHeld.class, request(new ExistingLease(leaseD), 1, 5, 0));
    assertEquals(LockBusyReason.QUEUED, refused.reason());
    release(new ByLease(leaseA));
    assertEquals(List.of(leaseB, leaseC), holders(), "both fit now");
    assertEquals(0, semaphore().queueLength());
  }

  @Test
  void nextWaiterIsGrantedWhenALargeRequestIsCancelled() {
    acquire(leaseA, 3);
    LockQueued large = enqueue(leaseB, 4);
    enqueue(leaseC, 2);
    cluster.apply(new CancelWait(SEMAPHORE, large.ticket()));
    assertEquals(List.of(leaseA, leaseC), holders());
  }

  @Test
  void permitsGrantedInOneRevisionAreReleasedOnlyByLease() {
    acquire(leaseA, 5);
    enqueue(leaseB, 2);
    enqueue(leaseC, 2);
    release(new ByLease(leaseA));
    long token = cluster.revision();
    assertEquals(new AmbiguousToken(token), release(new ByToken(token)));
    Renew renew = new Renew(List.of(new OfGrant(SEMAPHORE, token)));
    assertEquals(
        List.of(new Refused(new AmbiguousToken(token))),
        cluster.apply(Renewed.class, renew).results());
    assertEquals(new LockReleased(SEMAPHORE, token), release(new ByLease(leaseB)));
    assertEquals(
        new AmbiguousToken(token), release(new ByToken(token)), "also for the last holder");
    assertEquals(List.of(leaseC), holders());
    assertEquals(
        new LockReleased(SEMAPHORE, token), release(new ByLease(leaseB)), "a repeated release");
  }

  @Test
  void uniqueTokenRenewsAndReleasesPermits() {
    long token = acquire(leaseA, 2).token();
    Renew renew = new Renew(List.of(new OfGrant(SEMAPHORE, token)));
    assertInstanceOf(Held.class, cluster.apply(Renewed.class, renew).results().getFirst());
    assertEquals(new LockReleased(SEMAPHORE, token), release(new ByToken(token)));
    assertEquals(0, semaphore().permitsHeld());
  }

  @Test
  void limitIsFixedWhileALeaseHoldsOrWaits() {
    acquire(leaseA, 2);
    LockAcquire withOtherLimit = request(new ExistingLease(leaseB), 1, 6, 1_000);
    assertEquals(new SemaphoreLimitDiffers(6, 5), cluster.apply(withOtherLimit));
    release(new ByLease(leaseA));
    assertEquals(0, semaphore().limit(), "an unused semaphore has no limit");
    cluster.apply(LockGranted.class, withOtherLimit);
    assertEquals(6, semaphore().limit());
    assertEquals(
        new SemaphoreLimitDiffers(5, 6),
        cluster.apply(request(new ExistingLease(leaseB), 1, 5, 0)));
  }

  @Test
  void repeatedRequestForAnotherNumberOfPermitsIsRefused() {
    LockGranted granted = acquire(leaseA, 2);
    assertEquals(granted, acquire(leaseA, 2));
    assertEquals(new PermitsDiffer(2), cluster.apply(request(new ExistingLease(leaseA), 3, 5, 0)));
    enqueue(leaseB, 4);
    assertEquals(
        new PermitsDiffer(4), cluster.apply(request(new ExistingLease(leaseB), 3, 5, 9_000)));
    assertEquals(2, semaphore().permitsHeld());
  }

  @Test
  void permitsOfAnExpiredLeaseAreGrantedInTheSameRevision() {
    LockGranted own = cluster.apply(LockGranted.class, request(new OwnLease(2_000), 5, 5, 0));
    enqueue(leaseB, 5);
    cluster.after(2_001).tick();
    assertEquals(List.of(leaseB), holders());
    assertEquals(new GrantLost(own.token()), release(new ByToken(own.token())));
    List<Event> events = cluster.events(cluster.revision());
    Event.OfSemaphore expired = (Event.OfSemaphore) events.get(1);
    assertEquals(LockChange.EXPIRED, expired.change());
    assertEquals(0, expired.permitsHeld());
    Event.OfSemaphore acquired = (Event.OfSemaphore) events.get(2);
    assertEquals(LockChange.ACQUIRED, acquired.change());
    assertEquals(5, acquired.permits());
    assertEquals(5, acquired.permitsHeld());
    assertNotEquals(own.token(), acquired.token());
  }

  @Test
  void refusalReportsWhenEnoughPermitsWillBeFree() {
    cluster.apply(LockGranted.class, request(new OwnLease(9_000), 2, 5, 0));
    cluster.apply(LockGranted.class, request(new OwnLease(3_000), 1, 5, 0));
    cluster.apply(LockGranted.class, request(new OwnLease(6_000), 2, 5, 0));
    assertEquals(3_001, retryAfterMillisOf(leaseA, 1));
    assertEquals(6_001, retryAfterMillisOf(leaseA, 2));
    assertEquals(6_001, retryAfterMillisOf(leaseA, 3));
    assertEquals(9_001, retryAfterMillisOf(leaseA, 4));
  }

  /** Renewing or revoking a holder's lease changes the retry time in the refusal. */
  @Test
  void refusalReportsThePresentDeadlinesOfLeases() {
    acquire(leaseA, 3);
    acquire(leaseB, 2);
    LeaseId third = cluster.lease(60_000);
    long before = retryAfterMillisOf(third, 1);
    cluster.after(1_000).apply(new Renew(List.of(new Renewal.OfLease(leaseA))));
    long afterRenewal = retryAfterMillisOf(third, 1);
    assertEquals(before - 1_000, afterRenewal, "the other lease ends first now");
    cluster.apply(new Renew(List.of(new Renewal.OfLease(leaseB))));
    assertEquals(before, retryAfterMillisOf(third, 1));
    cluster.apply(new LeaseRevoke(leaseB));
    assertEquals(before, retryAfterMillisOf(third, 3));
  }

  private long retryAfterMillisOf(LeaseId lease, int permits) {
    return cluster
        .apply(LockHeld.class, request(new ExistingLease(lease), permits, 5, 0))
        .retryAfterMillis();
  }

  /** Measures allocated memory instead of time, so that load on the machine has no effect. */
  @Test
  void refusalCostsNoMoreWithManyHolders() {
    long few = allocatedByRefusals(100);
    long many = allocatedByRefusals(8_000);
    assertTrue(many < 3 * few, many + " bytes instead of " + few);
  }

  private static long allocatedByRefusals(int holders) {
    TestMachine manyHolders = new TestMachine();
    for (int i = 0; i < holders; i++) {
      manyHolders.apply(LockGranted.class, request(new OwnLease(60_000 + i), 1, holders, 0));
    }
    LeaseId refusedLease = manyHolders.lease(60_000);
    LeaseId waitingLease = manyHolders.lease(60_000);
    long bytes = 0;
    for (int round = 0; round < 3; round++) {
      long before = allocatedBytes();
      for (int i = 0; i < 20; i++) {
        manyHolders.apply(LockHeld.class, request(new ExistingLease(refusedLease), 1, holders, 0));
      }
      bytes = allocatedBytes() - before;
    }
    manyHolders.apply(
        LockQueued.class, request(new ExistingLease(waitingLease), 1, holders, 10_000));
    long before = allocatedBytes();
    for (int i = 0; i < 20; i++) {
      manyHolders.apply(LockHeld.class, request(new ExistingLease(refusedLease), 1, holders, 0));
    }
    return bytes + allocatedBytes() - before;
  }

  private static long allocatedBytes() {
    return ((com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean())
        .getCurrentThreadAllocatedBytes();
  }

  @Test
  void waiterWhoseLeaseEndedIsSkipped() {
    acquire(leaseA, 5);
    enqueue(leaseB, 5);
    enqueue(leaseC, 1);
    cluster.apply(new LeaseRevoke(leaseB));
    release(new ByLease(leaseA));
    assertEquals(List.of(leaseC), holders());
  }

  @Test
  void unpolledTicketEndsAndTheNextIsGranted() {
    acquire(leaseA, 3);
    TicketId large = cluster.apply(LockQueued.class, ticketRequest(leaseB, 4, 5_000)).ticket();
    TicketId small = cluster.apply(LockQueued.class, ticketRequest(leaseC, 2, 20_000)).ticket();
    cluster.after(4_000);
    Renew poll = new Renew(List.of(new Renewal.OfTicket(SEMAPHORE, large)));
    Polled queued = (Polled) cluster.apply(Renewed.class, poll).results().getFirst();
    assertEquals(5_000, ((LockQueued) queued.state()).remainingWaitMillis());
    cluster.after(5_000).tick();
    assertEquals(List.of(leaseA), holders(), "the ticket has not ended yet");
    cluster.after(1).tick();
    assertEquals(new TicketEnded(large), cluster.view().ticket(large));
    assertEquals(List.of(leaseA, leaseC), holders(), "the next waiter is granted its permits");
    Renew ofNext = new Renew(List.of(new Renewal.OfTicket(SEMAPHORE, small)));
    Polled granted = (Polled) cluster.apply(Renewed.class, ofNext).results().getFirst();
    assertEquals(new Permits(2, 5), ((LockGranted) granted.state()).permits());
    assertEquals(granted.state(), cluster.view().ticket(small));
  }

  @Test
  void permitsOutsideTheLimitAreMalformed() {
    assertInstanceOf(
        MalformedCommand.class, cluster.apply(request(new ExistingLease(leaseA), 6, 5, 0)));
    assertInstanceOf(
        MalformedCommand.class, cluster.apply(request(new ExistingLease(leaseA), 0, 5, 0)));
  }
}

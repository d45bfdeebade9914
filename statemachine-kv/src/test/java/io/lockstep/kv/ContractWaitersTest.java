package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.SERVER;
import static io.lockstep.kv.TestMachine.acquire;
import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestMachine.release;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.AcquireRequests;
import io.lockstep.kv.command.Command.CancelWait;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Command.ServerAlive;
import io.lockstep.kv.command.Command.ServerGone;
import io.lockstep.kv.command.Failure.TicketEnded;
import io.lockstep.kv.command.Failure.TicketNotFound;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource.ExistingLease;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.command.Result.LockQueued;
import io.lockstep.kv.command.Result.WaitCancelled;
import io.lockstep.kv.command.Server;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.watch.Event;
import io.lockstep.raft.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Contract (Locks): how a waiter leaves the queue of a lock. */
class ContractWaitersTest {
  private final TestMachine cluster = new TestMachine();
  private final LeaseId leaseA = cluster.lease(60_000);
  private final LeaseId leaseB = cluster.lease(60_000);
  private final LeaseId leaseC = cluster.lease(60_000);

  private LockQueued enqueue(String lock, LeaseId lease, long waitMillis) {
    return cluster.apply(LockQueued.class, acquire(lock, lease, waitMillis));
  }

  private TicketId enqueueKept(String lock, LeaseId lease, long waitMillis) {
    return cluster
        .apply(LockQueued.class, TestMachine.acquireKept(lock, lease, waitMillis))
        .ticket();
  }

  @Test
  void waiterLeavesTheQueueWhenItsWaitEnds() {
    long token = cluster.lock("l", leaseA).token();
    TicketId ticket = enqueueKept("l", leaseB, 5_000);
    cluster.after(5_000).tick();
    assertInstanceOf(LockQueued.class, cluster.view().ticket(ticket));
    long before = cluster.revision();
    cluster.after(1).tick();
    assertEquals(new TicketEnded(ticket), cluster.view().ticket(ticket));
    assertEquals(before + 1, cluster.revision());
    cluster.apply(release("l", token));
    assertEquals(0, cluster.holderToken("l"));
  }

  /** One entry ends the wait and the lease of the holder. The wait ends first. */
  @Test
  void waiterIsNotGrantedTheLockAfterItsWait() {
    LeaseId holder = cluster.lease(2_000);
    cluster.lock("l", holder);
    TicketId late = enqueueKept("l", leaseA, 3_000);
    TicketId patient = enqueueKept("l", leaseB, 30_000);
    cluster.after(10_000).tick();
    assertEquals(new TicketEnded(late), cluster.view().ticket(late));
    assertInstanceOf(LockGranted.class, cluster.view().ticket(patient));
  }

  /** The node that holds the request open cancels it when the client disconnects. */
  @Test
  void cancelledRequestIsNotGrantedTheLock() {
    long token = cluster.lock("l", leaseA).token();
    TicketId ticket = enqueue("l", leaseB, 60_000).ticket();
    assertEquals(
        new WaitCancelled(false), cluster.apply(new CancelWait(LockName.lock(b("l")), ticket)));
    assertEquals(
        new TicketEnded(ticket), cluster.apply(new CancelWait(LockName.lock(b("l")), ticket)));
    cluster.apply(release("l", token));
    assertEquals(0, cluster.holderToken("l"));
  }

  /** The lock was granted before the node noticed that the client had disconnected. */
  @Test
  void cancelAfterTheGrantReleasesTheLock() {
    long token = cluster.lock("l", leaseA).token();
    TicketId ticket = enqueue("l", leaseB, 60_000).ticket();
    TicketId next = enqueue("l", leaseC, 60_000).ticket();
    cluster.apply(release("l", token));
    assertEquals(
        new WaitCancelled(true), cluster.apply(new CancelWait(LockName.lock(b("l")), ticket)));
    assertInstanceOf(LockGranted.class, cluster.view().ticket(next));
  }

  /** A retry stops waiting, but the client may already know of the grant from its first attempt. */
  @Test
  void cancelKeepsTheGrantIfRequested() {
    long token = cluster.lock("l", leaseA).token();
    TicketId ticket = enqueue("l", leaseB, 60_000).ticket();
    TicketId next = enqueue("l", leaseC, 60_000).ticket();
    cluster.apply(release("l", token));
    LockGranted granted =
        assertInstanceOf(
            LockGranted.class,
            cluster.apply(new CancelWait(LockName.lock(b("l")), ticket, true, ticket.nonce())));
    assertEquals(ticket, granted.ticket());
    assertEquals(granted.token(), cluster.holderToken("l"));
    assertEquals(
        new WaitCancelled(false),
        cluster.apply(new CancelWait(LockName.lock(b("l")), next, true, next.nonce())));
  }

  @Test
  void cancelWithAWrongTicketIsRefused() {
    cluster.lock("l", leaseA);
    TicketId ticket = enqueue("l", leaseB, 60_000).ticket();
    assertEquals(
        new TicketNotFound(ticket),
        cluster.apply(new CancelWait(LockName.lock(b("other")), ticket)));
    TicketId unknown = new TicketId(1_000_000, 1);
    assertEquals(
        new TicketNotFound(unknown), cluster.apply(new CancelWait(LockName.lock(b("l")), unknown)));
    assertInstanceOf(LockQueued.class, cluster.view().ticket(ticket));
  }

  /** Waiters with an idempotency key stay. */
  @Test
  void waitersOfANodeLeaveTheQueueAfter3sOfSilence() {
    cluster.lock("l", leaseA);
    Server otherServer = new Server(new NodeId("n2"), 1);
    TicketId lost = enqueue("l", leaseB, 60_000).ticket();
    TicketId kept = enqueueKept("l", leaseC, 60_000);
    LeaseId leaseD = cluster.lease(60_000);
    TicketId ofOtherServer =
        cluster
            .apply(
                LockQueued.class,
                AcquireRequests.exclusive(
                    b("l"), new ExistingLease(leaseD), "o", 60_000, otherServer, false, 1))
            .ticket();
    cluster.after(3_000).apply(new ServerAlive(otherServer));
    assertInstanceOf(LockQueued.class, cluster.view().ticket(lost));
    assertEquals(cluster.now, cluster.machine.nextDueMillis());
    cluster.after(1).tick();
    assertEquals(new TicketEnded(lost), cluster.view().ticket(lost));
    assertInstanceOf(LockQueued.class, cluster.view().ticket(kept));
    assertInstanceOf(LockQueued.class, cluster.view().ticket(ofOtherServer));
    cluster.after(2_999).tick();
    assertInstanceOf(LockQueued.class, cluster.view().ticket(ofOtherServer));
    cluster.after(1).tick();
    assertEquals(new TicketEnded(ofOtherServer), cluster.view().ticket(ofOtherServer));
  }

  private LockAcquire request(LeaseId lease, long waitMillis, long queueTtlMillis, long nonce) {
    return new LockAcquire(
        List.of(LockName.lock(b("l"))),
        new ExistingLease(lease),
        LockRequest.of(LockMode.EXCLUSIVE, "o").withWait(waitMillis),
        queueTtlMillis,
        new Server(SERVER.node(), nonce),
        queueTtlMillis > 0,
        nonce,
        false);
  }

  private Result cancel(TicketId ticket, long nonce) {
    return cluster.apply(new CancelWait(LockName.lock(b("l")), ticket, false, nonce));
  }

  @Test
  void keptTicketOutlivesTheRequestThatCreatedIt() {
    cluster.lock("l", leaseA);
    TicketId ticket = cluster.apply(LockQueued.class, request(leaseB, 20_000, 0, 1)).ticket();
    assertEquals(ticket, cluster.apply(LockQueued.class, request(leaseB, 0, 5_000, 2)).ticket());
    LockQueued remaining = assertInstanceOf(LockQueued.class, cancel(ticket, 1));
    assertEquals(
        5_000,
        remaining.remainingWaitMillis(),
        "the wait of the cancelled request no longer counts");
    assertInstanceOf(LockQueued.class, cancel(ticket, 1), "a repeated cancel changes nothing");
    cluster.after(5_000).tick();
    assertInstanceOf(LockQueued.class, cluster.view().ticket(ticket));
    cluster.after(1).tick();
    assertEquals(new TicketEnded(ticket), cluster.view().ticket(ticket));
  }

  @Test
  void ticketEndsWhenItsLastRequestIsCancelled() {
    cluster.lock("l", leaseA);
    for (long first : new long[] {1, 2}) {
      TicketId ticket = cluster.apply(LockQueued.class, request(leaseB, 20_000, 0, 1)).ticket();
      cluster.apply(LockQueued.class, request(leaseB, 1_000, 0, 2));
      assertInstanceOf(LockQueued.class, cancel(ticket, first));
      assertEquals(new WaitCancelled(false), cancel(ticket, 3 - first));
    }
  }

  @Test
  void ticketOutlivesOneOfTwoNodesThatWait() {
    cluster.lock("l", leaseA);
    TicketId ticket = cluster.apply(LockQueued.class, request(leaseB, 20_000, 0, 1)).ticket();
    cluster.apply(LockQueued.class, request(leaseB, 20_000, 0, 2));
    cluster.after(3_000).apply(new ServerAlive(new Server(SERVER.node(), 1)));
    cluster.after(1).tick();
    assertInstanceOf(LockQueued.class, cluster.view().ticket(ticket));
    cluster.apply(new ServerGone(new Server(SERVER.node(), 1)));
    assertEquals(new TicketEnded(ticket), cluster.view().ticket(ticket));
  }

  /**
   * A client repeats its request after its connection was lost. The end of the first request must
   * not release the grant.
   */
  @Test
  void cancelOfAnEarlierRequestKeepsTheGrant() {
    long token = cluster.lock("l", leaseA).token();
    TicketId ticket = cluster.apply(LockQueued.class, request(leaseB, 20_000, 0, 1)).ticket();
    cluster.apply(LockQueued.class, request(leaseB, 20_000, 0, 2));
    cluster.apply(release("l", token));
    assertInstanceOf(LockGranted.class, cancel(ticket, 1));
    cluster.apply(LockGranted.class, request(leaseB, 0, 0, 3));
    assertInstanceOf(LockGranted.class, cancel(ticket, 2));
    assertEquals(new WaitCancelled(true), cancel(ticket, 3));
    assertEquals(0, cluster.holderToken("l"));
  }

  @Test
  void waitersOfAStoppedNodeLeaveTheQueue() {
    long token = cluster.lock("l", leaseA).token();
    TicketId lost = enqueue("l", leaseB, 60_000).ticket();
    TicketId kept = enqueueKept("l", leaseC, 60_000);
    cluster.apply(new ServerGone(SERVER));
    assertEquals(new TicketEnded(lost), cluster.view().ticket(lost));
    cluster.apply(release("l", token));
    assertInstanceOf(LockGranted.class, cluster.view().ticket(kept));
  }

  @Test
  void restartedNodeDoesNotKeepItsEarlierWaiters() {
    cluster.lock("l", leaseA);
    TicketId ticket = enqueue("l", leaseB, 60_000).ticket();
    cluster.after(2_000).apply(new ServerAlive(new Server(SERVER.node(), 2)));
    cluster.after(1_001).tick();
    assertEquals(new TicketEnded(ticket), cluster.view().ticket(ticket));
  }

  @Test
  void waiterWhoseLeaseEndsInTheSameEntryIsSkipped() {
    LeaseId first = cluster.lease(5_000);
    LeaseId second = cluster.lease(5_000);
    long token = cluster.lock("l", first).token();
    TicketId skipped = enqueue("l", second, 60_000).ticket();
    TicketId next = enqueue("l", leaseA, 60_000).ticket();
    cluster.after(3_000).apply(new ServerAlive(SERVER));
    cluster.after(2_001).tick();
    assertEquals(new TicketEnded(skipped), cluster.view().ticket(skipped));
    LockGranted granted = (LockGranted) cluster.view().ticket(next);
    assertTrue(granted.token() > token);
    for (long revision = token + 1; revision <= cluster.revision(); revision++) {
      assertTrue(
          cluster.events(revision).stream()
              .noneMatch(event ->
                  event instanceof Event.OfLock lock
                      && second.equals(lock.lease())
                      && lock.change() == Event.LockChange.ACQUIRED),
          "the ended lease never held the lock");
    }
  }
}

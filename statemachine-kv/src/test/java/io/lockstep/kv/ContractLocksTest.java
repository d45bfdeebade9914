package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.SERVER;
import static io.lockstep.kv.TestMachine.acquire;
import static io.lockstep.kv.TestMachine.acquireOwn;
import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestMachine.put;
import static io.lockstep.kv.TestMachine.release;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.AcquireRequests;
import io.lockstep.kv.command.Command.CancelWait;
import io.lockstep.kv.command.Command.LeaseRevoke;
import io.lockstep.kv.command.Command.LockRelease;
import io.lockstep.kv.command.Command.ServerAlive;
import io.lockstep.kv.command.Failure.GrantForgotten;
import io.lockstep.kv.command.Failure.GrantLost;
import io.lockstep.kv.command.Failure.KeyLengthInvalid;
import io.lockstep.kv.command.Failure.LeaseEnded;
import io.lockstep.kv.command.Failure.LeaseNotFound;
import io.lockstep.kv.command.Failure.LockHeld;
import io.lockstep.kv.command.Failure.NotHolder;
import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.GrantReference.ByLease;
import io.lockstep.kv.command.HolderInfo;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource.ExistingLease;
import io.lockstep.kv.command.LockBusyReason;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.RenewalResult.Refused;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.command.Result.LockQueued;
import io.lockstep.kv.command.Result.LockReleased;
import io.lockstep.kv.command.TicketId;
import io.lockstep.kv.lock.LockView;
import io.lockstep.kv.watch.Event;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Contract (Locks): grants, queues and releases. */
class ContractLocksTest {
  private final TestMachine cluster = new TestMachine();
  private final LeaseId leaseA = cluster.lease(60_000);
  private final LeaseId leaseB = cluster.lease(60_000);
  private final LeaseId leaseC = cluster.lease(60_000);

  private LockQueued enqueue(String lock, LeaseId lease, long waitMillis) {
    return cluster.apply(LockQueued.class, acquire(lock, lease, waitMillis));
  }

  @Test
  void locksAreGrantedInTheOrderOfRequests() {
    long first = cluster.lock("l", leaseA).token();
    LockQueued second = enqueue("l", leaseB, 60_000);
    LockQueued third = enqueue("l", leaseC, 60_000);
    assertEquals(1, second.position());
    assertEquals(2, third.position());
    cluster.apply(release("l", first));
    LockGranted granted = (LockGranted) cluster.view().ticket(second.ticket());
    assertEquals(leaseB, granted.lease());
    assertEquals(1, ((LockQueued) cluster.view().ticket(third.ticket())).position());
    cluster.apply(release("l", granted.token()));
    assertEquals(leaseC, ((LockGranted) cluster.view().ticket(third.ticket())).lease());
  }

  /**
   * A lease that was created for a lock ends when that lock is released. Releasing another lock
   * does not end it.
   */
  @Test
  void releaseOfALaterLockKeepsTheLease() {
    LockGranted first = cluster.apply(LockGranted.class, acquireOwn("l", 60_000, 0));
    LockGranted added = cluster.lock("more", first.lease());
    cluster.apply(release("more", added.token()));
    assertEquals(first.lease(), cluster.lock("l", first.lease()).lease(), "the lease runs on");
    assertEquals(
        first.token(), cluster.lock("l", first.lease()).token(), "the first lock is still held");
    LockGranted repeated = cluster.lock("more", first.lease());
    assertTrue(repeated.token() > added.token(), "the later lock was released");
    cluster.apply(release("l", first.token()));
    assertEquals(0, cluster.holderToken("more"), "everything on the lease ends with it");
  }

  @Test
  void tryOfAHeldLockReportsItsHolder() {
    long token = cluster.lock("l", leaseA).token();
    cluster.after(1_000);
    HolderInfo holder = new HolderInfo("owner", token, leaseA, token, 59_000);
    assertEquals(
        new LockHeld(LockBusyReason.HELD, holder, 59_001, 0),
        cluster.apply(acquire("l", leaseB, 0)));
    enqueue("l", leaseB, 10_000);
    assertEquals(
        new LockHeld(LockBusyReason.QUEUED, holder, 59_001, 1),
        cluster.apply(acquire("l", leaseC, 0)));
  }

  @Test
  void leaseMadeForTheLockStartsAtTheGrantAndEndsWithTheRelease() {
    long token = cluster.lock("l", leaseA).token();
    LockQueued queued = cluster.apply(LockQueued.class, acquireOwn("l", 5_000, 60_000));
    assertNull(queued.lease());
    LeaseId own = new LeaseId(queued.ticket().index(), queued.ticket().nonce());
    assertEquals(new Refused(new LeaseNotFound(own)), cluster.renewLease(own));
    for (int i = 0; i < 10; i++) {
      cluster.after(2_000).apply(new ServerAlive(SERVER));
    }
    cluster.apply(release("l", token));
    LockGranted granted = (LockGranted) cluster.view().ticket(queued.ticket());
    assertEquals(5_000, granted.expiresInMillis());
    assertEquals(own, granted.lease());
    cluster.apply(put("k", "v", own));
    cluster.apply(release("l", granted.token()));
    assertInstanceOf(LeaseEnded.class, cluster.view().missingLeaseFailure(own));
    assertNull(cluster.value("k"), "the key on the lease ended with it");
  }

  @Test
  void expiredLeaseFreesItsLock() {
    LockGranted granted = cluster.apply(LockGranted.class, acquireOwn("l", 5_000, 0));
    cluster.after(5_001).tick();
    assertEquals(0, cluster.holderToken("l"));
    assertEquals(new GrantLost(granted.token()), cluster.apply(release("l", granted.token())));
  }

  /** Repeated requests are not counted: one release frees the lock. */
  @Test
  void repeatedRequestGetsTheSameGrantOrTicket() {
    LockGranted first = cluster.lock("l", leaseA);
    long before = cluster.revision();
    cluster.after(1_000);
    LockGranted repeated = cluster.apply(LockGranted.class, acquire("l", leaseA, 0));
    assertEquals(first.token(), repeated.token());
    assertEquals(59_000, repeated.expiresInMillis());
    LockQueued waiting = enqueue("l", leaseB, 10_000);
    cluster.after(1_000);
    assertEquals(waiting.ticket(), enqueue("l", leaseB, 20_000).ticket());
    assertEquals(before + 1, cluster.revision());
    assertEquals(20_000, remainingWaitOf(waiting.ticket()));
    enqueue("l", leaseB, 1_000);
    assertEquals(
        20_000, remainingWaitOf(waiting.ticket()), "a repeated request does not shorten the wait");
    cluster.apply(release("l", first.token()));
    assertEquals(leaseB, cluster.view().lock(LockName.lock(b("l")), 1).holder().lease());
  }

  private long remainingWaitOf(TicketId ticket) {
    return ((LockQueued) cluster.view().ticket(ticket)).remainingWaitMillis();
  }

  /** An idle cluster does not write entries just to remove idle locks. */
  @Test
  void idleLocksNeedNoTimer() {
    cluster.apply(release("l", cluster.lock("l", leaseA).token()));
    cluster.apply(new LeaseRevoke(leaseA));
    cluster.apply(new LeaseRevoke(leaseB));
    cluster.apply(new LeaseRevoke(leaseC));
    assertEquals(Long.MAX_VALUE, cluster.machine.nextDueMillis());
  }

  @Test
  void viewOfALockShowsItsHolderAndQueue() {
    long token = cluster.lock("l", leaseA).token();
    cluster.after(1_000);
    TicketId first = enqueue("l", leaseB, 10_000).ticket();
    TicketId second = cluster.apply(LockQueued.class, acquireOwn("l", 5_000, 9_000)).ticket();
    cluster.after(500).tick();
    LockView view = cluster.view().lock(LockName.lock(b("l")), 1);
    assertEquals(new HolderInfo("owner", token, leaseA, token, 58_500), view.holder());
    assertEquals(1_500, view.heldForMillis());
    assertEquals(2, view.queueLength());
    assertEquals(
        List.of(
            new LockView.WaiterView(
                first, LockMode.EXCLUSIVE, "owner", leaseB, 500, 0, 9_500, List.of(7L), false)),
        view.queue());
    assertEquals(
        new LockView.WaiterView(
            second, LockMode.EXCLUSIVE, "owner", null, 500, 0, 8_500, List.of(7L), false),
        cluster.view().lock(LockName.lock(b("l")), 5).queue().get(1));
    assertEquals(1, cluster.view().metrics().locksHeld());
    assertEquals(2, cluster.view().metrics().waiters());
  }

  @Test
  void emptyNameAndUnknownLeaseAreRefused() {
    assertEquals(
        new KeyLengthInvalid(1024),
        cluster.apply(
            AcquireRequests.exclusive(
                Bytes.EMPTY, new ExistingLease(leaseA), "o", 0, SERVER, false, 1)));
    LeaseId unknown = new LeaseId(1_000_000, 1);
    assertEquals(new LeaseNotFound(unknown), cluster.apply(acquire("l", unknown, 0)));
    assertEquals(0, cluster.view().metrics().locksHeld());
  }

  @Test
  void eachChangeOfALockOrItsQueueRaisesTheRevision() {
    long start = cluster.revision();
    long token = cluster.lock("l", leaseA).token();
    TicketId ticket = enqueue("l", leaseB, 60_000).ticket();
    cluster.apply(new CancelWait(LockName.lock(b("l")), ticket));
    enqueue("l", leaseC, 60_000);
    cluster.apply(release("l", token));
    assertEquals(start + 5, cluster.revision());
    List<Event> last = cluster.events(cluster.revision());
    assertEquals(2, last.size(), "a release and the next grant");
    assertNotEquals(token, cluster.holderToken("l"));
  }

  /** A lock remembers its last 16 grants. */
  @Test
  void releaseOfAForgottenGrantGetsGrantForgotten() {
    TestMachine newest = TestMachine.newest();
    LeaseId lease = newest.lease(60_000);
    long first = newest.lock("l", lease).token();
    newest.apply(LockReleased.class, release("l", first));
    for (int i = 0; i < 15; i++) {
      newest.apply(LockReleased.class, release("l", newest.lock("l", lease).token()));
    }
    assertEquals(first, newest.apply(LockReleased.class, release("l", first)).token());
    newest.apply(LockReleased.class, release("l", newest.lock("l", lease).token()));
    assertEquals(new GrantForgotten(null), newest.apply(release("l", first)));
    long futureToken = newest.revision() + 1;
    assertInstanceOf(NotHolder.class, newest.apply(release("l", futureToken)));
    long held = newest.lock("l", lease).token();
    GrantReference wrongLease = new ByLease(newest.lease(60_000));
    HolderInfo holder =
        newest.apply(GrantForgotten.class, new LockRelease(b("l"), wrongLease)).holder();
    assertEquals(
        held,
        Objects.requireNonNull(holder).token(),
        "the refusal of a wrong lease names the holder");
  }
}

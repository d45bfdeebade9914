package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.SERVER;
import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestMachine.release;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Command.ConfirmWaiter;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Command.LockRelease;
import io.lockstep.kv.command.Command.ServerAlive;
import io.lockstep.kv.command.Command.Transfer;
import io.lockstep.kv.command.Failure.LockHeld;
import io.lockstep.kv.command.Failure.TicketEnded;
import io.lockstep.kv.command.GrantReference.ByToken;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource.OwnLease;
import io.lockstep.kv.command.LockBusyReason;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.command.Result.LockQueued;
import io.lockstep.kv.command.Result.Transferred;
import io.lockstep.kv.command.Server;
import io.lockstep.kv.command.TicketId;
import io.lockstep.raft.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Contract (Locks): a lock is granted to a waiter only after its node has confirmed that the client
 * is still connected.
 */
class ContractWaiterConfirmationTest {
  private static final LockName LOCK = LockName.lock(b("l"));
  private static final LockName ELECTION = LockName.election(b("election"));
  private static final Server OTHER_SERVER = new Server(new NodeId("n2"), 1);

  private final TestMachine cluster = new TestMachine();
  private long nextNonce = 100;

  private LockAcquire request(
      LockName name, LockMode mode, String owner, Server server, boolean keyed) {
    OwnLease holder = new OwnLease(60_000);
    return new LockAcquire(
        List.of(name),
        holder,
        LockRequest.of(mode, owner).withWait(30_000),
        0,
        server,
        keyed,
        nextNonce++,
        true);
  }

  private TicketId enqueue(Server server) {
    return enqueue(LOCK, LockMode.EXCLUSIVE, "w", server, false);
  }

  private TicketId enqueue(
      LockName name, LockMode mode, String owner, Server server, boolean keyed) {
    return cluster.apply(LockQueued.class, request(name, mode, owner, server, keyed)).ticket();
  }

  private Result confirm(TicketId ticket, Server server) {
    return cluster.apply(new ConfirmWaiter(LOCK, ticket, server, true));
  }

  private long holdLock() {
    LeaseId lease = cluster.lease(600_000);
    return cluster.lock("l", lease).token();
  }

  @Test
  void freeLockIsGrantedWhenItsNodeConfirmsTheFirstWaiter() {
    long token = holdLock();
    TicketId first = enqueue(SERVER);
    TicketId second = enqueue(OTHER_SERVER);
    cluster.apply(release("l", token));
    assertEquals(0, cluster.holderToken("l"), "not granted before the confirmation");
    assertTrue(cluster.view().waiters().needsConfirmation(first));
    assertInstanceOf(
        LockQueued.class, confirm(second, OTHER_SERVER), "the second waiter is not next");
    LockGranted granted = assertInstanceOf(LockGranted.class, confirm(first, SERVER));
    assertEquals(cluster.revision(), granted.token());
    assertTrue(granted.token() > token);
    assertEquals(granted, confirm(first, SERVER), "a repeated confirmation changes nothing");
  }

  /**
   * The next waiter gets the lock after a second. It does not have to wait until the lease of the
   * disconnected client expires.
   */
  @Test
  void waitersOfASilentNodeAreSkippedAfterASecond() {
    long token = holdLock();
    TicketId first = enqueue(SERVER);
    TicketId second = enqueue(SERVER);
    TicketId connected = enqueue(OTHER_SERVER);
    cluster.apply(release("l", token));
    cluster.after(1_000).tick();
    assertTrue(cluster.view().waiters().needsConfirmation(first));
    assertInstanceOf(LockQueued.class, confirm(connected, OTHER_SERVER));
    cluster.after(1).tick();
    assertTrue(
        cluster.view().lock(LockName.lock(b("l")), 3).queue().get(1).disconnected(),
        "all waiters of the silent node are disconnected");
    assertInstanceOf(LockGranted.class, confirm(connected, OTHER_SERVER));
    assertInstanceOf(
        LockQueued.class, confirm(second, SERVER), "it has its earlier position again");
    assertInstanceOf(LockQueued.class, confirm(first, SERVER));
    cluster.apply(release("l", cluster.holderToken("l")));
    assertInstanceOf(LockQueued.class, confirm(second, SERVER));
    assertInstanceOf(LockGranted.class, confirm(first, SERVER));
  }

  @Test
  void nodeThatReportsLosesOnlyTheUnconfirmedWaiter() {
    long token = holdLock();
    enqueue(SERVER);
    TicketId second = enqueue(SERVER);
    cluster.apply(release("l", token));
    cluster.after(500).apply(new ServerAlive(SERVER));
    cluster.after(501).tick();
    assertInstanceOf(LockGranted.class, confirm(second, SERVER));
  }

  /** A client with an idempotency key may reconnect. Until it does, others can overtake it. */
  @Test
  void disconnectedClientWithAKeyIsSkippedUntilItReturns() {
    long token = holdLock();
    TicketId disconnected = enqueue(LOCK, LockMode.EXCLUSIVE, "w", SERVER, true);
    cluster.apply(LockQueued.class, new ConfirmWaiter(LOCK, disconnected, SERVER, false));
    cluster.apply(release("l", token));
    assertNull(cluster.view().lock(LockName.lock(b("l")), 1).holder());
    LockGranted other =
        cluster.apply(
            LockGranted.class, request(LOCK, LockMode.EXCLUSIVE, "n", OTHER_SERVER, false));
    assertInstanceOf(
        LockQueued.class,
        confirm(disconnected, OTHER_SERVER),
        "the client returns through another node");
    cluster.apply(release("l", other.token()));
    assertInstanceOf(LockGranted.class, confirm(disconnected, OTHER_SERVER));
  }

  @Test
  void tryDuringAConfirmationReportsTheRemainingTime() {
    long token = holdLock();
    TicketId unconfirmed = enqueue(SERVER);
    cluster.apply(release("l", token));
    cluster.after(300);
    LockAcquire tryOnce = TestMachine.acquireOwn("l", 5_000, 0);
    assertEquals(new LockHeld(LockBusyReason.RESERVED, null, 701, 1), cluster.apply(tryOnce));
    cluster.after(701);
    assertInstanceOf(
        LockGranted.class, cluster.apply(tryOnce), "the time for the confirmation has passed");
    cluster.after(30_000).tick();
    assertEquals(new TicketEnded(unconfirmed), cluster.view().ticket(unconfirmed));
  }

  @Test
  void sharedWaitersAreConfirmedTogetherAndGetDifferentTokens() {
    long token = holdLock();
    List<TicketId> readers = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      readers.add(enqueue(LOCK, LockMode.SHARED, "r", i == 1 ? OTHER_SERVER : SERVER, false));
    }
    TicketId writer = enqueue(SERVER);
    cluster.apply(release("l", token));
    LockGranted last = assertInstanceOf(LockGranted.class, confirm(readers.get(2), SERVER));
    LockGranted first = assertInstanceOf(LockGranted.class, confirm(readers.get(0), SERVER));
    assertNotEquals(last.token(), first.token());
    assertInstanceOf(LockQueued.class, confirm(writer, SERVER));
    cluster.after(1_001).tick();
    cluster.apply(release("l", first.token()));
    cluster.apply(release("l", last.token()));
    assertInstanceOf(
        LockGranted.class, confirm(writer, SERVER), "the unconfirmed reader is skipped");
  }

  @Test
  void sharedTicketsAreGrantedWithoutAConfirmation() {
    long token = holdLock();
    TicketId waiter = enqueue(LOCK, LockMode.SHARED, "r", SERVER, false);
    TicketId firstTicket = enqueueSharedTicket(1);
    TicketId secondTicket = enqueueSharedTicket(2);
    cluster.apply(release("l", token));
    assertInstanceOf(LockGranted.class, cluster.view().ticket(firstTicket));
    assertInstanceOf(LockGranted.class, cluster.view().ticket(secondTicket));
    assertInstanceOf(LockGranted.class, confirm(waiter, SERVER));
    assertEquals(3, cluster.view().lock(LockName.lock(b("l")), 5).holderCount());
  }

  private TicketId enqueueSharedTicket(long nonce) {
    LockAcquire acquire =
        new LockAcquire(
            List.of(LOCK),
            new OwnLease(9_000),
            LockRequest.of(LockMode.SHARED, "t"),
            60_000,
            SERVER,
            true,
            nonce,
            false);
    return cluster.apply(LockQueued.class, acquire).ticket();
  }

  /** Each time a waiter is confirmed, the confirmation of another one can start. */
  @Test
  void atMost64SharedWaitersAreConfirmedAtATime() {
    long token = holdLock();
    List<TicketId> readers = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      readers.add(enqueue(LOCK, LockMode.SHARED, "r", SERVER, false));
    }
    cluster.apply(release("l", token));
    assertEquals(64, readers.stream().filter(cluster.view().waiters()::needsConfirmation).count());
    for (TicketId reader : readers) {
      assertTrue(cluster.view().waiters().needsConfirmation(reader), reader::toString);
      assertInstanceOf(LockGranted.class, confirm(reader, SERVER));
    }
    assertEquals(100, cluster.view().lock(LockName.lock(b("l")), 1).holderCount());
  }

  @Test
  void electionIsTransferredToACandidateThatIsConfirmed() {
    LockAcquire campaign = request(ELECTION, LockMode.EXCLUSIVE, "one", SERVER, false);
    long token = cluster.apply(LockGranted.class, campaign).token();
    TicketId two = enqueue(ELECTION, LockMode.EXCLUSIVE, "two", SERVER, false);
    TicketId three = enqueue(ELECTION, LockMode.EXCLUSIVE, "three", OTHER_SERVER, false);
    Transfer transfer = new Transfer(ELECTION, new ByToken(token), "three");
    assertEquals(new Transferred(ELECTION, 0, "three"), cluster.apply(transfer));
    assertInstanceOf(
        LockQueued.class, cluster.apply(new ConfirmWaiter(ELECTION, two, SERVER, true)));
    LockGranted winner =
        cluster.apply(LockGranted.class, new ConfirmWaiter(ELECTION, three, OTHER_SERVER, true));
    TicketId four = enqueue(ELECTION, LockMode.EXCLUSIVE, "four", OTHER_SERVER, false);
    cluster.apply(new Transfer(ELECTION, new ByToken(winner.token()), "four"));
    cluster.after(1_001).tick();
    assertTrue(cluster.view().waiters().needsConfirmation(four), "it was not confirmed in time");
    assertInstanceOf(
        LockGranted.class,
        cluster.apply(new ConfirmWaiter(ELECTION, two, SERVER, true)),
        "it is next");
  }

  @Test
  void severalLocksAreGrantedWithOneConfirmation() {
    long token = holdLock();
    LockName otherLock = LockName.lock(b("m"));
    LockAcquire both =
        new LockAcquire(
            List.of(LOCK, otherLock),
            new OwnLease(9_000),
            LockRequest.of(LockMode.EXCLUSIVE, "both").withWait(30_000),
            0,
            SERVER,
            false,
            5,
            true);
    TicketId ticket = cluster.apply(LockQueued.class, both).ticket();
    TicketId behind = enqueue(otherLock, LockMode.EXCLUSIVE, "behind", OTHER_SERVER, false);
    cluster.apply(release("l", token));
    LockGranted granted =
        cluster.apply(LockGranted.class, new ConfirmWaiter(otherLock, ticket, SERVER, true));
    assertEquals(List.of(otherLock), granted.otherNames());
    cluster.apply(new LockRelease(LOCK, new ByToken(granted.token())));
    assertInstanceOf(
        LockGranted.class, cluster.apply(new ConfirmWaiter(otherLock, behind, OTHER_SERVER, true)));
  }
}

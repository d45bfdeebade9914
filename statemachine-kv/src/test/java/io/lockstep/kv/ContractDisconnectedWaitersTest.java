package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.SERVER;
import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestMachine.release;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Command.ConfirmWaiter;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Command.LockRelease;
import io.lockstep.kv.command.Command.Renew;
import io.lockstep.kv.command.Command.ServerAlive;
import io.lockstep.kv.command.Command.Transfer;
import io.lockstep.kv.command.Failure.LockHeld;
import io.lockstep.kv.command.GrantReference.ByToken;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource;
import io.lockstep.kv.command.LeaseSource.ExistingLease;
import io.lockstep.kv.command.LeaseSource.OwnLease;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.command.Result.LockQueued;
import io.lockstep.kv.command.Server;
import io.lockstep.kv.command.TicketId;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Contract (Locks): waiters that need a confirmation before a grant. A disconnected waiter does not
 * delay others, and a connected one does not lose its position.
 */
class ContractDisconnectedWaitersTest {
  private static final LockName LOCK = LockName.lock(b("l"));
  private static final LockName ELECTION = LockName.election(b("election"));
  private static final Server OTHER_SERVER = new Server(new NodeId("n2"), 1);

  private TestMachine cluster = new TestMachine();
  private long nextNonce = 100;

  private LockAcquire request(LeaseSource holder, LockMode mode, Server server, boolean keyed) {
    return new LockAcquire(
        List.of(LOCK),
        holder,
        LockRequest.of(mode, "o").withWait(60_000),
        0,
        server,
        keyed,
        nextNonce++,
        true);
  }

  private LockAcquire request(Server server, boolean keyed) {
    return request(new OwnLease(60_000), LockMode.EXCLUSIVE, server, keyed);
  }

  /** Builds a request for a ticket that expires if it is not polled for a second. */
  private LockAcquire ticketRequest(ExistingLease lease) {
    return new LockAcquire(
        List.of(LOCK),
        lease,
        LockRequest.of(LockMode.EXCLUSIVE, "o"),
        1_000,
        SERVER,
        true,
        nextNonce++,
        false);
  }

  private TicketId enqueue(LockAcquire acquire) {
    return cluster.apply(LockQueued.class, acquire).ticket();
  }

  private long holdLock() {
    return cluster.lock("l", cluster.lease(86_000_000)).token();
  }

  private void reportDisconnected(LockName name, TicketId ticket) {
    cluster.apply(new ConfirmWaiter(name, ticket, SERVER, false));
  }

  /**
   * While a candidate waits to be confirmed, another one with a higher priority is elected. The
   * first candidate then requests a ticket through another node and polls it. No node ever confirms
   * that candidate.
   */
  @Test
  void candidateThatPollsItsTicketWinsTheVacantElection() {
    ExistingLease lease = new ExistingLease(cluster.lease(86_000_000));
    long token = cluster.apply(LockGranted.class, campaign("one", 0)).token();
    LockRequest request = LockRequest.of(LockMode.EXCLUSIVE, "mine");
    LockAcquire confirmable = campaign(lease, request.withWait(60_000), 0).confirmable(true);
    TicketId ticket = cluster.apply(LockQueued.class, confirmable).ticket();
    cluster.apply(new LockRelease(ELECTION, new ByToken(token)));
    assertTrue(cluster.view().waiters().needsConfirmation(ticket));
    LockAcquire higherPriority =
        campaign(new OwnLease(60_000), LockRequest.candidate("better", 9, Bytes.EMPTY), 60_000);
    long higherToken = cluster.apply(LockGranted.class, higherPriority).token();
    LockAcquire polled = campaign(lease, request, 60_000);
    assertEquals(ticket, cluster.apply(LockQueued.class, polled).ticket());
    assertFalse(
        cluster.view().waiters().needsConfirmation(ticket),
        "a ticket that is polled needs no confirmation");
    cluster.after(1_001).tick();
    cluster.apply(new LockRelease(ELECTION, new ByToken(higherToken)));
    for (int i = 0; i < 120; i++) {
      cluster.after(30_000).apply(new Renew(List.of(new Renewal.OfTicket(ELECTION, ticket))));
    }
    assertInstanceOf(
        LockGranted.class, cluster.view().ticket(ticket), "the election stayed vacant for an hour");
  }

  /**
   * Each lease sent two requests with idempotency keys, and the node has reported that both
   * connections are closed. Only the last client is connected.
   */
  @Test
  void waitersWithoutConnectionsAreSkippedAtOnce() {
    long token = holdLock();
    for (int i = 0; i < 20; i++) {
      ExistingLease holder = new ExistingLease(cluster.lease(86_000_000));
      TicketId disconnected = enqueue(request(holder, LockMode.EXCLUSIVE, SERVER, true));
      assertEquals(disconnected, enqueue(request(holder, LockMode.EXCLUSIVE, SERVER, true)));
      reportDisconnected(LOCK, disconnected);
      reportDisconnected(LOCK, disconnected);
    }
    TicketId connected = enqueue(request(SERVER, false));
    cluster.apply(release("l", token));
    long freeMillis = 0;
    while (!(cluster.apply(new ConfirmWaiter(LOCK, connected, SERVER, true))
        instanceof LockGranted)) {
      cluster.after(100);
      freeMillis += 100;
    }
    assertTrue(
        freeMillis <= 1_100, "the lock was free for " + freeMillis + " ms while a client waited");
  }

  /**
   * Like {@code nodeThatReportsLosesOnlyTheUnconfirmedWaiter} in {@link
   * ContractWaiterConfirmationTest}, but for clients with idempotency keys.
   */
  @Test
  void nodeThatReportsKeepsThePositionsOfClientsWithKeys() {
    long token = holdLock();
    enqueue(request(SERVER, true));
    TicketId second = enqueue(request(SERVER, true));
    TicketId third = enqueue(request(OTHER_SERVER, true));
    cluster.apply(release("l", token));
    cluster.after(500).apply(new ServerAlive(SERVER));
    cluster.after(501).tick();
    assertInstanceOf(
        LockQueued.class, cluster.apply(new ConfirmWaiter(LOCK, third, OTHER_SERVER, true)));
    assertInstanceOf(
        LockGranted.class, cluster.apply(new ConfirmWaiter(LOCK, second, SERVER, true)));
  }

  /**
   * A node reports that it is alive every 500 ms, and a report may be up to 20 ms late. The
   * confirmation timeout is longer than that.
   */
  @Test
  void nodeThatReportsInTimeKeepsThePositionsOfItsClients() {
    long token = holdLock();
    enqueue(request(SERVER, false));
    TicketId second = enqueue(request(SERVER, false));
    TicketId third = enqueue(request(OTHER_SERVER, false));
    cluster.apply(new ServerAlive(SERVER));
    cluster.after(1).apply(release("l", token));
    cluster.after(519).apply(new ServerAlive(SERVER));
    cluster.after(482).tick();
    assertInstanceOf(
        LockQueued.class, cluster.apply(new ConfirmWaiter(LOCK, third, OTHER_SERVER, true)));
    assertInstanceOf(
        LockGranted.class, cluster.apply(new ConfirmWaiter(LOCK, second, SERVER, true)));
  }

  /** The election is vacant for at most a second. */
  @Test
  void retryTimeDuringATransferIsAtMostTheTimeForAConfirmation() {
    LockAcquire first = campaign("one", 0);
    long token = cluster.apply(LockGranted.class, first).token();
    enqueue(campaign("two", 60_000));
    enqueue(campaign("three", 60_000));
    cluster.apply(new Transfer(ELECTION, new ByToken(token), "three"));
    LockHeld held = cluster.apply(LockHeld.class, campaign("four", 0));
    assertTrue(held.retryAfterMillis() <= 1_001, held::toString);
  }

  private LockAcquire campaign(String owner, long wait) {
    return campaign(
            new OwnLease(60_000), LockRequest.of(LockMode.EXCLUSIVE, owner).withWait(wait), 0)
        .confirmable(wait > 0);
  }

  /** Builds a candidate's request. If it keeps a ticket, it goes through another node. */
  private LockAcquire campaign(LeaseSource holder, LockRequest request, long queueTtl) {
    boolean keepsTicket = queueTtl > 0;
    Server server = keepsTicket ? OTHER_SERVER : SERVER;
    return new LockAcquire(
        List.of(ELECTION), holder, request, queueTtl, server, keepsTicket, nextNonce++, false);
  }

  /**
   * The ticket was last polled long ago, and the lease's other request waits at a node that has
   * stopped.
   */
  @Test
  void leaseWithAnExpiredTicketNeedsAConfirmation() {
    long token = holdLock();
    ExistingLease lease = new ExistingLease(cluster.lease(86_000_000));
    TicketId ticket = enqueue(ticketRequest(lease));
    assertEquals(ticket, enqueue(request(lease, LockMode.EXCLUSIVE, SERVER, true)));
    enqueue(request(OTHER_SERVER, true));
    cluster.after(10_000).apply(release("l", token));
    assertEquals(0, cluster.holderToken("l"), "no node has confirmed the waiter");
  }

  /**
   * The ticket has expired, but another request of the same lease has kept the queue position. That
   * request needs a confirmation.
   */
  @Test
  void pollOfAnExpiredTicketReplacesTheConfirmation() {
    long token = holdLock();
    ExistingLease lease = new ExistingLease(cluster.lease(86_000_000));
    TicketId ticket = enqueue(ticketRequest(lease));
    assertEquals(ticket, enqueue(request(lease, LockMode.EXCLUSIVE, SERVER, true)));
    cluster.after(10_000).apply(release("l", token));
    assertTrue(cluster.view().waiters().needsConfirmation(ticket));
    cluster.apply(new Renew(List.of(new Renewal.OfTicket(LOCK, ticket))));
    assertInstanceOf(LockGranted.class, cluster.view().ticket(ticket));
  }

  /**
   * Expires many leases at once, and returns the number of deadline checks. The first lease holds
   * the lock. The others wait for it in shared mode, behind a waiter that does not expire.
   */
  private long deadlineChecksWhenLeasesEnd(int leases, boolean confirmable) {
    DeadlineCounter rules = new DeadlineCounter();
    cluster = new TestMachine(rules);
    List<LeaseId> leaseIds = new ArrayList<>();
    for (int i = 0; i < leases; i++) {
      leaseIds.add(cluster.lease(5_000));
    }
    cluster.lock("l", leaseIds.getFirst());
    enqueue(request(new OwnLease(9_000), LockMode.SHARED, SERVER, true).confirmable(confirmable));
    for (LeaseId lease : leaseIds.subList(1, leases)) {
      enqueue(
          request(new ExistingLease(lease), LockMode.SHARED, SERVER, true)
              .confirmable(confirmable));
    }
    long before = rules.checks;
    cluster.after(5_001).tick();
    return rules.checks - before;
  }

  @Test
  void endOfManyLeasesCostsNoMoreWhileAWaiterMustBeConfirmed() {
    long without = deadlineChecksWhenLeasesEnd(2_000, false);
    long with = deadlineChecksWhenLeasesEnd(2_000, true);
    assertTrue(
        with <= 2 * without,
        with + " checks of deadlines with a confirmation, " + without + " without");
  }
}

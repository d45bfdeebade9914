package io.lockstep.service;

import static io.lockstep.service.CoordinatorFixture.OTHER;
import static io.lockstep.service.CoordinatorFixture.START;
import static io.lockstep.service.CoordinatorFixture.THIRD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.lockstep.kv.command.AcquireRequests;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.ConfirmWaiter;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Command.LockRelease;
import io.lockstep.kv.command.CommandTraits;
import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Server;
import io.lockstep.kv.command.TicketId;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.CoordinatorFixture.Answers;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A release that waits for a confirmation changes nothing for other requests. */
class HandOverOrderTest {
  private static final Bytes LOCK = Bytes.utf8("l");
  private static final Server ELSEWHERE = new Server(OTHER, 3);
  private final CoordinatorFixture node = new CoordinatorFixture();
  private long token;

  @BeforeEach
  void acquireElsewhere() {
    Result held = node.applyElsewhere(acquire("holder", 0, false, 1)).result();
    token = ((Result.LockGranted) held).token();
  }

  private static LockAcquire acquire(String owner, long waitMillis, boolean keyed, long nonce) {
    LeaseSource holder = new LeaseSource.OwnLease(60_000);
    return AcquireRequests.exclusive(LOCK, holder, owner, waitMillis, ELSEWHERE, keyed, nonce)
        .confirmable(true);
  }

  private LockRelease release() {
    return new LockRelease(LOCK, new GrantReference.ByToken(token));
  }

  private static ServiceMessage forward(long id, Request request) {
    return new ServiceMessage.Forward(
        3, id, CommandTraits.of(request.command()).priority(), RequestCodec.encode(request));
  }

  /** The release waits in Raft's queue, whose time is the "queue" of {@code Server-Timing}. */
  @Test
  void deferredReleaseReportsTheQueueTimeOfRaft() {
    node.applyElsewhere(acquire("next", 30_000, false, 2));
    Answers released = node.submit(release(), 5_000);
    node.time.advance(2);
    node.commit();
    assertEquals(node.timing.queueNanos(), released.timing().queueNanos());
  }

  private void confirmForNextLeader(boolean confirmedEarly) {
    node.leader = OTHER;
    LockAcquire acquire = node.acquire("l", 30_000, false).confirmable(true);
    node.coordinator.acquire(
        new Request("t", null, acquire), acquire, node.time.in(35_000), new Answers());
    ServiceMessage.Forward forwarded = node.onlyForward();
    Result queued = node.applyElsewhere(RequestCodec.decode(forwarded.payload())).result();
    TicketId ticket = ((Result.LockQueued) queued).ticket();
    AppliedResult applied = new AppliedResult(2, 2, false, queued);
    node.arrive(OTHER, new ServiceMessage.Answered(START, forwarded.id(), applied, node.timing));
    if (confirmedEarly) {
      LeaseId lease = new LeaseId(ticket.index(), ticket.nonce());
      node.arrive(OTHER, new ServiceMessage.RequestConfirmation(3, 0, lease, ticket));
    }
    // That leader is paused, but stays connected. Another one is elected.
    node.time.advance(500);
    node.leader = THIRD;
    node.sent.clear();
    node.applyElsewhere(release());
    node.time.advance(100);
    List<Command> confirmations =
        node.sent.stream()
            .filter(one -> one.to().equals(THIRD))
            .map(CoordinatorFixture.Sent::message)
            .filter(ServiceMessage.Forward.class::isInstance)
            .map(one -> RequestCodec.decode(((ServiceMessage.Forward) one).payload()).command())
            .filter(ConfirmWaiter.class::isInstance)
            .toList();
    assertEquals(1, confirmations.size(), "the new leader gets a confirmation");
  }

  @Test
  void newLeaderGetsAConfirmationAtOnce() {
    confirmForNextLeader(false);
  }

  @Test
  void newLeaderGetsAConfirmationAtOnceAfterThePreviousLeaderRequestedOne() {
    confirmForNextLeader(true);
  }

  /** A node reports that a client has disconnected, and then sends a new request of its lease. */
  @Test
  void newRequestAfterADisconnectKeepsThePositionOfItsLease() {
    Result leased = node.applyElsewhere(new Command.LeaseGrant(60_000, 1)).result();
    LeaseId lease = ((Result.LeaseGranted) leased).lease();
    Request first = ofLease(lease, "first", 2);
    TicketId ticket = ((Result.LockQueued) node.applyElsewhere(first).result()).ticket();
    Result laterResult = node.applyElsewhere(acquire("later", 30_000, false, 3)).result();
    TicketId later = ((Result.LockQueued) laterResult).ticket();
    Command disconnected = new ConfirmWaiter(LockName.lock(LOCK), ticket, ELSEWHERE, false);
    Request again = ofLease(lease, "again", 4);
    // All arrive before the service loop runs.
    receive(forward(1, new Request("lockstep", null, disconnected)));
    receive(forward(2, again));
    receive(forward(3, new Request("t", null, release())));
    node.time.advance(2);
    List<Class<?>> order =
        node.proposed.stream().<Class<?>>map(one -> one.command().getClass()).toList();
    node.commit();
    assertFalse(node.states.view().waiters().needsConfirmation(later), "it is not next: " + order);
    assertEquals(List.of(ConfirmWaiter.class, LockAcquire.class, LockRelease.class), order);
  }

  /** A client releases the lock and requests it again with the same lease, without a pause. */
  @Test
  void newRequestAfterAReleaseIsQueued() {
    Result leased = node.applyElsewhere(new Command.LeaseGrant(60_000, 1)).result();
    LeaseId lease = ((Result.LeaseGranted) leased).lease();
    node.applyElsewhere(release());
    node.applyElsewhere(ofLease(lease, "first", 2));
    node.applyElsewhere(acquire("next", 30_000, false, 3));
    LockRelease release = new LockRelease(LOCK, new GrantReference.ByLease(lease));
    receive(forward(1, new Request("t", null, release)));
    receive(forward(2, ofLease(lease, "again", 4)));
    node.time.advance(2);
    node.commit();
    Result result =
        node.sent.stream()
            .map(CoordinatorFixture.Sent::message)
            .filter(ServiceMessage.Answered.class::isInstance)
            .map(ServiceMessage.Answered.class::cast)
            .filter(answered -> answered.id() == 2)
            .findFirst()
            .orElseThrow()
            .applied()
            .result();
    assertInstanceOf(Result.LockQueued.class, result, "the lock was granted to the next waiter");
  }

  private static Request ofLease(LeaseId lease, String key, long nonce) {
    LockAcquire acquire =
        AcquireRequests.exclusive(
                LOCK, new LeaseSource.ExistingLease(lease), "next", 30_000, ELSEWHERE, true, nonce)
            .confirmable(true);
    return new Request("t", new RequestKey("t", Bytes.utf8(key), Bytes.EMPTY), acquire);
  }

  private void receive(ServiceMessage message) {
    node.coordinator.onService(OTHER, ServiceCodec.encode(message));
  }
}

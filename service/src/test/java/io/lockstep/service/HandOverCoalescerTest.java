package io.lockstep.service;

import static io.lockstep.service.CoordinatorFixture.OTHER;
import static io.lockstep.service.CoordinatorFixture.START;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.lockstep.kv.command.AcquireRequests;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.ConfirmWaiter;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Command.LockRelease;
import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.LeaseBinding;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Operation;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.RequestPriority;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Server;
import io.lockstep.kv.command.TicketId;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.CoordinatorFixture.Answers;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A leader proposes a release together with the confirmation of the next waiter. */
class HandOverCoalescerTest {
  private static final Bytes LOCK = Bytes.utf8("l");
  private static final Server ELSEWHERE = new Server(OTHER, 3);
  private final CoordinatorFixture node = new CoordinatorFixture();
  private long token;

  @BeforeEach
  void acquireElsewhere() {
    Result held = node.applyElsewhere(acquire("holder", 0)).result();
    token = ((Result.LockGranted) held).token();
  }

  private static LockAcquire acquire(String owner, long waitMillis) {
    LeaseSource holder = new LeaseSource.OwnLease(60_000);
    return AcquireRequests.exclusive(
            LOCK, holder, owner, waitMillis, ELSEWHERE, false, owner.hashCode())
        .confirmable(true);
  }

  private TicketId enqueueElsewhere() {
    Result queued = node.applyElsewhere(acquire("next", 30_000)).result();
    return ((Result.LockQueued) queued).ticket();
  }

  private LockWait enqueueHere(Answers answers) {
    LockAcquire acquire = node.acquire("l", 30_000, false).confirmable(true);
    Request request = new Request("t", null, acquire);
    return node.coordinator.acquire(request, acquire, node.time.in(35_000), answers);
  }

  private Answers release(long grantToken, long deadlineMillis) {
    Answers answers =
        node.submit(new LockRelease(LOCK, new GrantReference.ByToken(grantToken)), deadlineMillis);
    node.time.advance(0);
    return answers;
  }

  private List<Class<?>> proposed() {
    return node.proposed.stream().<Class<?>>map(one -> one.command().getClass()).toList();
  }

  private void receiveConfirmation(TicketId ticket) {
    Command confirmation = new ConfirmWaiter(LockName.lock(LOCK), ticket, ELSEWHERE, true);
    Bytes payload = RequestCodec.encode(new Request("lockstep", null, confirmation));
    node.arrive(OTHER, new ServiceMessage.Forward(3, 1, RequestPriority.RENEW, payload));
  }

  private static ServiceMessage confirmationRequest(TicketId ticket) {
    LeaseId lease = new LeaseId(ticket.index(), ticket.nonce());
    return new ServiceMessage.RequestConfirmation(START, 0, lease, ticket);
  }

  private List<ServiceMessage> confirmationRequests() {
    return node.sent.stream()
        .map(CoordinatorFixture.Sent::message)
        .filter(ServiceMessage.RequestConfirmation.class::isInstance)
        .toList();
  }

  @Test
  void localWaiterIsGrantedTheLockInTheCommitOfTheRelease() {
    Answers waiting = new Answers();
    enqueueHere(waiting);
    node.commit();
    Answers released = release(token, 5_000);
    assertEquals(List.of(LockRelease.class, ConfirmWaiter.class), proposed());
    node.commit();
    released.applied();
    assertInstanceOf(Result.LockGranted.class, waiting.applied().result());
    node.time.advance(5_000);
    assertEquals(List.of(), proposed(), "nothing is left to report");
  }

  @Test
  void confirmationOfAnotherNodeIsProposedAfterTheRelease() {
    TicketId next = enqueueElsewhere();
    Answers released = release(token, 5_000);
    assertEquals(List.of(confirmationRequest(next)), confirmationRequests());
    assertEquals(List.of(true), deferrable(), "the release waits for the confirmation");
    receiveConfirmation(next);
    assertEquals(List.of(LockRelease.class, ConfirmWaiter.class), proposed());
    node.commit();
    released.applied();
    assertInstanceOf(Result.LockGranted.class, node.states.view().ticket(next));
    node.time.advance(100);
    assertEquals(List.of(), proposed(), "each is proposed once");
  }

  @Test
  void requestBehindOtherWaitersAndTheReleaseWaitForTheConfirmation() {
    TicketId next = enqueueElsewhere();
    forward(acquire("previous holder", 30_000));
    enqueueHere(new Answers());
    release(token, 5_000);
    receiveConfirmation(next);
    assertEquals(
        List.of(LockAcquire.class, LockAcquire.class, LockRelease.class, ConfirmWaiter.class),
        proposed());
    assertEquals(List.of(true, true, true, false), deferrable());
  }

  @Test
  void requestForADurableTicketBehindOtherWaitersIsDeferrable() {
    enqueueElsewhere();
    LockAcquire once = acquire("previous holder", 0);
    forward(
        new LockAcquire(
            once.names(), once.leaseSource(), once.request(), 60_000, ELSEWHERE, true, 7, false));
    assertEquals(List.of(true), deferrable());
  }

  @Test
  void requestThatCanBeAnsweredSoonIsNotDeferrable() {
    enqueueHere(new Answers());
    assertEquals(List.of(false), deferrable(), "it is the first waiter");
    node.commit();
    forward(acquire("tries once", 0));
    forward(node.acquire("other", 30_000, false));
    assertEquals(List.of(false, false), deferrable());
  }

  private static Command etcdLock(String name, String contender) {
    Bytes key = Bytes.utf8(name + "/" + contender);
    Operation.Put put = new Operation.Put(key, Bytes.EMPTY, "", new LeaseBinding.Detach());
    KeyRange queue = KeyRange.prefix(Bytes.utf8(name + "/"));
    return new Command.Txn(new EtcdEnqueue(put, queue).transaction(), List.of());
  }

  @Test
  void etcdLockRequestIsDeferrableOnlyBehindAHolderAndAWaiter() {
    node.submit(etcdLock("e", "holder"), 5_000);
    assertEquals(List.of(false), deferrable(), "the lock is free");
    node.commit();
    node.submit(etcdLock("e", "first"), 5_000);
    assertEquals(List.of(false), deferrable(), "it is the first waiter");
    node.commit();
    node.submit(etcdLock("e", "second"), 5_000);
    node.submit(etcdLock("e", "holder"), 5_000);
    node.submit(etcdLock("other", "second"), 5_000);
    assertEquals(List.of(true, false, false), deferrable());
  }

  @Test
  void forwardedEtcdLockRequestIsDeferrable() {
    node.applyElsewhere(etcdLock("e", "holder"));
    node.applyElsewhere(etcdLock("e", "first"));
    CoordinatorFixture follower = new CoordinatorFixture();
    follower.leader = OTHER;
    follower.submit(etcdLock("e", "second"), 5_000);
    node.arrive(OTHER, follower.onlyForward());
    assertEquals(List.of(true), deferrable());
  }

  private void forward(LockAcquire acquire) {
    Bytes payload = RequestCodec.encode(new Request("t", null, acquire));
    node.arrive(OTHER, new ServiceMessage.Forward(3, 2, RequestPriority.ACQUIRE, payload));
  }

  private List<Boolean> deferrable() {
    return node.proposed.stream().map(one -> one.completion().isDeferrable()).toList();
  }

  @Test
  void releaseWithoutAConfirmationOnlyReservesTheLock() {
    TicketId next = enqueueElsewhere();
    Answers released = release(token, 5_000);
    assertEquals(List.of(LockRelease.class), proposed());
    node.commit();
    released.applied();
    assertInstanceOf(
        Result.LockQueued.class, node.states.view().ticket(next), "it must be confirmed");
    receiveConfirmation(next);
    node.commit();
    assertInstanceOf(Result.LockGranted.class, node.states.view().ticket(next));
  }

  @Test
  void releaseIsProposedIfTheNodeIsNotConnected() {
    enqueueElsewhere();
    node.connected = false;
    release(token, 5_000);
    assertEquals(List.of(LockRelease.class), proposed());
  }

  @Test
  void releaseWithAWrongTokenRequestsNoConfirmation() {
    enqueueElsewhere();
    release(token + 1, 5_000);
    assertEquals(List.of(false), deferrable(), "the token is wrong");
    assertEquals(List.of(), confirmationRequests());
  }

  @Test
  void retriedReleaseGetsTheResultOfTheFirst() {
    TicketId next = enqueueElsewhere();
    Answers first = release(token, 5_000);
    Answers second = release(token, 5_000);
    receiveConfirmation(next);
    assertEquals(List.of(LockRelease.class, LockRelease.class, ConfirmWaiter.class), proposed());
    node.commit();
    assertEquals(first.applied().result(), second.applied().result());
  }

  @Test
  void releaseOfAGrantWithAnExistingLeaseSharesItsCommitAndKeepsItsPlace() {
    release(token, 5_000);
    node.commit();
    Result leased = node.applyElsewhere(new Command.LeaseGrant(60_000, 1)).result();
    LeaseId lease = ((Result.LeaseGranted) leased).lease();
    LockAcquire holder =
        AcquireRequests.exclusive(
            LOCK, new LeaseSource.ExistingLease(lease), "holder", 0, ELSEWHERE, false, 1);
    long held = ((Result.LockGranted) node.applyElsewhere(holder).result()).token();
    TicketId next = enqueueElsewhere();
    release(held, 5_000);
    forward(holder);
    assertEquals(List.of(LockRelease.class, LockAcquire.class), proposed());
    assertEquals(List.of(true, false), deferrable());
    assertEquals(List.of(confirmationRequest(next)), confirmationRequests());
  }

  @Test
  void followerForwardsTheConfirmationOfItsOwnWaiterBehindTheRelease() {
    node.leader = OTHER;
    enqueueHere(new Answers());
    ServiceMessage.Forward forwarded = node.onlyForward();
    AppliedResult queued = node.applyElsewhere(RequestCodec.decode(forwarded.payload()));
    node.arrive(OTHER, new ServiceMessage.Answered(START, forwarded.id(), queued, node.timing));
    release(token, 5_000);
    assertEquals(
        List.of(LockAcquire.class, LockRelease.class, ConfirmWaiter.class), forwardedCommands());
  }

  @Test
  void followerThatLacksTheReleasedGrantConfirmsItsWaiterOnceItHasTheGrant() {
    node.leader = OTHER;
    TicketId first = enqueueElsewhere();
    enqueueHere(new Answers());
    ServiceMessage.Forward forwarded = node.onlyForward();
    AppliedResult queued = node.applyElsewhere(RequestCodec.decode(forwarded.payload()));
    long granted =
        node.applyElsewhere(new LockRelease(LOCK, new GrantReference.ByToken(token))).revision()
            + 1;
    AppliedResult ahead = new AppliedResult(queued.index(), granted, false, queued.result());
    node.arrive(OTHER, new ServiceMessage.Answered(START, forwarded.id(), ahead, node.timing));
    release(granted, 5_000);
    assertEquals(List.of(LockAcquire.class, LockRelease.class), forwardedCommands());
    node.applyElsewhere(new ConfirmWaiter(LockName.lock(LOCK), first, ELSEWHERE, true));
    assertEquals(
        List.of(LockAcquire.class, LockRelease.class, ConfirmWaiter.class), forwardedCommands());
  }

  @Test
  void followerLeavesTheWaiterOfAnotherNodeToTheLeader() {
    node.leader = OTHER;
    enqueueElsewhere();
    release(token, 5_000);
    assertEquals(List.of(LockRelease.class), forwardedCommands());
    assertEquals(List.of(), confirmationRequests());
  }

  private List<Class<?>> forwardedCommands() {
    return node.forwards().stream()
        .<Class<?>>map(one -> RequestCodec.decode(one.payload()).command().getClass())
        .toList();
  }

  @Test
  void nodeConfirmsOnlyAConnectedClient() {
    node.leader = OTHER;
    LockWait wait = enqueueHere(new Answers());
    ServiceMessage.Forward forwarded = node.onlyForward();
    Result queued = node.applyElsewhere(RequestCodec.decode(forwarded.payload())).result();
    TicketId ticket = ((Result.LockQueued) queued).ticket();
    node.arrive(OTHER, confirmationRequest(ticket));
    assertEquals(
        1, node.forwards().size(), "this node does not know yet that the client is queued");
    AppliedResult applied = new AppliedResult(2, 2, false, queued);
    node.arrive(OTHER, new ServiceMessage.Answered(START, forwarded.id(), applied, node.timing));
    node.arrive(OTHER, confirmationRequest(ticket));
    node.arrive(OTHER, confirmationRequest(ticket));
    assertEquals(2, node.forwards().size(), "confirmed once");
    Command confirmation = RequestCodec.decode(node.forwards().getLast().payload()).command();
    assertEquals(
        new ConfirmWaiter(LockName.lock(LOCK), ticket, node.coordinator.server(), true),
        confirmation);
    wait.cancel();
    node.time.advance(0);
    int before = node.forwards().size();
    node.arrive(OTHER, confirmationRequest(ticket));
    assertEquals(before, node.forwards().size(), "the client has disconnected");
  }
}

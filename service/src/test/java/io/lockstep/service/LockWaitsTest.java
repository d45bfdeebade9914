package io.lockstep.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.AcquireRequests;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.HolderInfo;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Server;
import io.lockstep.kv.lock.LockView;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.node.Timing;
import io.lockstep.service.CoordinatorFixture.Answers;
import io.lockstep.testing.RecordCopy;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the ways a wait for a lock can end. None may leave an abandoned request in the queue. */
class LockWaitsTest {
  private static final Bytes LOCK = Bytes.utf8("l");
  private final CoordinatorFixture node = new CoordinatorFixture();
  private long token;

  @BeforeEach
  void acquireElsewhere() {
    LockAcquire acquire =
        AcquireRequests.exclusive(
            LOCK,
            new LeaseSource.OwnLease(60_000),
            "first",
            0,
            new Server(new NodeId("n9"), 1),
            false,
            55);
    token = ((Result.LockGranted) node.applyElsewhere(acquire).result()).token();
  }

  private record Client(Answers answers, LockWait lockWait) {}

  private Client submit(LockAcquire acquire, long waitMillis, boolean hasKey) {
    Answers answers = new Answers();
    RequestKey key = hasKey ? new RequestKey("t", Bytes.utf8("key"), Bytes.EMPTY) : null;
    LockWait lockWait =
        node.coordinator.acquire(
            new Request("t", key, acquire), acquire, node.time.in(waitMillis + 5_000), answers);
    return new Client(answers, lockWait);
  }

  private Client enqueue(long waitMillis, boolean hasKey) {
    Client client = submit(node.acquire("l", waitMillis, hasKey), waitMillis, hasKey);
    node.commit();
    assertTrue(client.answers().all.isEmpty(), "the client waits");
    assertEquals(1, lock().queueLength());
    return client;
  }

  private LockView lock() {
    LockView lock = node.states.view().lock(LockName.lock(LOCK), 10);
    assertNotNull(lock);
    return lock;
  }

  private void release() {
    node.applyElsewhere(new Command.LockRelease(LOCK, new GrantReference.ByToken(token)));
  }

  private boolean isCancelling() {
    return node.proposed.stream().anyMatch(one -> one.command() instanceof Command.CancelWait);
  }

  private void assertFinished() {
    node.time.advance(1_000);
    node.commit();
    assertEquals(0, node.coordinator.openRequests().lockWaits());
    node.proposed.clear();
    node.time.advance(5_000);
    assertTrue(node.proposed.isEmpty(), "nothing is submitted for a finished request");
  }

  @Test
  void releasedLockIsGrantedToTheWaiter() {
    Client client = enqueue(30_000, false);
    release();
    Result.LockGranted granted = (Result.LockGranted) client.answers().applied().result();
    assertTrue(granted.token() > token);
    assertEquals(
        node.timing,
        client.answers().timing(),
        "the timing is that of the acquire, without the wait");
    assertFinished();
  }

  private List<Client> enqueueMoreThanAStep() {
    List<Client> clients = new ArrayList<>();
    for (int i = 0; i < GrantWaits.STEP_WAITS + 100; i++) {
      clients.add(submit(node.acquire("l", 200, false), 200, false));
      node.commit();
    }
    return clients;
  }

  @Test
  void waitsThatTimeOutTogetherAreCancelledInSteps() {
    List<Client> clients = enqueueMoreThanAStep();
    node.time.advance(200);
    assertEquals(GrantWaits.STEP_WAITS, node.proposed.size());
    node.commit();
    node.time.advance(20);
    node.commit();
    clients.forEach(
        client -> assertInstanceOf(SubmissionResult.WaitTimedOut.class, client.answers().only()));
    assertFinished();
  }

  @Test
  void grantAmongTooManyEventsIsFoundAfterOtherTasksHaveRun() {
    enqueueMoreThanAStep();
    Result.LockGranted other =
        (Result.LockGranted) node.applyElsewhere(node.acquire("m", 0, false)).result();
    Client last = submit(node.acquire("m", 200, false), 200, false);
    node.commit();
    for (int i = 0; i < LeaseEvents.EVENTS_MAX; i++) {
      node.submit(CoordinatorFixture.put("k"), 1_000);
      node.commitWithoutPublishing();
    }
    node.submit(
        new Command.LockRelease(Bytes.utf8("m"), new GrantReference.ByToken(other.token())), 1_000);
    node.commitWithoutPublishing();
    node.states.publish();
    List<Integer> answersSeen = new ArrayList<>();
    node.time.execute(() -> answersSeen.add(last.answers().all.size()));
    node.time.advance(0);
    assertEquals(List.of(0), answersSeen);
    assertInstanceOf(Result.LockGranted.class, last.answers().applied().result());
  }

  @Test
  void timeoutIsAnsweredAfterTheRequestIsCancelled() {
    Client client = enqueue(2_000, false);
    node.time.advance(2_050);
    assertTrue(isCancelling(), "the request is being cancelled");
    assertTrue(client.answers().all.isEmpty(), "no answer before the request is cancelled");
    Timing ofAcquire = node.timing;
    node.timing = new Timing(7, 7, 7, 7);
    node.commit();
    SubmissionResult.WaitTimedOut passed = (SubmissionResult.WaitTimedOut) client.answers().only();
    assertEquals(
        ofAcquire, passed.timing(), "the timing is that of the acquire, not of its cancellation");
    assertEquals("first", passed.held().holder().owner());
    assertEquals(0, lock().queueLength());
    assertFinished();
  }

  @Test
  void grantThatIsAppliedLateCountsFromItsClusterTime() {
    Client client = enqueue(30_000, false);
    node.confirmedAtNanos = node.time.in(0);
    node.confirmedClusterTimeMillis = node.clusterTimeMillis;
    long granted = node.time.in(2_000);
    node.clusterTimeMillis += 2_000;
    node.time.advance(5_000);
    release();
    assertEquals(OptionalLong.of(granted), client.answers().countedFromNanos());
  }

  @Test
  void grantInAnUnconfirmedStateCountsFromTheRequest() {
    Client client = enqueue(30_000, false);
    node.time.advance(5_000);
    release();
    assertEquals(OptionalLong.empty(), client.answers().countedFromNanos());
  }

  @Test
  void grantDuringTheTimeoutCountsFromTheCancellation() {
    Client client = enqueue(2_000, false);
    long deadline = node.time.in(2_000);
    node.time.advance(2_050);
    long cancelling = node.time.in(0);
    release();
    node.time.advance(1_000);
    node.commit();
    long from = client.answers().countedFromNanos().orElseThrow();
    assertTrue(from >= deadline && from <= cancelling);
  }

  @Test
  void grantDuringTheTimeoutIsReturned() {
    Client client = enqueue(2_000, false);
    node.time.advance(2_050);
    assertTrue(isCancelling());
    release();
    assertTrue(
        client.answers().all.isEmpty(), "this node does not know yet whether the lock was granted");
    node.commit();
    assertInstanceOf(Result.LockGranted.class, client.answers().applied().result());
    assertNotNull(lock().holder());
    assertFinished();
  }

  @Test
  void grantDuringTheTimeoutIsReleasedIfTheClientDisconnects() {
    Client client = enqueue(2_000, false);
    node.time.advance(2_050);
    release();
    client.lockWait().cancel();
    node.commit();
    node.commit();
    assertNull(lock().holder());
    assertFinished();
  }

  private LeaseId lease() {
    return ((Result.LeaseGranted) node.applyElsewhere(new Command.LeaseGrant(60_000, 3)).result())
        .lease();
  }

  private LockAcquire of(LeaseId lease, long waitMillis, long queueTtlMillis) {
    return new LockAcquire(
        List.of(LockName.lock(LOCK)),
        new LeaseSource.ExistingLease(lease),
        LockRequest.of(LockMode.EXCLUSIVE, "o").withWait(waitMillis),
        queueTtlMillis,
        new Server(CoordinatorFixture.SELF, CoordinatorFixture.START),
        queueTtlMillis > 0,
        node.coordinator.nonce(),
        false);
  }

  /** A lease has two waiting requests, and the first one times out or disconnects. */
  @Test
  void polledTicketSurvivesTheEndOfAnotherRequest() {
    for (boolean disconnects : new boolean[] {false, true}) {
      LeaseId lease = lease();
      Client plain = submit(of(lease, 2_000, 0), 2_000, false);
      node.commit();
      Client kept = submit(of(lease, 0, 60_000), 0, false);
      node.commit();
      Result.LockQueued ticket = (Result.LockQueued) kept.answers().applied().result();
      if (disconnects) {
        plain.lockWait().cancel();
      }
      node.time.advance(2_050);
      node.commit();
      if (!disconnects) {
        SubmissionResult.WaitTimedOut passed =
            (SubmissionResult.WaitTimedOut) plain.answers().only();
        assertEquals(
            ticket.ticket(),
            passed.remainingTicket(),
            "the answer names the ticket that still waits");
      }
      assertInstanceOf(Result.LockQueued.class, node.states.view().ticket(ticket.ticket()));
      assertFinished();
    }
  }

  @Test
  void twoRequestsOfOneLeaseHaveTheirOwnTimeouts() {
    LeaseId lease = lease();
    Client brief = submit(of(lease, 1_000, 0), 1_000, false);
    node.commit();
    Client patient = submit(of(lease, 20_000, 0), 20_000, false);
    node.commit();
    node.time.advance(1_050);
    node.commit();
    assertInstanceOf(SubmissionResult.WaitTimedOut.class, brief.answers().only());
    node.time.advance(1_100);
    assertTrue(patient.answers().all.isEmpty(), "the client still waits");
    release();
    node.time.advance(1_100);
    assertInstanceOf(Result.LockGranted.class, patient.answers().applied().result());
  }

  /** Contract of idempotent requests: a retry gets the result of the first attempt, marked so. */
  @Test
  void grantOfARetryIsMarkedAsReplayed() {
    Client first = enqueue(20_000, true);
    first.lockWait().cancel();
    Client retry = submit(node.acquire("l", 20_000, true), 20_000, true);
    node.commit();
    release();
    assertTrue(retry.answers().applied().replayed());
  }

  @Test
  void leaderRemovesTheWaitersOfANodeWhoseProcessHasEnded() {
    Server other = new Server(CoordinatorFixture.OTHER, 3);
    node.applyElsewhere(
        AcquireRequests.exclusive(
            LOCK, new LeaseSource.OwnLease(9_000), "waiter", 30_000, other, false, 77));
    node.leader = CoordinatorFixture.THIRD;
    node.coordinator.onGone(CoordinatorFixture.OTHER);
    node.time.advance(100);
    assertTrue(node.proposed.isEmpty(), "only the leader removes the waiters");
    node.applyElsewhere(new Command.RaiseLevel(Level.NEWEST));
    node.coordinator.start();
    node.leader = CoordinatorFixture.SELF;
    node.time.advance(300);
    node.commit();
    assertEquals(0, lock().queueLength());
    release();
    assertNull(lock().holder());
  }

  @Test
  void cancellationIsRepeatedUntilItsResultIsKnown() {
    Client client = enqueue(2_000, false);
    node.time.advance(2_050);
    for (int i = 0; i < 3; i++) {
      assertTrue(isCancelling(), "attempt " + i);
      node.fail(new Outcome.Unknown());
      node.time.advance(400);
    }
    assertTrue(client.answers().all.isEmpty());
    node.commit();
    assertInstanceOf(SubmissionResult.WaitTimedOut.class, client.answers().only());
    assertFinished();
  }

  @Test
  void outcomeIsUnknownIfTheCancellationHasNoResultByTheDeadline() {
    Client client = enqueue(1_000, false);
    node.leader = null;
    node.time.advance(7_000);
    assertInstanceOf(SubmissionResult.Unknown.class, client.answers().only());
    node.leader = CoordinatorFixture.SELF;
    node.time.advance(1_000);
    assertTrue(isCancelling(), "the request is cancelled nevertheless");
    node.commit();
    assertEquals(0, lock().queueLength());
    assertFinished();
  }

  @Test
  void disconnectedClientLeavesTheQueue() {
    Client client = enqueue(30_000, false);
    client.lockWait().cancel();
    node.time.advance(0);
    assertTrue(isCancelling());
    node.commit();
    assertEquals(0, lock().queueLength());
    assertTrue(client.answers().all.isEmpty(), "a disconnected client gets no answer");
    assertFinished();
  }

  @Test
  void clientThatDisconnectsBeforeItIsQueuedLeavesTheQueue() {
    Client client = submit(node.acquire("l", 30_000, false), 30_000, false);
    client.lockWait().cancel();
    node.commit();
    assertTrue(isCancelling());
    node.commit();
    assertEquals(0, lock().queueLength());
    assertFinished();
  }

  @Test
  void grantIsReleasedIfTheClientDisconnectedBefore() {
    release();
    Client client = submit(node.acquire("l", 0, false), 0, false);
    client.lockWait().cancel();
    node.commit();
    assertNotNull(lock().holder());
    node.commit();
    assertNull(lock().holder());
    assertFinished();
  }

  @Test
  void grantIsReleasedIfItsAnswerWasNotDelivered() {
    Client client = enqueue(30_000, false);
    release();
    client.lockWait().undelivered(client.answers().only());
    node.time.advance(0);
    node.commit();
    assertNull(lock().holder());
    assertFinished();
  }

  @Test
  void disconnectedClientWithAKeyKeepsItsPosition() {
    Client client = enqueue(30_000, true);
    client.lockWait().cancel();
    node.time.advance(5_000);
    assertTrue(node.proposed.isEmpty(), "nothing is cancelled, and this node no longer waits");
    assertEquals(1, lock().queueLength());
    release();
    assertEquals("o", lock().holder().owner(), "the retry will find the grant");
  }

  /** The simulator found this with seed 99, when the whole cluster lost power. */
  @Test
  void timeoutOfARetryCancelsTheFirstAttempt() {
    Client first = enqueue(2_000, true);
    first.lockWait().cancel();
    node.time.advance(1_000);
    // Without a leader cluster time stands still, so the request is still queued.
    Client retry = submit(node.acquire("l", 2_000, true), 2_000, true);
    node.commit();
    assertEquals(1, lock().queueLength(), "the retry has the same position");
    node.time.advance(2_050);
    node.commit();
    assertInstanceOf(SubmissionResult.WaitTimedOut.class, retry.answers().only());
    assertEquals(
        0, lock().queueLength(), "a request is not granted after its timeout was answered");
    assertFinished();
  }

  /** The grant is committed, but not applied on this node, when the retry times out. */
  @Test
  void grantDuringTheTimeoutOfARetryIsKept() {
    Client first = enqueue(2_000, true);
    first.lockWait().cancel();
    Client retry = submit(node.acquire("l", 2_000, true), 2_000, true);
    node.commit();
    node.time.advance(2_050);
    assertTrue(isCancelling());
    assertTrue(
        retry.answers().all.isEmpty(), "this node does not know yet whether the lock was granted");
    release();
    node.commit();
    SubmissionResult.Done done =
        assertInstanceOf(SubmissionResult.Done.class, retry.answers().only());
    Result.LockGranted granted =
        assertInstanceOf(Result.LockGranted.class, done.applied().result());
    HolderInfo holder = lock().holder();
    assertNotNull(holder);
    assertEquals(granted.token(), holder.token());
    assertFinished();
  }

  @Test
  void queuedAcquireWithUnknownOutcomeIsCancelled() {
    LockAcquire acquire = node.acquire("l", 30_000, false);
    Client client = submit(acquire, 30_000, false);
    node.fail(new Outcome.Unknown());
    assertInstanceOf(SubmissionResult.Unknown.class, client.answers().only());
    node.applyElsewhere(acquire);
    assertEquals(1, lock().queueLength());
    node.time.advance(1_100);
    assertTrue(isCancelling());
    node.commit();
    assertEquals(0, lock().queueLength());
    assertFinished();
  }

  @Test
  void grantedAcquireWithUnknownOutcomeIsReleased() {
    release();
    LockAcquire acquire = node.acquire("l", 30_000, false);
    submit(acquire, 30_000, false);
    node.fail(new Outcome.Unknown());
    node.applyElsewhere(acquire);
    assertNotNull(lock().holder());
    node.time.advance(1_100);
    node.commit();
    assertNull(lock().holder());
    assertFinished();
  }

  @Test
  void leaseKeepsItsLockIfARepeatedAcquireIsCancelled() {
    release();
    Answers leased = node.submit(new Command.LeaseGrant(60_000, 3), 5_000);
    node.commit();
    LeaseId lease = ((Result.LeaseGranted) leased.applied().result()).lease();
    Client first = submit(byLease(lease, 1_000), 0, false);
    node.commit();
    long held = ((Result.LockGranted) first.answers().applied().result()).token();
    Client second = submit(byLease(lease, 1_001), 0, false);
    second.lockWait().cancel();
    node.commit();
    node.time.advance(1_000);
    node.commit();
    assertEquals(held, lock().holder().token(), "the grant belongs to the first request");
  }

  private static LockAcquire byLease(LeaseId lease, long nonce) {
    return AcquireRequests.exclusive(
        LOCK,
        new LeaseSource.ExistingLease(lease),
        "o",
        0,
        new Server(CoordinatorFixture.SELF, CoordinatorFixture.START),
        false,
        nonce);
  }

  @Test
  void endOfTheWaitingLeaseIsReturned() {
    Answers leased = node.submit(new Command.LeaseGrant(60_000, 3), 5_000);
    node.commit();
    LeaseId lease = ((Result.LeaseGranted) leased.applied().result()).lease();
    LockAcquire acquire =
        AcquireRequests.exclusive(
            LOCK,
            new LeaseSource.ExistingLease(lease),
            "o",
            30_000,
            new Server(CoordinatorFixture.SELF, CoordinatorFixture.START),
            false,
            77);
    Client client = submit(acquire, 30_000, false);
    node.commit();
    node.applyElsewhere(new Command.LeaseRevoke(lease));
    node.time.advance(1_100);
    assertInstanceOf(Failure.LeaseEnded.class, client.answers().applied().result());
    node.proposed.clear();
    assertFinished();
  }

  @Test
  void nodeWithWaitersReportsThatItIsAlive() {
    enqueue(30_000, false);
    int reports = 0;
    for (int i = 0; i < 10; i++) {
      node.time.advance(1_000);
      reports += node.proposed.size();
      for (CoordinatorFixture.Proposed one : node.proposed) {
        assertInstanceOf(Command.ServerAlive.class, one.command());
      }
      node.clusterTimeMillis += 1_000;
      node.commit();
    }
    assertTrue(reports >= 19 && reports <= 21, reports + " reports in ten seconds");
    assertEquals(1, lock().queueLength());
  }

  @Test
  void silentNodeLosesItsWaiters() {
    Client client = enqueue(30_000, false);
    node.advanceClusterTime(4_000);
    assertEquals(0, lock().queueLength());
    node.time.advance(1_100);
    assertInstanceOf(SubmissionResult.WaitTimedOut.class, client.answers().only());
    node.proposed.clear();
    assertFinished();
  }

  @Test
  void stoppingNodeCancelsItsWaits() {
    Client client = enqueue(30_000, false);
    node.coordinator.beginShutdown();
    node.time.advance(0);
    assertTrue(isCancelling());
    node.commit();
    assertEquals(
        new SubmissionResult.NotApplied(RequestRefusal.SHUTTING_DOWN), client.answers().only());
    assertEquals(0, lock().queueLength());
  }

  /** The lock may be granted to a retry, so the outcome is unknown. */
  @Test
  void stoppingNodeKeepsThePositionOfARequestWithAKey() {
    Client client = enqueue(30_000, true);
    node.coordinator.beginShutdown();
    node.time.advance(0);
    assertEquals(new SubmissionResult.Unknown(), client.answers().only());
    assertEquals(1, lock().queueLength());
  }

  @Test
  void waitsAboveTheLimitAreRefused() {
    CoordinatorOptions small =
        RecordCopy.of(CoordinatorOptions.DEFAULT).with(CoordinatorOptions::waitsMax, 2).build();
    CoordinatorFixture full = new CoordinatorFixture(small, 0);
    for (int i = 0; i < 3; i++) {
      Answers answers = new Answers();
      LockAcquire acquire = full.acquire("l", 1_000, false);
      full.coordinator.acquire(
          new Request("t", null, acquire), acquire, full.time.in(9_000), answers);
      assertEquals(
          i < 2 ? List.of() : List.of(new SubmissionResult.NotApplied(RequestRefusal.OVERLOADED)),
          answers.all);
    }
  }
}

package io.lockstep.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.AcquireRequests;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.ConfirmWaiter;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.LeaseSource;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Server;
import io.lockstep.kv.lock.LockView;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.CoordinatorFixture.Answers;
import io.lockstep.service.CoordinatorFixture.Proposed;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * When a client with an idempotency key disconnects, its node repeats the report until it is
 * committed.
 */
class DisconnectedClientsTest {
  private static final Bytes LOCK = Bytes.utf8("l");
  private static final Server ELSEWHERE = new Server(new NodeId("n9"), 1);
  private final CoordinatorFixture node = new CoordinatorFixture();
  private long token;

  @BeforeEach
  void acquireElsewhere() {
    LockAcquire first =
        AcquireRequests.exclusive(
            LOCK, new LeaseSource.OwnLease(600_000), "first", 0, ELSEWHERE, false, 1);
    token = ((Result.LockGranted) node.applyElsewhere(first).result()).token();
  }

  private LockWait enqueue(@Nullable String key, Answers answers) {
    LockAcquire acquire = node.acquire("l", 60_000, key != null).confirmable(true);
    RequestKey requestKey = key == null ? null : new RequestKey("t", Bytes.utf8(key), Bytes.EMPTY);
    return node.coordinator.acquire(
        new Request("t", requestKey, acquire), acquire, node.time.in(65_000), answers);
  }

  private void release() {
    node.applyElsewhere(new Command.LockRelease(LOCK, new GrantReference.ByToken(token)));
  }

  private LockView lock() {
    LockView lock = node.states.view().lock(LockName.lock(LOCK), 100);
    assertNotNull(lock);
    return lock;
  }

  private List<Boolean> reports() {
    return node.proposed.stream()
        .map(Proposed::command)
        .filter(ConfirmWaiter.class::isInstance)
        .map(command -> ((ConfirmWaiter) command).connected())
        .toList();
  }

  @Test
  void releaseOfAnUndeliveredGrantFromTheTimeoutIsRepeatedAfterAFailure() {
    Answers answers = new Answers();
    LockAcquire acquire = node.acquire("l", 2_000, false);
    LockWait wait =
        node.coordinator.acquire(
            new Request("t", null, acquire), acquire, node.time.in(7_000), answers);
    node.commit();
    node.time.advance(2_050);
    release();
    node.commit();
    assertInstanceOf(Result.LockGranted.class, answers.applied().result());

    wait.undelivered(answers.only());
    node.time.advance(100);
    node.fail(new Outcome.Overloaded());
    node.time.advance(1_000);
    node.commit();

    assertNull(lock().holder());
  }

  @Test
  void phaseWithoutItsFieldsBreaksAnInvariant() {
    LockWait unqueued = enqueue(null, new Answers());
    assertThrows(AssertionError.class, () -> unqueued.enter(LockWait.Phase.WAITING));
    LockWait unanswered = enqueue(null, new Answers());
    assertThrows(AssertionError.class, () -> unanswered.enter(LockWait.Phase.DONE));
  }

  /** Advances the clock and cluster time together, and commits proposals every 20 ms. */
  private void run(long millis) {
    for (long passed = 0; passed < millis; passed += 20) {
      node.time.advance(20);
      node.advanceClusterTime(20);
      node.commit();
    }
  }

  /**
   * A process with many waits ends while there is no leader. Later the lock is released, and
   * another client waits for it.
   */
  @Test
  void lockIsGrantedPastClientsThatDisconnectedDuringAnElection() {
    List<LockWait> ending = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      ending.add(enqueue("key" + i, new Answers()));
    }
    node.commit();
    Answers waiter = new Answers();
    enqueue(null, waiter);
    node.commit();
    node.leader = null;
    ending.forEach(LockWait::cancel);
    node.time.advance(1_500);
    node.leader = CoordinatorFixture.SELF;
    run(5_000);
    release();
    long freeMillis = 0;
    while (waiter.all.isEmpty() && freeMillis < 60_000) {
      run(20);
      freeMillis += 20;
    }
    assertInstanceOf(Result.LockGranted.class, waiter.applied().result());
    assertTrue(
        freeMillis <= 1_200, "the lock was free for " + freeMillis + " ms while a client waited");
  }

  /**
   * The client disconnects while its confirmation is in flight, and the confirmation is refused.
   */
  @Test
  void disconnectIsReportedAfterARefusedConfirmation() {
    LockWait wait = enqueue("key", new Answers());
    node.commit();
    release();
    assertEquals(List.of(true), reports());
    wait.cancel();
    node.time.advance(0);
    node.fail(new Outcome.NotLeader(null));
    node.leader = null;
    node.time.advance(1_100);
    node.leader = CoordinatorFixture.SELF;
    node.time.advance(500);
    assertEquals(List.of(false), reports());
  }

  /** The client disconnects while its confirmation waits for a leader. */
  @Test
  void queuedConfirmationIsWithdrawnAfterADisconnect() {
    LockWait wait = enqueue("key", new Answers());
    node.commit();
    LockAcquire next =
        AcquireRequests.exclusive(
            LOCK, new LeaseSource.OwnLease(60_000), "next", 60_000, ELSEWHERE, true, 2);
    node.applyElsewhere(next);
    release();
    node.leader = null;
    node.fail(new Outcome.NotLeader(null));
    node.time.advance(200);
    assertEquals(List.of(), reports());
    wait.cancel();
    node.time.advance(200);
    node.leader = CoordinatorFixture.SELF;
    run(5_000);
    assertEquals("next", lock().holder().owner());
  }

  /**
   * The client disconnects while its confirmation is in flight; then the log refuses the
   * confirmation.
   */
  @Test
  void refusedConfirmationIsNotRepeatedAfterADisconnect() {
    LockWait wait = enqueue("key", new Answers());
    node.commit();
    LockAcquire next =
        AcquireRequests.exclusive(
            LOCK, new LeaseSource.OwnLease(60_000), "next", 60_000, ELSEWHERE, true, 2);
    node.applyElsewhere(next);
    release();
    assertEquals(List.of(true), reports());
    wait.cancel();
    node.time.advance(0);
    node.fail(new Outcome.NotLeader(null));
    for (int i = 0; i < 10; i++) {
      node.time.advance(20);
      node.advanceClusterTime(20);
      node.commit();
    }
    assertEquals("next", lock().holder().owner());
  }

  /** The client disconnects before the service loop checks the waiter that is next. */
  @Test
  void clientThatHasJustDisconnectedIsNotConfirmed() {
    LockWait wait = enqueue("key", new Answers());
    node.commit();
    node.time.execute(wait::cancel);
    release();
    assertEquals(List.of(false), reports());
  }

  /** The response reports an unknown outcome, and the client does not retry. */
  @Test
  void acquireWithUnknownOutcomeIsReportedAsDisconnected() {
    Answers answers = new Answers();
    enqueue("key", answers);
    Request acquire = node.proposed.getFirst().request();
    node.fail(new Outcome.Unknown());
    assertInstanceOf(SubmissionResult.Unknown.class, answers.only());
    node.applyElsewhere(acquire.command());
    run(5_000);
    assertTrue(lock().queue().getFirst().disconnected(), "no client waits for it");
  }

  /** The retry is in flight when its node notices that the first connection was closed. */
  @Test
  void retryIsConfirmedAfterALateDisconnectReport() {
    LockWait first = enqueue("key", new Answers());
    node.commit();
    while (node.proposed.isEmpty()) {
      // Advance to just after the node's periodic check of all its waits.
      node.time.advance(20);
    }
    node.proposed.clear();
    enqueue("key", new Answers());
    first.cancel();
    node.time.advance(0);
    assertEquals(List.of(false), reports());
    Proposed late = node.proposed.removeLast();
    node.commit();
    node.proposed.add(late);
    node.commit();
    release();
    long freeMillis = 0;
    while (reports().isEmpty()) {
      node.time.advance(20);
      freeMillis += 20;
    }
    assertTrue(
        freeMillis <= 100,
        "the lock was free for " + freeMillis + " ms while its client was connected");
  }

  /** The retry was sent to a follower. The leader answers before the follower has applied it. */
  @Test
  void retryThroughAFollowerIsConfirmed() {
    LockWait first = enqueue("key", new Answers());
    enqueue(null, new Answers());
    node.commit();
    first.cancel();
    node.time.advance(0);
    node.commit();
    while (node.proposed.isEmpty()) {
      // Advance to just after the node's periodic check of all its waits.
      node.time.advance(20);
    }
    node.proposed.clear();
    Result queued = node.states.view().ticket(lock().queue().getFirst().ticket());
    node.leader = CoordinatorFixture.OTHER;
    enqueue("key", new Answers());
    long next = node.states.view().appliedIndex() + 1;
    AppliedResult replay = new AppliedResult(next, node.states.view().revision(), true, queued);
    long id = node.onlyForward().id();
    node.arrive(
        CoordinatorFixture.OTHER,
        new ServiceMessage.Answered(CoordinatorFixture.START, id, replay, node.timing));
    node.advanceClusterTime(0);
    assertEquals(next, node.states.view().appliedIndex());
    long waitedMillis = 0;
    while (node.forwards().size() == 1) {
      node.time.advance(20);
      waitedMillis += 20;
    }
    Command report = RequestCodec.decode(node.forwards().get(1).payload()).command();
    assertInstanceOf(ConfirmWaiter.class, report);
    assertTrue(
        waitedMillis <= 100,
        "the waiter was skipped for " + waitedMillis + " ms while its client was connected");
  }
}

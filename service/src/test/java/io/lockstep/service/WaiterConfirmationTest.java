package io.lockstep.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.AcquireRequests;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.ConfirmWaiter;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.LeaseSource;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Server;
import io.lockstep.kv.lock.LockView;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.CoordinatorFixture.Answers;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node confirms that a waiter's client is still connected only once the lock is free. */
class WaiterConfirmationTest {
  private static final Bytes LOCK = Bytes.utf8("l");
  private static final Server ELSEWHERE = new Server(new NodeId("n9"), 1);
  private final CoordinatorFixture node = new CoordinatorFixture();
  private long token;

  private record Client(Answers answers, LockWait lockWait) {}

  @BeforeEach
  void acquireByAnotherNode() {
    token =
        ((Result.LockGranted) node.applyElsewhere(acquireElsewhere("first", 0)).result()).token();
  }

  private static LockAcquire acquireElsewhere(String owner, long waitMillis) {
    return AcquireRequests.exclusive(
        LOCK,
        new LeaseSource.OwnLease(60_000),
        owner,
        waitMillis,
        ELSEWHERE,
        false,
        owner.hashCode());
  }

  private Client enqueue(long waitMillis, boolean hasKey) {
    LockAcquire acquire = node.acquire("l", waitMillis, hasKey).confirmable(true);
    Answers answers = new Answers();
    RequestKey key = hasKey ? new RequestKey("t", Bytes.utf8("key"), Bytes.EMPTY) : null;
    LockWait lockWait =
        node.coordinator.acquire(
            new Request("t", key, acquire), acquire, node.time.in(waitMillis + 5_000), answers);
    node.commit();
    assertTrue(answers.all.isEmpty(), "the client waits");
    return new Client(answers, lockWait);
  }

  private void release() {
    node.applyElsewhere(new Command.LockRelease(LOCK, new GrantReference.ByToken(token)));
  }

  private LockView lock() {
    LockView lock = node.states.view().lock(LockName.lock(LOCK), 10);
    assertNotNull(lock);
    return lock;
  }

  private List<Boolean> reports() {
    return node.proposed.stream()
        .map(CoordinatorFixture.Proposed::command)
        .filter(ConfirmWaiter.class::isInstance)
        .map(command -> ((ConfirmWaiter) command).connected())
        .toList();
  }

  @Test
  void grantCountsFromTheConfirmationAndNotFromItsResult() {
    Client client = enqueue(30_000, false);
    node.time.advance(5_000);
    release();
    long confirming = node.time.in(0);
    node.time.advance(500);
    node.commitWithoutPublishing();
    assertEquals(OptionalLong.of(confirming), client.answers().countedFromNanos());
  }

  @Test
  void confirmationGrantsTheLock() {
    Client client = enqueue(30_000, false);
    assertEquals(List.of(), reports(), "the lock is not free yet");
    release();
    assertEquals(List.of(true), reports());
    assertNull(lock().holder());
    node.commit();
    assertInstanceOf(Result.LockGranted.class, client.answers().applied().result());
    node.time.advance(5_000);
    assertEquals(List.of(), reports());
    assertEquals(0, node.coordinator.openRequests().lockWaits());
  }

  @Test
  void confirmationWithUnknownOutcomeIsRepeated() {
    Client client = enqueue(30_000, false);
    release();
    node.fail(new Outcome.Unknown());
    node.time.advance(100);
    assertEquals(List.of(true), reports());
    node.commit();
    assertInstanceOf(Result.LockGranted.class, client.answers().applied().result());
  }

  /** The lock is granted to others until a retry continues the wait. */
  @Test
  void disconnectOfAClientWithAKeyIsReported() {
    Client client = enqueue(30_000, true);
    client.lockWait().cancel();
    node.time.advance(0);
    assertEquals(List.of(false), reports());
    node.commit();
    release();
    assertEquals(List.of(), reports());
    assertTrue(lock().queue().getFirst().disconnected());
    Client again = enqueue(30_000, true);
    assertEquals(List.of(true), reports(), "the retry is connected");
    node.commit();
    assertInstanceOf(Result.LockGranted.class, again.answers().applied().result());
    assertEquals(0, lock().queueLength());
  }

  /** The confirmation was in flight and grants the lock. Then the next waiter gets it. */
  @Test
  void grantIsReleasedIfTheClientDisconnectsDuringTheConfirmation() {
    Client client = enqueue(30_000, false);
    node.applyElsewhere(acquireElsewhere("next", 30_000));
    release();
    assertEquals(List.of(true), reports());
    client.lockWait().cancel();
    node.time.advance(0);
    node.commit();
    node.commit();
    assertEquals("next", lock().holder().owner());
  }

  /** The wait times out while its confirmation is in flight, and the confirmation commits first. */
  @Test
  void confirmationInFlightAtTheTimeoutGrantsTheLock() {
    Client client = enqueue(2_000, false);
    node.time.advance(1_990);
    release();
    assertEquals(List.of(true), reports());
    node.time.advance(100);
    node.commit();
    node.commit();
    assertInstanceOf(Result.LockGranted.class, client.answers().applied().result());
  }

  /** This node was paused and did not confirm in time, so the lock was free for others. */
  @Test
  void skippedWaiterIsConfirmedLater() {
    Client client = enqueue(30_000, false);
    release();
    node.fail(new Outcome.Unknown());
    node.advanceClusterTime(1_001);
    node.time.advance(100);
    assertTrue(lock().queue().getFirst().disconnected());
    assertEquals(List.of(true), reports());
    node.commit();
    assertInstanceOf(Result.LockGranted.class, client.answers().applied().result());
  }
}

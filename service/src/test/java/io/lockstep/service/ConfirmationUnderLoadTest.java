package io.lockstep.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.AcquireRequests;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Server;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.CoordinatorFixture.Answers;
import io.lockstep.testing.RecordCopy;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Waiters are confirmed under load, and their confirmations leave room for renewals. */
class ConfirmationUnderLoadTest {
  private static final Bytes LOCK = Bytes.utf8("l");
  private static final Server ELSEWHERE = new Server(new NodeId("n9"), 1);

  /** The defaults, with fewer outstanding requests, so that the limit is reached soon. */
  private static final CoordinatorOptions SMALL =
      RecordCopy.of(CoordinatorOptions.DEFAULT)
          .with(CoordinatorOptions::outstandingMax, 160)
          .build();

  private static long acquireElsewhere(CoordinatorFixture node) {
    LockAcquire first =
        AcquireRequests.exclusive(
            LOCK, new LeaseSource.OwnLease(600_000), "first", 0, ELSEWHERE, false, 1);
    return ((Result.LockGranted) node.applyElsewhere(first).result()).token();
  }

  private static Answers waitForLock(CoordinatorFixture node) {
    Answers answers = new Answers();
    LockAcquire acquire = node.acquire("l", 60_000, false).confirmable(true);
    node.coordinator.acquire(
        new Request("t", null, acquire), acquire, node.time.in(65_000), answers);
    return answers;
  }

  private static void release(CoordinatorFixture node, long token) {
    node.applyElsewhere(new Command.LockRelease(LOCK, new GrantReference.ByToken(token)));
  }

  private static void submitUntilRefused(CoordinatorFixture node, Command command) {
    Answers answers = node.submit(command, 5_000);
    while (answers.all.isEmpty()) {
      answers = node.submit(command, 5_000);
    }
  }

  /** How long a released lock stays free while a client waits, under a load of commands. */
  private static long millisUntilGrant(Command load) {
    CoordinatorFixture node = new CoordinatorFixture(SMALL, 0);
    final long token = acquireElsewhere(node);
    Answers waiter = waitForLock(node);
    node.commit();
    submitUntilRefused(node, load);
    release(node, token);
    long free = 0;
    while (waiter.all.isEmpty() && free < 20_000) {
      node.time.advance(20);
      node.advanceClusterTime(20);
      node.commit();
      submitUntilRefused(node, load);
      free += 20;
    }
    return free;
  }

  @Test
  void freeLockIsGrantedWhileManyLeasesAreCreated() {
    long free = millisUntilGrant(new Command.LeaseGrant(60_000, 3));
    assertTrue(free <= 100, "the lock was free for " + free + " ms while a client waited");
  }

  @Test
  void freeLockIsGrantedDuringManyWrites() {
    long free = millisUntilGrant(CoordinatorFixture.put("k"));
    assertTrue(free <= 100, "the lock was free for " + free + " ms while a client waited");
  }

  /** This node was paused for a second, so all its waiters must be confirmed at once. */
  @Test
  void manyConfirmationsLeaveRoomForRenewals() {
    CoordinatorFixture node = new CoordinatorFixture();
    final long token = acquireElsewhere(node);
    for (int i = 0; i < 4_200; i++) {
      waitForLock(node);
      if (i % 1_000 == 999) {
        node.commit();
      }
    }
    node.commit();
    release(node, token);
    node.fail(new Outcome.Unknown());
    node.advanceClusterTime(1_001);
    node.time.advance(1_100);
    Answers renewed = node.submit(CoordinatorFixture.renew(new LeaseId(1, 1)), 5_000);
    node.time.advance(100);
    assertEquals(List.of(), renewed.all, "the renewal is in flight and was not refused");
  }
}

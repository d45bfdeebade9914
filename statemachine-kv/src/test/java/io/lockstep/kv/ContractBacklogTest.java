package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.SERVER;
import static io.lockstep.kv.TestMachine.acquire;
import static io.lockstep.kv.TestMachine.acquireKept;
import static io.lockstep.kv.TestMachine.acquireOwn;
import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestMachine.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.AcquireRequests;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.GrantReference;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.Renewal;
import io.lockstep.kv.command.RenewalResult;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.snapshot.Chunks;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.Input;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/** Contract (Leases): no entry works off a whole backlog of expired leases, waits or delays. */
class ContractBacklogTest {
  private static final int STEP = 800;
  private static final long SHORT_MILLIS = 2_000;
  private static final long LONG_MILLIS = 60_000;

  private TestMachine cluster = TestMachine.newest();

  private void repeat(int count, IntFunction<Command> command) {
    for (int i = 0; i < count; i++) {
      cluster.apply(Result.Success.class, command.apply(i));
    }
  }

  private void keysThatExpire(int count) {
    repeat(count, i -> put("k/" + i, "v", cluster.lease(SHORT_MILLIS)));
  }

  private long lockWithWaiters(int count, long waitMillis) {
    long token = cluster.lock("l", cluster.lease(LONG_MILLIS)).token();
    repeat(count, _ -> acquireOwn("l", LONG_MILLIS, waitMillis));
    return token;
  }

  private long waiters() {
    return cluster.view().metrics().waiters();
  }

  private void assertWaitersLeaveInTwoMoreSteps() {
    assertEquals(STEP + 1, waiters());
    assertEquals(Input.Applied.OVERDUE, cluster.machine.nextDueMillis());
    cluster.tick();
    assertEquals(1, waiters());
    cluster.tick();
    assertEquals(0, waiters());
  }

  @Test
  void waitsThatTimeOutTogetherEndInSteps() {
    lockWithWaiters(2 * STEP + 1, SHORT_MILLIS);
    cluster.after(SHORT_MILLIS + 1).tick();
    assertWaitersLeaveInTwoMoreSteps();
  }

  @Test
  void backlogOfWaitsDoesNotDelayTheEndOfALease() {
    lockWithWaiters(3 * STEP, SHORT_MILLIS);
    cluster.apply(put("k", "v", cluster.lease(SHORT_MILLIS + 1)));
    cluster.after(SHORT_MILLIS + 1).tick();
    cluster.after(1).apply(put("other", "v"));
    assertNull(cluster.value("k"));
  }

  @Test
  void unrelatedCommandDoesNotScanAllOverdueWaitersAndTheLiveOneGetsTheLock() {
    DeadlineCounter rules = new DeadlineCounter();
    cluster = TestMachine.newest(rules);
    // While the lock is shared, the removal of each waiter starts a search.
    cluster.apply(
        AcquireRequests.with(
            acquire("l", cluster.lease(2 * SHORT_MILLIS), 0), LockRequest.of(LockMode.SHARED, "")));
    repeat(9_000, _ -> acquireOwn("l", LONG_MILLIS, SHORT_MILLIS));
    LeaseId live = cluster.lease(LONG_MILLIS);
    cluster.apply(acquireKept("l", live, LONG_MILLIS));
    cluster.after(SHORT_MILLIS + 1).tick();

    long before = rules.checks;
    cluster.apply(put("other", "v"));
    assertTrue(rules.checks - before < 2_000, rules.checks - before + " checks");
    cluster.after(SHORT_MILLIS);
    while (cluster.machine.nextDueMillis() == Input.Applied.OVERDUE) {
      cluster.tick();
    }
    assertNotNull(cluster.view().grant(LockName.lock(b("l")), live));
  }

  @Test
  void releaseEndsOnlyTheSilentRequestsOfItsOwnLock() {
    lockWithWaiters(3 * STEP, LONG_MILLIS);
    long token = cluster.lock("other", cluster.lease(LONG_MILLIS)).token();
    cluster.apply(acquireOwn("other", LONG_MILLIS, LONG_MILLIS));
    cluster.after(3_001).tick();

    cluster.apply(Result.LockReleased.class, TestMachine.release("other", token));
    assertEquals(0, cluster.holderToken("other"));
    assertFalse(cluster.view().waiters().hasWaiters(LockName.lock(b("other"))));
    assertTrue(waiters() > STEP);
  }

  @Test
  void belowTheFourthLevelOneEntryEndsAllWaits() {
    cluster = new TestMachine();
    cluster.apply(new Command.RaiseLevel(Level.THIRD));
    lockWithWaiters(2 * STEP + 1, SHORT_MILLIS);
    cluster.after(SHORT_MILLIS + 1).tick();
    assertEquals(0, waiters());
  }

  @Test
  void requestsOfASilentNodeEndInSteps() {
    lockWithWaiters(2 * STEP + 1, LONG_MILLIS);
    cluster.after(3_001).tick();
    assertWaitersLeaveInTwoMoreSteps();
  }

  @Test
  void requestsOfAStoppedNodeEndInSteps() {
    cluster.after(LONG_MILLIS);
    lockWithWaiters(2 * STEP + 1, LONG_MILLIS);
    cluster.apply(new Command.ServerGone(SERVER));
    assertWaitersLeaveInTwoMoreSteps();
  }

  @Test
  void silentNodeThatReturnsBetweenTwoStepsKeepsNoRequest() {
    lockWithWaiters(2 * STEP, LONG_MILLIS);
    cluster.after(3_001).tick();
    cluster.apply(Result.Done.class, new Command.ServerAlive(SERVER));
    assertEquals(0, waiters());
  }

  @Test
  void lockDelaysThatEndTogetherEndInSteps() {
    LeaseId holder = cluster.lease(SHORT_MILLIS);
    LeaseId next = cluster.lease(LONG_MILLIS);
    repeat(2 * STEP + 1, i -> AcquireRequests.delayed(acquire("l" + i, holder, 0), SHORT_MILLIS));
    repeat(2 * STEP + 1, i -> acquireKept("l" + i, next, LONG_MILLIS));
    cluster.after(SHORT_MILLIS + 1).tick();
    cluster.after(SHORT_MILLIS + 1).tick();
    assertWaitersLeaveInTwoMoreSteps();
  }

  @Test
  void confirmationsThatTimeOutTogetherEndInSteps() {
    LeaseId holder = cluster.lease(LONG_MILLIS);
    LeaseId next = cluster.lease(LONG_MILLIS);
    LockRequest request = LockRequest.of(LockMode.EXCLUSIVE, "").withWait(LONG_MILLIS);
    repeat(STEP + 1, i -> acquire("l" + i, holder, 0));
    repeat(
        STEP + 1,
        i ->
            new Command.LockAcquire(
                List.of(LockName.lock(b("l" + i))),
                new LeaseSource.OwnLease(LONG_MILLIS),
                request,
                0,
                SERVER,
                false,
                7,
                true));
    repeat(STEP + 1, i -> acquireKept("l" + i, next, LONG_MILLIS));
    cluster.apply(new Command.LeaseRevoke(holder));

    cluster.after(SHORT_MILLIS).tick();
    assertEquals(STEP, cluster.view().lease(next, 1).locks().size());
    cluster.tick();
    assertEquals(STEP + 1, cluster.view().lease(next, 1).locks().size());
  }

  @Test
  void holderRenewsBesideOverdueWaitersAndNoneOfThemGetsTheLock() {
    long token = lockWithWaiters(3 * STEP, SHORT_MILLIS);
    cluster.after(SHORT_MILLIS + 1).tick();

    Renewal renewal = new Renewal.OfGrant(LockName.lock(b("l")), new GrantReference.ByToken(token));
    Result.Renewed renewed =
        cluster.apply(Result.Renewed.class, new Command.Renew(List.of(renewal)));
    assertInstanceOf(RenewalResult.Held.class, renewed.results().getFirst());
    cluster.apply(Result.KeyPut.class, TestMachine.guarded("k", "v", new LockGuard(b("l"), token)));
    assertTrue(waiters() > STEP);

    cluster.apply(Result.LockReleased.class, TestMachine.release("l", token));
    assertEquals(0, cluster.holderToken("l"));
  }

  @Test
  void leasesWithLocksOfEitherApiEndBeforeTheBacklog() {
    keysThatExpire(3 * STEP);
    cluster.after(1).lock("l", cluster.lease(SHORT_MILLIS));
    LeaseId next = cluster.lease(LONG_MILLIS);
    cluster.apply(acquireKept("l", next, LONG_MILLIS));
    for (long name : new long[] {0xab, 0xcd}) {
      cluster.apply(Result.LeaseGranted.class, new Command.NamedLeaseGrant(SHORT_MILLIS, name));
    }
    cluster.apply(Result.KeyPut.class, put("mutex/ab", "", new LeaseId(0, 0xab)));
    cluster.apply(Result.KeyPut.class, put("plain", "", new LeaseId(0, 0xcd)));
    KvStateMachine restarted = Chunks.restored(Chunks.of(cluster.machine));

    long index = cluster.after(SHORT_MILLIS + 1).tick().index();

    assertNotNull(cluster.view().grant(LockName.lock(b("l")), next));
    assertNull(cluster.value("mutex/ab"));
    assertNotNull(cluster.value("plain"));
    restarted.apply(new Entry(index, 1, cluster.now, EntryKind.EMPTY, Bytes.EMPTY));
    assertEquals(cluster.view().stateHash(), restarted.hash().value());
  }

  @Test
  void revertEndsOnlyTheLeasesOfItsKeys() {
    keysThatExpire(3 * STEP);
    cluster.apply(put("app/a", "1", cluster.lease(SHORT_MILLIS)));
    long target = cluster.revision();
    cluster.apply(TestMachine.delete("app/a"));
    cluster.after(SHORT_MILLIS + 1).tick();
    long leases = cluster.view().metrics().leases();

    cluster.apply(
        Failure.RevertOutOfHistory.class, new Command.Revert(b("app/"), 1L << 40, 1L << 40));
    assertEquals(leases, cluster.view().metrics().leases());
    assertEquals(
        new Result.Reverted(0, 0, 0, 1),
        cluster.apply(new Command.Revert(b("app/"), target, cluster.revision())));
    assertEquals(leases - 1, cluster.view().metrics().leases());
  }

  @Test
  void retryGetsItsStoredAnswerBesideALargeBacklogInItsRange() {
    cluster.apply(put("k/old", "v"));
    Command delete = new Command.DeletePrefix(b("k/"), 0, List.of());
    cluster.submit("once", delete);
    keysThatExpire(25_000);
    cluster.after(SHORT_MILLIS + 1).tick();

    assertEquals(new Result.KeysDeleted(1, false), cluster.submit("once", delete).result());
  }

  @Test
  void requestThatDependsOnALargeBacklogIsExecutedOnceAfterSeveralEntries() {
    keysThatExpire(25_000);
    cluster.apply(put("k/kept", "v"));
    cluster.after(SHORT_MILLIS + 1).tick();
    Command delete = new Command.DeletePrefix(b("k/"), 0, List.of());

    for (int attempt = 0; attempt < 2; attempt++) {
      assertEquals(new Failure.ExpiryBacklog(), cluster.submit("once", delete).result());
      assertNotNull(cluster.value("k/kept"));
    }
    assertEquals(new Result.KeysDeleted(1, false), cluster.submit("once", delete).result());
  }
}

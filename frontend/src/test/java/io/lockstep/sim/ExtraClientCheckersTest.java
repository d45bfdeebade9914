package io.lockstep.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lockstep.kv.command.AcquireRequests;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.Permits;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Server;
import io.lockstep.kv.lock.LockTable;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.Event.LockChange;
import io.lockstep.kv.watch.Event.OnceChange;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.sim.check.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Tests that the checkers for extra clients accept what the contract allows, and report each
 * violation.
 */
class ExtraClientCheckersTest {
  private static final Bytes NAME = Bytes.utf8("x");

  private final List<String> violations = new ArrayList<>();
  private final HolderWitness.Check check =
      (holds, property, detail) -> {
        if (!holds) {
          violations.add(property);
        }
      };
  private final HolderWitness holders =
      new HolderWitness(new TreeMap<>(), lease -> 1_000, () -> 0, check);

  private static LeaseId lease(long index) {
    return new LeaseId(index, index);
  }

  private void lock(LockChange change, LockMode mode, long token, long lease) {
    holders.lock(
        new Event.OfLock(token, 0, change, NAME, mode, token, "o", lease(lease), 0, "", null), 10);
  }

  @Test
  void holderBesideAnExclusiveOneIsReported() {
    lock(LockChange.ACQUIRED, LockMode.SHARED, 5, 1);
    lock(LockChange.ACQUIRED, LockMode.SHARED, 5, 2);
    lock(LockChange.ACQUIRED, LockMode.SHARED, 6, 3);
    assertEquals(List.of(), violations);
    lock(LockChange.ACQUIRED, LockMode.EXCLUSIVE, 7, 4);
    assertEquals(
        List.of("a lock has one holder"),
        violations,
        "an exclusive grant while others share the lock");
    violations.clear();
    lock(LockChange.ACQUIRED, LockMode.SHARED, 8, 5);
    assertEquals(List.of("nobody holds a lock beside one who holds it alone"), violations);
    violations.clear();
    lock(LockChange.RELEASED, LockMode.SHARED, 6, 9);
    assertEquals(List.of("who loses a lock has held it"), violations);
  }

  @Test
  void tokenThatDoesNotIncreaseIsReported() {
    lock(LockChange.ACQUIRED, LockMode.EXCLUSIVE, 7, 1);
    lock(LockChange.FORCED, LockMode.EXCLUSIVE, 7, 1);
    lock(LockChange.ACQUIRED, LockMode.SHARED, 7, 2);
    assertEquals(List.of("tokens rise"), violations);
  }

  @Test
  void grantAfterAnExpiredWaitIsReported() {
    holders.waitPassed(2);
    lock(LockChange.ACQUIRED, LockMode.EXCLUSIVE, 7, 1);
    lock(LockChange.RELEASED, LockMode.EXCLUSIVE, 7, 1);
    assertEquals(List.of(), violations);
    lock(LockChange.ACQUIRED, LockMode.EXCLUSIVE, 8, 2);
    assertEquals(List.of(HolderWitness.NO_DISCONNECTED_WAITER), violations);
  }

  private static final LockName X = LockName.lock(NAME);
  private static final LockName Y = LockName.lock(Bytes.utf8("y"));

  /** Records the request whose grant has this lease. */
  private void requestLocks(long lease, List<LockName> also, long delayMillis) {
    holders.requested(
        new Command.LockAcquire(
            AcquireRequests.names(X, also),
            new LeaseSource.OwnLease(1_000),
            LockRequest.of(LockMode.EXCLUSIVE, "o").withDelay(delayMillis),
            0,
            new Server(new NodeId("n1"), 1),
            false,
            lease,
            false));
  }

  private void changeLock(LockName name, LockChange change, long token, long lease, long stamp) {
    holders.lock(
        new Event.OfLock(
            token,
            0,
            change,
            name.text(),
            LockMode.EXCLUSIVE,
            token,
            "o",
            lease(lease),
            0,
            "",
            null),
        stamp);
  }

  @Test
  void partialGrantOrReleaseOfSeveralLocksIsReported() {
    requestLocks(1, List.of(Y), 0);
    changeLock(X, LockChange.ACQUIRED, 5, 1, 10);
    changeLock(Y, LockChange.ACQUIRED, 5, 1, 10);
    holders.turns().endEntry(LockTable.EMPTY, 10);
    assertEquals(List.of(), violations);
    changeLock(X, LockChange.RELEASED, 5, 1, 20);
    holders.turns().endEntry(LockTable.EMPTY, 20);
    assertEquals(List.of("what is granted together ends together"), violations);
    violations.clear();
    changeLock(X, LockChange.ACQUIRED, 6, 1, 30);
    holders.turns().endEntry(LockTable.EMPTY, 30);
    assertEquals(List.of("the locks of one request are granted together"), violations);
  }

  @Test
  void grantDuringALockDelayIsReported() {
    requestLocks(1, List.of(), 100);
    requestLocks(3, List.of(), 100);
    changeLock(X, LockChange.ACQUIRED, 5, 1, 10);
    changeLock(X, LockChange.EXPIRED, 5, 1, 1_011);
    changeLock(X, LockChange.ACQUIRED, 6, 2, 1_111);
    assertEquals(List.of("nobody is granted a lock in its delay"), violations);
    violations.clear();
    changeLock(X, LockChange.RELEASED, 6, 2, 1_120);
    changeLock(X, LockChange.ACQUIRED, 7, 3, 1_120);
    changeLock(X, LockChange.EXPIRED, 7, 3, 2_121);
    changeLock(X, LockChange.ACQUIRED, 8, 4, 2_222);
    assertEquals(List.of(), violations, "a grant after the delay is allowed");
  }

  @Test
  void grantOfTooManyPermitsIsReported() {
    Command.LockAcquire acquire =
        new Command.LockAcquire(
            List.of(LockName.semaphore(NAME)),
            new LeaseSource.OwnLease(1_000),
            LockRequest.of(new Permits(2, 3), "o"),
            0,
            new Server(new NodeId("n1"), 1),
            false,
            1,
            false);
    holders.requested(acquire);
    permits(LockChange.ACQUIRED, 5, 1, 2, 2);
    permits(LockChange.ACQUIRED, 6, 2, 1, 3);
    permits(LockChange.EXPIRED, 5, 1, 2, 1);
    permits(LockChange.ACQUIRED, 7, 3, 2, 3);
    assertEquals(List.of(), violations);
    permits(LockChange.ACQUIRED, 8, 4, 1, 3);
    assertEquals(List.of("never more permits than there are", "permits are counted"), violations);
  }

  private void permits(LockChange change, long token, long lease, long permits, long held) {
    holders.semaphore(
        new Event.OfSemaphore(
            token, 0, change, NAME, token, "o", lease(lease), permits, held, 0, null),
        10);
  }

  private static Hold hold(String name, long from, long until) {
    return new Hold(name, from, lease(from), "h", 0, from, until);
  }

  @Test
  void tooManyPermitsAtTheSameTimeAreReported() {
    PermitSafety safety = new PermitSafety();
    safety.granted(hold("s", 10, 100), 2, 3);
    safety.granted(hold("s", 20, 50), 1, 3);
    safety.granted(hold("s", 60, 90), 1, 3);
    assertDoesNotThrow(safety::check);
    safety.granted(hold("s", 40, 70), 1, 3);
    assertThrows(Violation.class, safety::check);
  }

  @Test
  void decreaseOfAFenceIsReported() {
    PrimitivesHistory history = new PrimitivesHistory();
    history.fenceSeen("f", "a", 0, 10, 7);
    history.fenceSeen("f", "b", 5, 20, 3);
    assertDoesNotThrow(history::check, "concurrent calls may have any order");
    history.fenceSeen("f", "b", 11, 20, 6);
    assertThrows(Violation.class, history::check);
  }

  @Test
  void missingOrRepeatedEventsOfAPeriodAreReported() {
    List<String> details = new ArrayList<>();
    PeriodWitness witness =
        new PeriodWitness((holds, property, detail) -> {
          if (!holds) {
            details.add(detail);
          }
        });
    witness.observe(onceEvent(OnceChange.CLAIMED, 2));
    witness.observe(onceEvent(OnceChange.FREED, 2));
    witness.observe(onceEvent(OnceChange.CLAIMED, 4));
    assertEquals(List.of(), details);
    witness.observe(onceEvent(OnceChange.CLAIMED, 5));
    assertEquals(1, details.size(), "the earlier claim has not ended");
    witness.observe(onceEvent(OnceChange.FREED, 2));
    assertEquals(2, details.size(), "that claim has ended already");
    witness.observe(onceEvent(OnceChange.DONE, 4));
    assertEquals(2, details.size());
    witness.observe(onceEvent(OnceChange.DONE, 4));
    assertEquals(3, details.size(), "the work is done already");
    witness.observe(onceEvent(OnceChange.CLAIMED, 6));
    assertEquals(4, details.size(), "work that is done cannot be claimed");
  }

  private static Event.OfOnce onceEvent(OnceChange change, long token) {
    return new Event.OfOnce(9, 0, change, NAME, NAME, token);
  }

  @Test
  void reuseOfAWorkersTimestampsIsReported() {
    long second = 1_000_000_000;
    WorldClock world = new WorldClock(8 * second, 5_000);
    WorkerTimes times = new WorkerTimes(world);
    times.leased(new Hold("worker 0", 4, lease(4), "a", 0, second, 9 * second), 0);
    times.leased(new Hold("worker 1", 5, lease(5), "b", 0, 9 * second, 10 * second), 0);
    times.leased(
        new Hold("worker 0", 6, lease(6), "c", 0, 9 * second, 10 * second),
        world.millis(8 * second - 1));
    assertDoesNotThrow(times::check);
    times.leased(
        new Hold("worker 0", 7, lease(7), "d", 0, 10 * second, 11 * second),
        world.millis(10 * second));
    assertThrows(Violation.class, times::check, "the clocks have shown later times before");
  }

  @Test
  void repeatedWorkAndAnEarlyLatchAreReported() {
    PrimitivesHistory history = new PrimitivesHistory();
    history.claimed("w", 4, 0);
    history.finished("w", 4, 50);
    history.finished("w", 4, 60);
    assertDoesNotThrow(() -> history.claimed("w", 4, 40));
    assertThrows(Violation.class, () -> history.claimed("w", 8, 70));
    assertThrows(Violation.class, () -> history.finished("w", 8, 80));
    history.arrives("l", "a");
    history.arrives("l", "a");
    assertThrows(Violation.class, () -> history.opened("l", 2));
    history.arrives("l", "b");
    assertDoesNotThrow(() -> history.opened("l", 2));
  }

  @Test
  void earlyReuseOfAWorkerIdIsReported() {
    WorkerWitness workers = new WorkerWitness(check);
    workers.leased(NAME, new Result.WorkerLeased(lease(1), 0, 0, 0, 1_000, 1_000), 10);
    workers.ended(lease(1), false, 20);
    workers.leased(NAME, new Result.WorkerLeased(lease(2), 0, 0, 0, 1_000, 1_000), 20);
    assertEquals(List.of(), violations);
    workers.leased(NAME, new Result.WorkerLeased(lease(3), 0, 0, 0, 1_000, 1_000), 30);
    assertEquals(List.of("a worker id has one owner at a time"), violations);
    violations.clear();
    workers.ended(lease(3), true, 1_100);
    workers.leased(NAME, new Result.WorkerLeased(lease(4), 0, 0, 0, 1_000, 1_000), 2_100);
    assertEquals(List.of("a lost worker id is not reused at once"), violations);
  }
}

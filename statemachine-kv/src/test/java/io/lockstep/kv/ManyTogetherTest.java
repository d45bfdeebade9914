package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.SERVER;
import static io.lockstep.kv.TestMachine.acquireKept;
import static io.lockstep.kv.TestMachine.b;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Failure.LockHeld;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource.ExistingLease;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.command.Result.LockQueued;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Contract (Leases): many leases that expire together end quickly, because the cost per lease does
 * not grow with their number. The tests measure deadline checks or allocated memory, because time
 * depends on the machine.
 */
class ManyTogetherTest {
  private static final int FEW = 200;
  private static final int CHECKS_EACH_MAX = 12;

  private final DeadlineCounter rules = new DeadlineCounter();
  private final TestMachine cluster = new TestMachine(rules);

  private List<LeaseId> leases(int count, long ttlMillis) {
    List<LeaseId> leases = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      leases.add(cluster.lease(ttlMillis));
    }
    return leases;
  }

  private static LockAcquire sharedRequest(String lock, LeaseId lease) {
    return new LockAcquire(
        List.of(LockName.lock(b(lock))),
        new ExistingLease(lease),
        LockRequest.of(LockMode.SHARED, "reader"),
        0,
        SERVER,
        false,
        7,
        false);
  }

  private long deadlineChecksOfOneEntry(long afterMillis) {
    long before = rules.checks;
    cluster.after(afterMillis).tick();
    return rules.checks - before;
  }

  @Test
  void endOfManyWaitingLeasesCostsTheSameForEach() {
    for (int count : new int[] {FEW, 10 * FEW}) {
      List<LeaseId> ending = leases(count, 5_000);
      ending.forEach(lease -> cluster.apply(acquireKept("lock-" + count, lease, 60_000)));
      assertTrue(
          deadlineChecksOfOneEntry(5_001) <= (long) CHECKS_EACH_MAX * count, "leases: " + count);
      assertEquals(0, cluster.view().metrics().waiters());
    }
  }

  /** The queue of a shared lock is searched whenever a waiter leaves it. */
  @Test
  void endOfManyWaitsForASharedLockCostsTheSameForEach() {
    for (int count : new int[] {FEW, 10 * FEW}) {
      cluster.apply(LockGranted.class, sharedRequest("lock-" + count, cluster.lease(600_000)));
      for (LeaseId lease : leases(count, 60_000)) {
        cluster.apply(LockQueued.class, acquireKept("lock-" + count, lease, 5_000));
      }
      assertTrue(
          deadlineChecksOfOneEntry(5_001) <= (long) CHECKS_EACH_MAX * count, "leases: " + count);
      assertEquals(0, cluster.view().metrics().waiters());
    }
  }

  /** The first of these leases holds the lock. */
  @Test
  void waiterBehindManyExpiredLeasesIsGrantedTheLock() {
    List<LeaseId> ending = leases(FEW, 5_000);
    cluster.lock("l", ending.getFirst());
    ending.stream().skip(1).forEach(lease -> cluster.apply(acquireKept("l", lease, 60_000)));
    LeaseId remaining = cluster.lease(60_000);
    cluster.apply(LockQueued.class, acquireKept("l", remaining, 60_000));
    long before = cluster.revision();
    assertTrue(deadlineChecksOfOneEntry(5_001) <= (long) CHECKS_EACH_MAX * FEW);
    assertEquals(before + 1, cluster.holderToken("l"));
    assertEquals(before + FEW, cluster.revision());
  }

  @Test
  void refusedTryCostsNoMoreWithManySharedHolders() {
    long ofFew = allocatedByTries("few", 10);
    long ofMany = allocatedByTries("many", 5_000);
    assertTrue(ofMany < 4 * ofFew, ofMany + " bytes instead of " + ofFew);
  }

  private long allocatedByTries(String lock, int holders) {
    leases(holders, 60_000)
        .forEach(lease -> cluster.apply(LockGranted.class, sharedRequest(lock, lease)));
    LockAcquire wanted = acquireKept(lock, cluster.lease(60_000), 0);
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    for (int i = 0; i < 100; i++) {
      cluster.apply(LockHeld.class, wanted);
    }
    return threads.getCurrentThreadAllocatedBytes() - before;
  }
}

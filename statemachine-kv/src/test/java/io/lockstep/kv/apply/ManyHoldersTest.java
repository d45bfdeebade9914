package io.lockstep.kv.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.lockstep.kv.TestMachine;
import io.lockstep.kv.command.AcquireRequests;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Failure.LockHeld;
import io.lockstep.kv.command.LeaseSource.OwnLease;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.Permits;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.lease.HolderSearch;
import io.lockstep.kv.lease.Lease;
import io.lockstep.kv.lease.LeaseTable;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.snapshot.KvSnapshot;
import io.lockstep.kv.work.WorkMeter;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The cost of a refusal does not depend on the number of shared holders. */
class ManyHoldersTest {
  private static final int HOLDERS = 10_000;
  private static final LockName LOCK = LockName.lock(TestMachine.b("shared"));

  private final TestMachine cluster = new TestMachine();

  private LockGranted acquireShared(long ttlMillis, long delayMillis) {
    LockAcquire acquire =
        new LockAcquire(
            List.of(LOCK),
            new OwnLease(ttlMillis),
            LockRequest.of(LockMode.SHARED, "owner"),
            0,
            TestMachine.SERVER,
            false,
            7,
            false);
    return cluster.apply(LockGranted.class, AcquireRequests.delayed(acquire, delayMillis));
  }

  /**
   * Only two leases determine when the lock becomes free. The test builds the refusal from a lease
   * table with only these two, so reading any other lease would fail.
   */
  @Test
  void refusalReadsOnlyTheLeasesThatDecideTheRetryTime() {
    for (int i = 2; i < HOLDERS; i++) {
      acquireShared(10_000 + i, i % 2);
    }
    final LockGranted delayed = acquireShared(9_000, 60_000);
    final LockGranted last = acquireShared(50_000, 0);
    State state = ((KvSnapshot) cluster.machine.snapshot()).state();
    Lock lock = state.locks().require(LOCK);
    assertEquals(HOLDERS, lock.grants().size());
    List<Lease> decidingLeases =
        List.of(state.leases().require(delayed.lease()), state.leases().require(last.lease()));
    LeaseTable leaseTable = LeaseTable.restored(decidingLeases, List.of());
    assertNull(leaseTable.get(lock.grants().first(1).getFirst().lease()));
    LockHeld held =
        new LockResults(
                leaseTable,
                state.tickets(),
                state.locks(),
                cluster.now,
                new HolderSearch(new WorkMeter()))
            .held(lock, Permits.NONE);
    assertEquals(last.lease(), held.holder().lease());
    assertEquals(69_002, held.retryAfterMillis());
    assertEquals(held, LockResults.of(state, cluster.now).held(lock, Permits.NONE));
  }
}

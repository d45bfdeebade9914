package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.SERVER;
import static io.lockstep.kv.TestMachine.b;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Command.LockRelease;
import io.lockstep.kv.command.Command.Renew;
import io.lockstep.kv.command.Failure.LockHeld;
import io.lockstep.kv.command.GrantReference.ByLease;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource.ExistingLease;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.Renewal.OfLease;
import io.lockstep.kv.command.Result.LockGranted;
import io.lockstep.kv.command.Result.LockReleased;
import io.lockstep.kv.command.Result.Renewed;
import io.lockstep.kv.snapshot.Chunks;
import io.lockstep.raft.bytes.Bytes;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Test;

/** The work for one shared lock does not grow with the number of shared locks on its lease. */
class ManySharedLocksTest {
  private static final int FEW = 100;
  private static final int MANY = 5_000;
  private static final long TTL_MILLIS = 60_000;

  /** Deeper trees make each change more expensive. Linear growth would be a factor of 50. */
  private static final int GROWTH_MAX = 4;

  /** A cluster with one lease that holds {@code locks} shared locks. */
  private static final class Holder {
    final TestMachine cluster = new TestMachine();
    final LeaseId lease = cluster.lease(TTL_MILLIS);
    final int locks;

    Holder(int locks) {
      this.locks = locks;
      for (int i = 0; i < locks; i++) {
        share(cluster, "lock-" + i, lease);
      }
    }
  }

  private static void share(TestMachine cluster, String lock, LeaseId lease) {
    cluster.apply(
        LockGranted.class,
        new LockAcquire(
            List.of(LockName.lock(b(lock))),
            new ExistingLease(lease),
            LockRequest.of(LockMode.SHARED, "reader"),
            0,
            SERVER,
            false,
            7,
            false));
  }

  @SuppressWarnings("DistinctVarargsChecker") // These are two runs.
  private static void assertNoGrowth(ToLongFunction<Holder> bytes) {
    // The first run also loads classes.
    long few = Math.min(bytes.applyAsLong(new Holder(FEW)), bytes.applyAsLong(new Holder(FEW)));
    long many = bytes.applyAsLong(new Holder(MANY));
    assertTrue(many < GROWTH_MAX * few, many + " bytes instead of " + few);
  }

  private static void assertSameWork(Consumer<Holder> work) {
    assertNoGrowth(holder -> Allocations.of(() -> work.accept(holder)));
  }

  @Test
  void acquireAndReleaseCostTheSameWithManyLocks() {
    assertSameWork(holder -> {
      for (int i = 0; i < 50; i++) {
        share(holder.cluster, "other", holder.lease);
        holder.cluster.apply(
            LockReleased.class, new LockRelease(b("other"), new ByLease(holder.lease)));
      }
    });
  }

  @Test
  void renewalCostsTheSameWithManyLocks() {
    assertSameWork(holder -> {
      for (int i = 0; i < 50; i++) {
        holder.cluster.after(1).renewLease(holder.lease);
      }
    });
  }

  @Test
  void bulkRenewalThatRepeatsTheLeaseCostsTheSameWithManyLocks() {
    assertSameWork(holder -> {
      Renew renew = new Renew(Collections.nCopies(10_000, new OfLease(holder.lease)));
      assertEquals(10_000, holder.cluster.after(1).apply(Renewed.class, renew).results().size());
    });
  }

  /** The leader reads the remaining time of each lease in a bulk renewal. */
  @Test
  void readOfTheRemainingTimeCostsTheSameWithManyLocks() {
    assertSameWork(holder -> {
      for (int i = 0; i < 1_000; i++) {
        assertEquals(TTL_MILLIS, holder.cluster.view().lease(holder.lease, 0).expiresInMillis());
      }
    });
  }

  @Test
  void expiryCostsTheSameForEachLock() {
    assertNoGrowth(holder -> {
      long bytes = Allocations.of(() -> holder.cluster.after(TTL_MILLIS + 1).tick());
      assertNull(holder.cluster.view().lease(holder.lease, 0));
      return bytes / holder.locks;
    });
  }

  @Test
  void snapshotLoadCostsTheSameForEachLock() {
    assertNoGrowth(holder -> {
      List<Bytes> chunks = Chunks.of(holder.cluster.machine);
      return Allocations.of(() -> Chunks.restored(chunks)) / holder.locks;
    });
  }

  @Test
  void repeatedRefusalsCostTheSameWithManyLargeHolders() {
    long few = allocatedByRefusals(10);
    long many = allocatedByRefusals(500);
    assertTrue(many < GROWTH_MAX * few, many + " bytes instead of " + few);
  }

  private static long allocatedByRefusals(int holders) {
    TestMachine cluster = new TestMachine();
    for (int i = 0; i < holders; i++) {
      LeaseId lease = cluster.lease(TTL_MILLIS);
      for (int lock = 0; lock < 10; lock++) {
        share(cluster, "lock-" + lock, lease);
      }
    }
    LockAcquire wanted = TestMachine.acquire("lock-0", cluster.lease(TTL_MILLIS), 0);
    cluster.apply(LockHeld.class, wanted);
    return Allocations.of(() -> {
      for (int i = 0; i < 100; i++) {
        cluster.apply(LockHeld.class, wanted);
      }
    });
  }
}

package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.acquireKept;
import static io.lockstep.kv.TestMachine.acquireOwn;
import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestMachine.guarded;
import static io.lockstep.kv.TestMachine.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.KeyCondition;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Limit;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.kv.command.RenewalResult;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.snapshot.Chunks;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.Input;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Contract (Leases): many leases that expire together end in steps, and no command treats one of
 * them as alive.
 */
class ContractMassExpiryTest {
  private static final long TTL_MILLIS = 5_000;

  /** The number of leases with one key each that an entry ends. */
  private static final int STEP = 400;

  private TestMachine cluster = TestMachine.newest();

  private void leasesWithAKey(int count) {
    for (int i = 0; i < count; i++) {
      cluster.apply(Result.KeyPut.class, put("k/" + i, "v", cluster.lease(TTL_MILLIS)));
    }
  }

  /** Lets all deadlines pass, and applies the first step. */
  private void expire() {
    cluster.after(TTL_MILLIS + 1).tick();
  }

  private long leases() {
    return cluster.view().metrics().leases();
  }

  @Test
  void eachEmptyEntryEndsOneStepAndAsksForTheNext() {
    leasesWithAKey(2 * STEP + 1);
    expire();
    assertEquals(STEP + 1, leases());
    assertNull(cluster.value("k/" + (STEP - 1)));
    assertNotNull(cluster.value("k/" + STEP));
    assertEquals(Input.Applied.OVERDUE, cluster.machine.nextDueMillis());
    cluster.tick();
    assertEquals(1, leases());
    cluster.tick();
    assertEquals(0, leases());
    assertEquals(Long.MAX_VALUE, cluster.machine.nextDueMillis());
  }

  @Test
  void leasesThatEndLastAreRememberedWithTheirRevision() {
    cluster.setLimit(Limit.ENDED_LEASES_MAX, STEP + 1);
    leasesWithAKey(3 * STEP + 1);
    LeaseId oldestRemembered = cluster.view().get(b("k/" + 2 * STEP)).meta().lease();
    long before = cluster.revision();
    expire();
    while (leases() > 0) {
      cluster.tick();
    }
    assertEquals(
        new Failure.LeaseEnded(oldestRemembered, before + 2 * STEP + 1),
        cluster.view().missingLeaseFailure(oldestRemembered));
  }

  @Test
  void belowTheThirdLevelOneEntryEndsAllLeases() {
    cluster = new TestMachine();
    cluster.apply(new Command.RaiseLevel(Level.SECOND));
    leasesWithAKey(2 * STEP);
    expire();
    assertEquals(0, leases());
  }

  @Test
  void leaseWithMoreKeysThanAStepEndsInOneRevision() {
    LeaseId large = cluster.lease(TTL_MILLIS);
    for (int i = 0; i < 3 * STEP; i++) {
      cluster.apply(Result.KeyPut.class, put("large/" + i, "v", large));
    }
    leasesWithAKey(1);
    long before = cluster.revision();
    expire();
    assertEquals(before + 1, cluster.revision());
    assertEquals(1, cluster.view().metrics().keys());
  }

  @Test
  void unrelatedCommandEndsNoLeaseUntilOneIsOverdueForTenSeconds() {
    leasesWithAKey(3 * STEP);
    expire();
    cluster.after(10_000).apply(Result.KeyPut.class, put("other", "v"));
    assertEquals(2 * STEP, leases());
    cluster.apply(Result.KeyPut.class, put("other", "v"));
    assertEquals(STEP, leases());
  }

  @Test
  void commandsEndOnlyTheOverdueLeasesThatTheyDependOn() {
    leasesWithAKey(2 * STEP);
    LeaseId renewed = cluster.lease(TTL_MILLIS);
    long token = cluster.lock("guard", cluster.lease(TTL_MILLIS)).token();
    cluster.lock("wanted", cluster.lease(TTL_MILLIS));
    cluster.apply(
        Result.LockQueued.class, acquireKept("wanted", cluster.lease(TTL_MILLIS), 60_000));
    Command grant = new Command.LeaseGrant(TTL_MILLIS, 1);
    cluster.submit("retried", grant);
    expire();
    assertInstanceOf(RenewalResult.Refused.class, cluster.renewLease(renewed));
    cluster.apply(Failure.StaleToken.class, guarded("a", "v", new LockGuard(b("guard"), token)));
    cluster.apply(Result.LockGranted.class, acquireOwn("wanted", TTL_MILLIS, 0));
    assertInstanceOf(Failure.LeaseEnded.class, cluster.submit("retried", grant).result());
    cluster.apply(Result.KeyPut.class, put("k/" + STEP, "v", new KeyCondition.Absent()));
    // One of the leases with a key has ended, and the lock has a new lease.
    assertEquals(STEP, leases());
  }

  @Test
  void commandOnTooManyKeysToExamineEndsAllOverdueLeases() {
    for (int i = 0; i <= 20_000; i++) {
      cluster.apply(Result.KeyPut.class, put("many/" + i, "v"));
    }
    leasesWithAKey(3 * STEP);
    expire();
    cluster.apply(Result.KeysDeleted.class, new Command.DeletePrefix(b("many/"), 1, List.of()));
    assertEquals(0, leases());
  }

  @Test
  void memberThatLoadsASnapshotBetweenTwoStepsReachesTheSameState() {
    leasesWithAKey(3 * STEP);
    expire();
    KvStateMachine other = Chunks.restored(Chunks.of(cluster.machine));
    assertEquals(Input.Applied.OVERDUE, other.nextDueMillis());
    other.apply(new Entry(cluster.nextIndex(), 1, cluster.now, EntryKind.EMPTY, Bytes.EMPTY));
    other.publish();
    cluster.tick();
    assertEquals(cluster.view().stateHash(), other.view().stateHash());
  }
}

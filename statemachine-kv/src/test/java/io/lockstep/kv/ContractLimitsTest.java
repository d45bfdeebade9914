package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestMachine.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.DeletePrefix;
import io.lockstep.kv.command.Command.FirstQuota;
import io.lockstep.kv.command.Command.PublishKey;
import io.lockstep.kv.command.Command.Put;
import io.lockstep.kv.command.Command.SetLimits;
import io.lockstep.kv.command.Failure.LimitsContradict;
import io.lockstep.kv.command.Failure.QueueFull;
import io.lockstep.kv.command.Failure.QuotaExceeded;
import io.lockstep.kv.command.Failure.TooManyKeysInRange;
import io.lockstep.kv.command.Failure.TooManyKeysOnLease;
import io.lockstep.kv.command.Failure.TtlOutOfRange;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Limit;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.RenewalResult;
import io.lockstep.kv.command.Result.KeyPut;
import io.lockstep.kv.command.Result.KeysDeleted;
import io.lockstep.kv.command.Result.LimitsSet;
import io.lockstep.kv.command.Result.LockQueued;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Contract (Revisions and history): all limits that affect results are replicated. A lowered limit
 * keeps existing data, and refuses only new data.
 */
class ContractLimitsTest {
  private static final int VALUE_BYTES = 100_000;

  private final TestMachine cluster = new TestMachine();

  @Test
  void changeOfOneLimitKeepsTheOthers() {
    Limits wanted = Limits.DEFAULT.withQuotaBytes(1 << 20);
    assertEquals(new LimitsSet(wanted), cluster.setLimit(Limit.QUOTA_BYTES, 1 << 20));
    assertEquals(new LimitsSet(wanted), cluster.setLimit(Limit.QUOTA_BYTES, 1 << 20));
    cluster.setLimit(Limit.IDLE_LOCKS_MAX, 7);
    assertEquals(1 << 20, cluster.view().limits().quotaBytes());
    assertEquals(7, cluster.view().limits().idleLocksMax());
    assertEquals(1, cluster.revision(), "no watch shows the change");
    assertEquals(cluster.view().limits(), cluster.restored(0).view().limits());
  }

  @Test
  void contradictoryLimitsAreRefusedTogether() {
    TreeMap<Limit, Long> changes = new TreeMap<>();
    changes.put(Limit.QUOTA_BYTES, 1L << 20);
    changes.put(Limit.LEASE_TTL_MIN, 90_000_000L);
    assertEquals(new LimitsContradict(Limit.LEASE_TTL_MIN), cluster.apply(new SetLimits(changes)));
    assertEquals(Limits.DEFAULT, cluster.view().limits());
  }

  @Test
  void firstQuotaDoesNotReplaceAnExistingOne() {
    cluster.apply(new FirstQuota(5_000_000));
    assertEquals(5_000_000, cluster.view().limits().quotaBytes());
    cluster.apply(new FirstQuota(6_000_000));
    assertEquals(5_000_000, cluster.view().limits().quotaBytes());
  }

  @Test
  void onlyAClusterThatIsSetUpAtLevelFourKeepsItsHistoryForADay() {
    cluster.apply(new FirstQuota(5_000_000));
    cluster.apply(new Command.RaiseLevel(4));
    cluster.apply(new FirstQuota(5_000_000));
    assertEquals(3_600_000, cluster.view().limits().historyMillisMax());

    TestMachine created = TestMachine.newest();
    created.apply(new FirstQuota(5_000_000));
    assertEquals(86_400_000, created.view().limits().historyMillisMax());
    assertEquals(3_600_000, created.view().limits().historyMillisExpected());
  }

  @Test
  void fullClusterAcceptsWritesAfterItsQuotaIsRaised() {
    cluster.setLimit(Limit.QUOTA_BYTES, 40_000);
    int written = 0;
    while (cluster.apply(TestMachine.put("k" + written, "x".repeat(900))) instanceof KeyPut) {
      written++;
    }
    assertInstanceOf(QuotaExceeded.class, cluster.apply(TestMachine.put("more", "x")));
    cluster.setLimit(Limit.QUOTA_BYTES, 80_000);
    assertInstanceOf(KeyPut.class, cluster.apply(TestMachine.put("more", "x")));
    cluster.setLimit(Limit.QUOTA_BYTES, 10_000);
    assertInstanceOf(QuotaExceeded.class, cluster.apply(TestMachine.put("more", "y")));
    assertEquals("x", cluster.view().get(b("more")).value().utf8(), "existing data stays");
    assertEquals(new KeysDeleted(1, false), cluster.apply(TestMachine.delete("more")));
  }

  @Test
  void existingDataAboveALoweredLimitStays() {
    LeaseId lease = cluster.lease(60_000);
    for (String key : List.of("a1", "a2", "a3")) {
      cluster.apply(TestMachine.put(key, "x", lease));
    }
    long token = cluster.lock("l", lease).token();
    cluster.apply(LockQueued.class, TestMachine.acquireOwn("l", 60_000, 60_000));
    cluster.apply(LockQueued.class, TestMachine.acquireOwn("l", 60_000, 60_000));
    cluster.setLimit(Limit.KEYS_ON_LEASE_MAX, 1);
    cluster.setLimit(Limit.KEYS_OF_RANGE_DELETE_MAX, 1);
    cluster.setLimit(Limit.WAITERS_ON_LOCK_MAX, 1);
    cluster.setLimit(Limit.LEASE_TTL_MAX, 5_000);
    assertEquals(
        new TooManyKeysOnLease(1), cluster.apply(TestMachine.put("a4", "x", lease)), "a new key");
    assertInstanceOf(
        KeyPut.class, cluster.apply(TestMachine.put("a3", "y", lease)), "an existing key");
    assertEquals(new QueueFull(1), cluster.apply(TestMachine.acquireOwn("l", 5_000, 9)));
    assertEquals(
        new TooManyKeysInRange(3, 1), cluster.apply(new DeletePrefix(b("a"), 0, List.of())));
    assertEquals(new KeysDeleted(1, true), cluster.apply(new DeletePrefix(b("a"), 3, List.of())));
    assertInstanceOf(TtlOutOfRange.class, cluster.apply(TestMachine.acquireOwn("m", 60_000, 0)));
    assertEquals(
        60_000, assertInstanceOf(RenewalResult.Alive.class, cluster.renewLease(lease)).ttlMillis());
    cluster.apply(TestMachine.release("l", token));
    assertNotEquals(0, cluster.holderToken("l"), "the waiter gets the lock");
  }

  /** A grant that was signed before the limit was lowered can be verified until it ends. */
  @Test
  void publicKeyIsKeptForTheFormerTtlLimit() {
    NodeId node = new NodeId("n1");
    cluster.apply(new PublishKey(node, Bytes.wrap(new byte[32])));
    cluster.lease(86_400_000);
    cluster.setLimit(Limit.LEASE_TTL_MAX, 5_000);
    byte[] secondKey = new byte[32];
    secondKey[0] = 1;
    cluster.apply(new PublishKey(node, Bytes.wrap(secondKey)));
    cluster.after(86_400_000).tick();
    assertEquals(2, cluster.view().members().keys().keys().size());
  }

  private static Put large(int number) {
    return put("full/" + number, "x".repeat(VALUE_BYTES));
  }

  /** All keys are deleted in one revision. */
  @Test
  void fullClusterAcceptsWritesAfterItsKeysAreDeleted() {
    TestMachine newest = TestMachine.newest();
    newest.apply(new FirstQuota(4 << 20));
    int keys = 0;
    while (newest.apply(large(keys)) instanceof KeyPut) {
      keys++;
    }
    assertTrue(keys >= 30, "at least 30 keys fit into the quota");
    assertInstanceOf(QuotaExceeded.class, newest.apply(large(keys)));
    newest.apply(KeysDeleted.class, new DeletePrefix(b("full/"), 0, List.of()));
    for (int i = 0; i < keys; i++) {
      newest.apply(KeyPut.class, large(i));
      assertTrue(newest.view().usedBytes() <= 4 << 20);
    }
  }
}

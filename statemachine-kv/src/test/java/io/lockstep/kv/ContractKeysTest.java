package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.b;
import static io.lockstep.kv.TestMachine.delete;
import static io.lockstep.kv.TestMachine.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Command.Compact;
import io.lockstep.kv.command.Command.Delete;
import io.lockstep.kv.command.Command.DeletePrefix;
import io.lockstep.kv.command.Command.LeaseGrant;
import io.lockstep.kv.command.Command.LeaseRevoke;
import io.lockstep.kv.command.Command.Put;
import io.lockstep.kv.command.Command.RaiseLevel;
import io.lockstep.kv.command.Command.SetLimits;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Failure.ConditionFailed;
import io.lockstep.kv.command.Failure.KeyLengthInvalid;
import io.lockstep.kv.command.Failure.KeyNotFound;
import io.lockstep.kv.command.Failure.QuotaExceeded;
import io.lockstep.kv.command.Failure.TooManyKeysInRange;
import io.lockstep.kv.command.Failure.TooManyKeysOnLease;
import io.lockstep.kv.command.Failure.ValueTooLarge;
import io.lockstep.kv.command.KeyCondition.Absent;
import io.lockstep.kv.command.KeyCondition.Always;
import io.lockstep.kv.command.KeyCondition.Present;
import io.lockstep.kv.command.KeyCondition.RevisionIs;
import io.lockstep.kv.command.KeyMeta;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.LeaseBinding;
import io.lockstep.kv.command.LeaseBinding.KeepLease;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Limit;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.RenewalResult;
import io.lockstep.kv.command.Result.Done;
import io.lockstep.kv.command.Result.KeyPut;
import io.lockstep.kv.command.Result.KeysDeleted;
import io.lockstep.kv.command.Result.LeaseGranted;
import io.lockstep.kv.command.Result.LeaseRevoked;
import io.lockstep.kv.command.Result.LockReleased;
import io.lockstep.kv.snapshot.Chunks;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Contract (Revisions and history; Writes and transactions). */
class ContractKeysTest {
  private final TestMachine cluster = new TestMachine();

  @Test
  void emptyClusterIsAtRevisionOne() {
    assertEquals(1, cluster.revision());
    cluster.apply(put("a", "1"));
    assertEquals(2, cluster.revision());
  }

  @Test
  void eachCommandThatChangesKeysRaisesTheRevisionByOne() {
    cluster.apply(put("a/1", "x"));
    cluster.apply(put("a/2", "x"));
    cluster.apply(put("b", "x"));
    assertEquals(4, cluster.revision());
    assertEquals(new KeysDeleted(2, false), cluster.apply(new DeletePrefix(b("a/"), 0, List.of())));
    assertEquals(5, cluster.revision());
    assertEquals(2, cluster.events(5).size());
  }

  @Test
  void commandsThatNoWatchShowsDoNotRaiseTheRevision() {
    cluster.apply(put("a", "1"));
    LeaseId lease = cluster.lease(5_000);
    cluster.renewLease(lease);
    cluster.apply(put("a", "2", new Absent()));
    cluster.apply(delete("none"));
    cluster.apply(new DeletePrefix(b("none"), 0, List.of()));
    cluster.apply(new Compact(1));
    cluster.apply(new SetLimits(Limits.DEFAULT));
    cluster.tick();
    assertEquals(2, cluster.revision());
  }

  /** The end of a lease without keys does not raise the revision. */
  @Test
  void endOfALeaseWithKeysRaisesTheRevisionOnce() {
    LeaseId full = cluster.lease(5_000);
    LeaseId empty = cluster.lease(5_000);
    cluster.apply(put("a", "1", full));
    cluster.apply(put("b", "1", full));
    assertEquals(new LeaseRevoked(empty, 0), cluster.apply(new LeaseRevoke(empty)));
    assertEquals(3, cluster.revision());
    assertEquals(new LeaseRevoked(full, 2), cluster.apply(new LeaseRevoke(full)));
    assertEquals(4, cluster.revision());
    assertNull(cluster.value("a"));
    assertNull(cluster.value("b"));
  }

  @Test
  void keyHasOneTo1024Bytes() {
    Bytes longest = Bytes.wrap(new byte[1024]);
    Bytes tooLong = Bytes.wrap(new byte[1025]);
    assertInstanceOf(KeyPut.class, cluster.apply(putBytes(longest)));
    assertEquals(new KeyLengthInvalid(1024), cluster.apply(putBytes(tooLong)));
    assertEquals(new KeyLengthInvalid(1024), cluster.apply(putBytes(Bytes.EMPTY)));
    assertEquals(
        new KeyLengthInvalid(1024),
        cluster.apply(new Delete(Bytes.EMPTY, new Always(), List.of(), false)));
    assertEquals(2, cluster.revision());
  }

  @Test
  void keyHasUpTo8192BytesFromTheFourthLevelOn() {
    String longest = "k".repeat(8192);
    cluster.apply(new RaiseLevel(Level.THIRD));
    assertEquals(new KeyLengthInvalid(1024), cluster.apply(put(longest, "v")));
    cluster.apply(new RaiseLevel(Level.FOURTH));
    assertEquals(new KeyLengthInvalid(8192), cluster.apply(put(longest + "k", "v")));
    assertEquals(
        new KeyLengthInvalid(1024), cluster.apply(TestMachine.acquireOwn(longest, 1_000, 0)));
    cluster.apply(KeyPut.class, put(longest, "deleted"));
    cluster.apply(KeysDeleted.class, TestMachine.delete(longest));
    cluster.apply(KeyPut.class, put(longest, "kept"));
    KvStateMachine copy = Chunks.restored(Chunks.of(cluster.machine.snapshot()));
    assertEquals(cluster.view().stateHash(), copy.view().stateHash());
    assertEquals("kept", cluster.restored(0).value(longest));
  }

  private static Put putBytes(Bytes key) {
    return new Put(key, b("v"), "", new LeaseBinding.Detach(), new Always(), List.of(), false);
  }

  @Test
  void valueHasAtMost512KiB() {
    long limit = 512 << 10;
    assertInstanceOf(KeyPut.class, cluster.apply(put("a", "x".repeat((int) limit))));
    assertEquals(new ValueTooLarge(limit), cluster.apply(put("a", "x".repeat((int) limit + 1))));
    assertEquals("text/plain", cluster.view().get(b("a")).contentType());
  }

  @Test
  void keyHasItsRevisionsVersionAndLease() {
    LeaseId lease = cluster.lease(5_000);
    assertEquals(new KeyPut(new KeyMeta(2, 2, 1, null), true), cluster.apply(put("a", "1")));
    assertEquals(
        new KeyPut(new KeyMeta(2, 3, 2, lease), false), cluster.apply(put("a", "2", lease)));
    cluster.apply(delete("a"));
    assertEquals(new KeyPut(new KeyMeta(5, 5, 1, null), true), cluster.apply(put("a", "3")));
  }

  @Test
  void conditionalWriteIsRefusedIfItsConditionIsFalse() {
    assertEquals(
        new ConditionFailed(null, null, null), cluster.apply(put("a", "1", new Present())));
    assertInstanceOf(KeyPut.class, cluster.apply(put("a", "1", new Absent())));
    KeyMeta first = cluster.view().get(b("a")).meta();
    assertEquals(
        new ConditionFailed(first, null, null), cluster.apply(put("a", "2", new Absent())));
    assertInstanceOf(KeyPut.class, cluster.apply(put("a", "2", new RevisionIs(2))));
    assertInstanceOf(ConditionFailed.class, cluster.apply(put("a", "3", new RevisionIs(2))));
    assertEquals("2", cluster.value("a"));
  }

  /** The refusal always includes the current revisions. */
  @Test
  void failedConditionReturnsTheValueOnRequest() {
    cluster.apply(put("a", "1"));
    KeyMeta meta = cluster.view().get(b("a")).meta();
    assertEquals(
        new ConditionFailed(meta, b("1"), "text/plain"),
        cluster.apply(new Delete(b("a"), new RevisionIs(9), List.of(), true)));
    assertEquals(
        new ConditionFailed(meta, null, null),
        cluster.apply(new Delete(b("a"), new RevisionIs(9), List.of(), false)));
  }

  @Test
  void deleteOfAnAbsentKeyDiffersFromAFailedCondition() {
    assertEquals(new KeyNotFound(), cluster.apply(delete("a")));
    assertEquals(
        new ConditionFailed(null, null, null),
        cluster.apply(new Delete(b("a"), new RevisionIs(2), List.of(), false)));
  }

  @Test
  void putDetachesTheKeyFromItsLeaseUnlessItKeepsIt() {
    LeaseId lease = cluster.lease(5_000);
    cluster.apply(put("a", "1", lease));
    cluster.apply(
        new Put(b("a"), b("2"), "text/plain", new KeepLease(), new Always(), List.of(), false));
    assertEquals(lease, cluster.view().get(b("a")).meta().lease());
    cluster.apply(put("a", "3"));
    assertNull(cluster.view().get(b("a")).meta().lease());
    assertEquals(List.of(), cluster.view().lease(lease, 10).keys());
    cluster.after(5_001).tick();
    assertEquals("3", cluster.value("a"));
  }

  @Test
  void leaseHoldsALimitedNumberOfKeys() {
    cluster.setLimit(Limit.KEYS_ON_LEASE_MAX, 2);
    LeaseId lease = cluster.lease(5_000);
    cluster.apply(put("a", "1", lease));
    cluster.apply(put("b", "1", lease));
    assertEquals(new TooManyKeysOnLease(2), cluster.apply(put("c", "1", lease)));
    assertInstanceOf(KeyPut.class, cluster.apply(put("b", "2", lease)));
  }

  @Test
  void deleteOfTooManyKeysIsRefusedUnlessItHasALimit() {
    cluster.setLimit(Limit.KEYS_OF_RANGE_DELETE_MAX, 2);
    for (int i = 0; i < 5; i++) {
      cluster.apply(put("a/" + i, "x"));
    }
    assertEquals(
        new TooManyKeysInRange(5, 2), cluster.apply(new DeletePrefix(b("a/"), 0, List.of())));
    assertEquals(new KeysDeleted(2, true), cluster.apply(new DeletePrefix(b("a/"), 9, List.of())));
    assertEquals(new KeysDeleted(1, true), cluster.apply(new DeletePrefix(b("a/"), 1, List.of())));
    assertEquals(new KeysDeleted(2, false), cluster.apply(new DeletePrefix(b("a/"), 2, List.of())));
  }

  @Test
  void fullQuotaRefusesWritesButNoDeletesReleasesOrRenewals() {
    LeaseId lease = cluster.lease(60_000);
    long token = cluster.lock("l", lease).token();
    cluster.setLimit(Limit.QUOTA_BYTES, 40_000);
    int written = 0;
    while (cluster.apply(put("k" + written, "x".repeat(900))) instanceof KeyPut) {
      written++;
    }
    assertTrue(written > 5, "more than 5 keys fit into the quota");
    assertInstanceOf(QuotaExceeded.class, cluster.apply(put("k0", "x")));
    while (cluster.apply(new LeaseGrant(5_000, 1)) instanceof LeaseGranted) {
      assertTrue(cluster.view().usedBytes() <= 40_000);
    }
    assertInstanceOf(QuotaExceeded.class, cluster.apply(new LeaseGrant(5_000, 1)));
    assertInstanceOf(QuotaExceeded.class, cluster.apply(TestMachine.acquireOwn("other", 5_000, 0)));
    assertInstanceOf(RenewalResult.Alive.class, cluster.renewLease(lease));
    assertInstanceOf(LockReleased.class, cluster.apply(TestMachine.release("l", token)));
    for (int i = 0; i < written; i++) {
      assertEquals(new KeysDeleted(1, false), cluster.apply(delete("k" + i)));
    }
    assertTrue(cluster.view().usedBytes() > 40_000, "the history still uses the memory");
    assertTrue(cluster.view().compaction().revision() > 0, "a compaction is due");
    cluster.apply(cluster.view().compaction());
    assertInstanceOf(KeyPut.class, cluster.apply(put("k0", "x")));
  }

  @Test
  void last10000RevisionsStayReadable() {
    for (int i = 0; i < 10_050; i++) {
      cluster.apply(put("a", Integer.toString(i)));
    }
    assertEquals(new Done(), cluster.apply(new Compact(20_000)));
    assertEquals(51, cluster.view().compactedRevision());
    assertFalse(cluster.view().readable(51));
    assertTrue(cluster.view().readable(52));
    assertFalse(cluster.view().readable(cluster.revision() + 1));
    KeyRecord past = cluster.view().get(b("a"), 52);
    assertEquals("50", past.value().utf8());
    assertEquals(52, past.meta().modRevision());
  }

  @Test
  void fewerRevisionsStayReadableIfTheyFillAQuarterOfTheQuota() {
    cluster.setLimit(Limit.QUOTA_BYTES, 400_000);
    for (int i = 0; i < 120; i++) {
      cluster.apply(put("a", "x".repeat(100)));
    }
    assertEquals(0, cluster.view().compaction().revision(), "watches have 5 s to read them");
    cluster.after(5_001).tick();
    long target = cluster.view().compaction().revision();
    assertTrue(target > 0, "120 revisions pass 100,000 bytes");
    cluster.apply(new Compact(cluster.revision()));
    assertEquals(target, cluster.view().compactedRevision());
    assertTrue(cluster.view().metrics().historyBytes() <= 100_000);
    assertEquals(target, cluster.view().compaction().revision(), "no further compaction is due");
  }

  /**
   * Recent revisions are kept so that watches have time to read them, but only while they use less
   * than half of the quota and leave room for other data.
   */
  @Test
  void recentRevisionsAreCompactedIfTheyFillHalfOfTheQuota() {
    cluster.setLimit(Limit.QUOTA_BYTES, 400_000);
    for (int i = 0; i < 200; i++) {
      cluster.apply(put("a", "x".repeat(100)));
    }
    cluster.apply(cluster.view().compaction());
    long history = cluster.view().metrics().historyBytes();
    assertTrue(
        history <= 200_000 && history > 190_000,
        "bytes of history, which may fill half of the quota: " + history);
    cluster.apply(put("large", "x".repeat(200_000)));
    cluster.apply(cluster.view().compaction());
    assertTrue(cluster.view().usedBytes() <= 350_000, "room for other data remains");
  }

  /** Compaction by age always keeps the last 10,000 revisions. */
  @Test
  void revisionsAreCompactedAfterAnHour() {
    for (int i = 0; i < 10_010; i++) {
      cluster.apply(put("a", "x"));
    }
    assertEquals(0, cluster.view().compaction().revision());
    cluster.after(3_600_001).tick();
    assertEquals(11, cluster.view().compaction().revision());
  }

  @Test
  void viewDoesNotChangeWithLaterWrites() {
    cluster.apply(put("a", "1"));
    KvView before = cluster.view();
    long hash = before.stateHash();
    cluster.apply(put("a", "2"));
    cluster.apply(put("b", "2"));
    assertEquals("1", before.get(b("a")).value().utf8());
    assertNull(before.get(b("b")));
    assertEquals(2, before.revision());
    assertEquals(hash, before.stateHash());
  }

  @Test
  void putOnAnEndedOrUnknownLeaseIsRefused() {
    LeaseId lease = cluster.lease(5_000);
    cluster.after(5_001);
    assertInstanceOf(Failure.LeaseEnded.class, cluster.apply(put("a", "1", lease)));
    LeaseId future = new LeaseId(10_000, 1);
    assertEquals(new Failure.LeaseNotFound(future), cluster.apply(put("a", "1", future)));
    assertNull(cluster.value("a"));
  }
}

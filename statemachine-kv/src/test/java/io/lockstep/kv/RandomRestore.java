package io.lockstep.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.apply.State;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Sequence;
import io.lockstep.kv.lease.Lease;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.random.CommandGenerator;
import io.lockstep.kv.shard.ShardGroup;
import io.lockstep.kv.shard.ShardWorker;
import io.lockstep.kv.snapshot.Chunks;
import io.lockstep.kv.snapshot.KvSnapshot;
import io.lockstep.kv.snapshot.NewEpoch;
import io.lockstep.kv.tree.Tree;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;

/** Checks what must hold after the restore of any state, and that the restored cluster works. */
final class RandomRestore {
  private static final int ENTRIES = 150;
  private static final long EPOCH_SIZE = 1L << 40;

  private final State before;
  private final State after;

  private RandomRestore(State before, State after) {
    this.before = before;
    this.after = after;
  }

  static void check(KvStateMachine machine, long above, CommandGenerator generator) {
    State before = ((KvSnapshot) machine.snapshot()).state();
    RandomRestore restore =
        new RandomRestore(
            before,
            NewEpoch.begin(before, TestMachine.restoreMillis(before), above, before.revision()));
    restore.checkNumbers(above);
    restore.checkContents();
    restore.checkGroups();
    restore.applyMoreEntries(generator);
  }

  private void checkNumbers(long above) {
    long first = after.revision();
    assertTrue(first - Math.max(before.revision(), above) >= 60_000_000, "a minute is skipped");
    assertEquals(first - 1, after.log().compacted());
    assertTrue(after.appliedIndex() - before.appliedIndex() > EPOCH_SIZE);
    assertEquals(before.clusterTimeMillis(), after.clusterTimeMillis());
    assertEquals(
        before.sequencesAndFences().sequenceCount(), after.sequencesAndFences().sequenceCount());
    assertEquals(before.sequencesAndFences().fenceCount(), after.sequencesAndFences().fenceCount());
    for (var next : before.sequencesAndFences().sequences()) {
      Sequence restored = after.sequencesAndFences().sequence(next.key());
      assertTrue(isFarAbove(next.value().next(), restored.next()), "ids");
      assertTrue(isFarAbove(next.value().stampEnd(), restored.stampEnd()), "stamps");
      assertEquals(next.value().max(), restored.max());
      assertEquals(next.value().next(), restored.backupNext());
    }
    for (var next : after.sequencesAndFences().fences()) {
      assertEquals(first, next.value());
    }
    assertEquals(first, after.sequencesAndFences().fence(Bytes.utf8("unused")));
  }

  private static boolean isFarAbove(long number, long restored) {
    return restored - number >= 10_000L << Sequence.STAMP_COUNT_BITS || restored == Sequence.END;
  }

  private void checkContents() {
    assertEquals(before.keys().digest(), after.keys().digest());
    assertEquals(before.latchesAndPeriods().digest(), after.latchesAndPeriods().digest());
    assertEquals(before.requests().digest(), after.requests().digest());
    assertEquals(before.workers().leased(), after.workers().leased());
    assertEquals(0, after.locks().held());
    Tree.Totals tree = before.tree().totals();
    assertEquals(tree.nodes() - tree.ephemerals(), after.tree().totals().nodes());
    assertEquals(0, after.tree().totals().sessions());
    assertEquals(0, after.locks().waiters());
    assertEquals(before.locks().size(), after.locks().size());
    for (Lock lock : before.locks().values()) {
      long delayEnd = after.locks().require(lock.name()).delayEndMillis();
      assertTrue(delayEnd >= lock.delayEndMillis(), "no delay is shortened");
    }
    for (Lease lease : before.leases().live().values()) {
      Lease restored = after.leases().get(lease.id());
      if (restored == null) {
        assertTrue(
            (lease.isForOneGrant() || lease.isForWorker() || lease.isForSession())
                && lease.keys().isEmpty(),
            "only a lease that was made for a lock, a worker or a session ends");
      } else {
        assertEquals(after.clusterTimeMillis() + lease.ttlMillis(), restored.deadlineMillis());
        assertEquals(lease.keys().digest(), restored.keys().digest());
        assertFalse(restored.isForOneGrant() || restored.isForWorker());
      }
    }
  }

  private void checkGroups() {
    assertEquals(before.shards().groups().size(), after.shards().groups().size());
    assertTrue(after.shards().leases().isEmpty());
    for (ShardGroup group : before.shards().groups().values()) {
      ShardGroup restored = after.shards().groups().require(group.name());
      assertEquals(List.of(), restored.workerList());
      assertEquals(group.count(), restored.unowned().size());
      for (ShardWorker worker : group.workerList()) {
        Lease lease = worker.ownedCount() == 0 ? null : after.leases().get(worker.requireLease());
        assertTrue(
            lease == null || lease.lost().grants().getLast().kind() == ObjectKind.SHARD,
            "a lease that survives reports its lost shards");
      }
    }
  }

  /**
   * Applies more entries, and compares the results with those of a replica that was restored from a
   * snapshot.
   */
  private void applyMoreEntries(CommandGenerator generator) {
    KvStateMachine first = Chunks.restored(Chunks.of(new KvSnapshot(after)));
    KvStateMachine second = Chunks.restored(Chunks.of(first));
    assertEquals(Chunks.of(first), Chunks.of(second));
    assertEquals(after.digest(), first.view().stateHash());
    long index = after.appliedIndex();
    long now = after.clusterTimeMillis();
    for (int i = 0; i < ENTRIES; i++) {
      now += generator.pauseMillis();
      Bytes payload = RequestCodec.encode(generator.next());
      Entry entry = new Entry(++index, 1, now, EntryKind.COMMAND, payload);
      AppliedResult applied = first.apply(entry);
      assertEquals(applied, second.apply(entry));
      generator.observe(((KvSnapshot) first.snapshot()).state().shards());
      if (applied.result() instanceof Result.LockGranted granted && !applied.replayed()) {
        assertTrue(granted.token() > after.revision(), "the token is of the new epoch");
      }
    }
    first.publish();
    second.publish();
    assertEquals(first.view().stateHash(), second.view().stateHash());
  }
}

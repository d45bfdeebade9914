package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Command.Compact;
import io.lockstep.kv.command.Command.EtcdCompact;
import io.lockstep.kv.command.Failure.RevisionUnreadable;
import io.lockstep.kv.command.Limit;
import io.lockstep.kv.command.Result.Done;
import io.lockstep.kv.command.Result.KeyPut;
import io.lockstep.kv.snapshot.Chunks;
import org.junit.jupiter.api.Test;

/** The effect of a compaction that a client of etcd's API requests. */
class ContractEtcdCompactionTest {
  private static final int QUOTA_BYTES = 1 << 20;

  private final TestMachine cluster = TestMachine.newest();

  @Test
  void compactionKeepsTheHistoryAndSurvivesASnapshot() {
    cluster.setLimit(Limit.HISTORY_REVISIONS_MIN, 1);
    write(9);
    cluster.apply(Done.class, new EtcdCompact(6));
    KvView restored = Chunks.restored(Chunks.of(cluster.machine.snapshot())).view();
    assertEquals(6, restored.events().oldestForEtcd());
    assertEquals(0, restored.compactedRevision());
    assertEquals(cluster.view().stateHash(), restored.stateHash());
  }

  @Test
  void repeatedAndFutureCompactionsAreRefused() {
    write(9);
    cluster.apply(Done.class, new EtcdCompact(6));
    assertEquals(new RevisionUnreadable(6, 6, 10), cluster.apply(new EtcdCompact(6)));
    assertEquals(new RevisionUnreadable(11, 6, 10), cluster.apply(new EtcdCompact(11)));
    cluster.apply(Done.class, new EtcdCompact(10));
  }

  @Test
  void compactionBehindAnAutomaticOneSucceeds() {
    cluster.setLimit(Limit.HISTORY_REVISIONS_MIN, 1);
    write(9);
    cluster.apply(new Compact(7));
    cluster.apply(Done.class, new EtcdCompact(3));
    assertEquals(8, cluster.view().events().oldestForEtcd());
  }

  @Test
  void compactionMakesRoomInANearlyFullQuota() {
    cluster.setLimit(Limit.HISTORY_REVISIONS_MIN, 2);
    write(9);
    cluster.setLimit(Limit.QUOTA_BYTES, cluster.view().usedBytes() + 1_000);
    cluster.apply(Done.class, new EtcdCompact(6));
    assertEquals(5, cluster.view().compactedRevision());
  }

  @Test
  void uncompactedRevisionsOfTenMinutesMayUseTheFreeQuota() {
    cluster.setLimit(Limit.QUOTA_BYTES, QUOTA_BYTES);
    write(60);
    cluster.after(60_000).tick();
    long byShare = cluster.view().compaction().revision();
    assertTrue(byShare > 30, "the history exceeds a quarter of the quota");
    cluster.apply(Done.class, new EtcdCompact(5));
    assertEquals(4, cluster.view().compaction().revision());
    cluster.after(541_000).tick();
    assertEquals(byShare, cluster.view().compaction().revision());
  }

  @Test
  void historyOfACompactingClientLeavesAnEighthOfTheQuotaFree() {
    cluster.setLimit(Limit.QUOTA_BYTES, QUOTA_BYTES);
    cluster.apply(Done.class, new EtcdCompact(1));
    write(200);
    cluster.apply(cluster.view().compaction());
    assertEquals(QUOTA_BYTES * 7 / 8.0 - 6_000, (double) cluster.view().usedBytes(), 6_000);
  }

  private void write(int revisions) {
    for (int i = 0; i < revisions; i++) {
      cluster.apply(KeyPut.class, put("a", "x".repeat(10_000)));
    }
  }
}

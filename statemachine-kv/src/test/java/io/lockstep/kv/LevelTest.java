package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.acquire;
import static io.lockstep.kv.TestMachine.acquireOwn;
import static io.lockstep.kv.TestMachine.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Command.RaiseLevel;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Level.UnknownLevel;
import io.lockstep.kv.snapshot.Chunks;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.spi.UnreadableSnapshotException;
import io.lockstep.raft.spi.UnreadableSnapshotException.Reason;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * The level of a cluster is replicated and never lowered. A node refuses a level that it does not
 * know.
 */
class LevelTest {
  /**
   * The position of the format number in a snapshot: after the length of the first item and the
   * magic number.
   */
  private static final int FORMAT_AT = 8;

  private static final int FIRST_RELEASE_HASH = 1_389_955_610;

  private final TestMachine cluster = new TestMachine();

  @Test
  void levelIsRaisedAndNeverLowered() {
    assertEquals(Level.FIRST, cluster.view().level());
    long atFirst = cluster.view().stateHash();
    cluster.apply(new RaiseLevel(Level.NEWEST));
    assertEquals(Level.NEWEST, cluster.view().level());
    assertNotEquals(atFirst, cluster.view().stateHash());
    cluster.apply(new RaiseLevel(Level.FIRST));
    assertEquals(Level.NEWEST, cluster.view().level());
  }

  @Test
  void snapshotAndRestoreKeepTheLevel() {
    cluster.apply(new RaiseLevel(Level.NEWEST));
    KvStateMachine copy = Chunks.restored(Chunks.of(cluster.machine));
    assertEquals(Level.NEWEST, copy.view().level());
    assertEquals(cluster.view().stateHash(), copy.view().stateHash());
    assertEquals(Level.NEWEST, cluster.restored(0).view().level());
    assertEquals(Level.FIRST, new TestMachine().restored(0).view().level());
  }

  /** The expected hash comes from the bytes that the first release writes for the same entries. */
  @Test
  void snapshotAtTheFirstLevelHasTheBytesOfTheFirstRelease() {
    LeaseId lease = cluster.lease(60_000);
    cluster.apply(put("a", "one"));
    cluster.submit("request", put("a", "two", lease));
    cluster.lock("lock", lease);
    cluster.apply(acquireOwn("lock", 3_000, 9_000));
    cluster.apply(acquire("lock", cluster.lease(50_000), 5_000));
    List<Bytes> chunks = Chunks.of(cluster.machine);
    assertEquals(1, chunks.size());
    assertEquals(1, chunks.getFirst().at(FORMAT_AT));
    assertEquals(FIRST_RELEASE_HASH, chunks.getFirst().hashCode());
  }

  @Test
  void entryWithAnUnknownLevelIsNotApplied() {
    cluster.apply(put("a", "one"));
    UnknownLevel refusal =
        assertThrows(UnknownLevel.class, () -> cluster.apply(new RaiseLevel(Level.NEWEST + 1)));
    assertTrue(refusal.getMessage().contains("start the later version"), refusal.getMessage());
    assertEquals(Level.FIRST, cluster.view().level());
  }

  @Test
  void snapshotOfAnUnknownLevelIsRefused() {
    Bytes head =
        new ByteWriter(32)
            .i32(0x4C534B56)
            .u8(2)
            .varint(7)
            .varint(1_000)
            .varint(Level.NEWEST + 1)
            .u8(11)
            .toBytes();
    Bytes chunk =
        new ByteWriter(64).i32(head.length()).raw(head.toArray(), 0, head.length()).toBytes();
    UnreadableSnapshotException refusal =
        assertThrows(
            UnreadableSnapshotException.class,
            () -> cluster.machine.restore(Chunks.source(List.of(chunk))));
    assertEquals(Reason.NEWER, refusal.reason());
    assertTrue(refusal.getMessage().contains("level " + (Level.NEWEST + 1)), refusal.getMessage());
  }
}

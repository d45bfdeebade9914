package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.apply.SafetyRules;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Failure.MalformedCommand;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Limit;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.RequestCodec.UnknownVersion;
import io.lockstep.kv.command.ResultCodec;
import io.lockstep.kv.map.UnloadedException;
import io.lockstep.kv.snapshot.Chunks;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.spi.Heap;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Checks that the state machine requires entries in order, and checks what readers see. */
class KvStateMachineTest {
  private static Entry entry(long index, long time, Bytes payload) {
    return new Entry(index, 1, time, EntryKind.COMMAND, payload);
  }

  private static Bytes payload(String value) {
    return RequestCodec.encode(new Request("anonymous", null, put("a", value)));
  }

  @Test
  void readersSeeAnEntryOnlyAfterItIsPublished() {
    AtomicInteger published = new AtomicInteger();
    KvStateMachine machine = new KvStateMachine(published::incrementAndGet);
    machine.apply(entry(1, 5, payload("1")));
    assertEquals(0, machine.view().appliedIndex());
    assertEquals(0, published.get());
    machine.publish();
    assertEquals(1, machine.view().appliedIndex());
    assertEquals(5, machine.view().clusterTimeMillis());
    assertEquals(1, published.get());
  }

  @Test
  void entryOutOfOrderStopsTheNode() {
    KvStateMachine machine = new KvStateMachine(() -> {});
    machine.apply(entry(1, 5, payload("1")));
    assertThrows(Invariant.Broken.class, () -> machine.apply(entry(3, 5, payload("2"))));
    assertThrows(Invariant.Broken.class, () -> machine.apply(entry(1, 5, payload("2"))));
    assertThrows(Invariant.Broken.class, () -> machine.apply(entry(2, 4, payload("2"))));
  }

  @Test
  void bytesWithoutACommandGetMalformedCommand() {
    TestMachine cluster = new TestMachine();
    Bytes cut = Bytes.wrap(new byte[] {1});
    assertInstanceOf(MalformedCommand.class, cluster.entry(EntryKind.COMMAND, cut).result());
    assertInstanceOf(
        MalformedCommand.class, cluster.entry(EntryKind.COMMAND, Bytes.EMPTY).result());
    assertEquals(1, cluster.revision());
  }

  @Test
  void reasonOfMalformedCommandFitsIntoAResult() {
    TestMachine cluster = new TestMachine();
    ByteWriter payload = new ByteWriter(600);
    payload.u8(1).text("").bool(false).u8(10).text("\u00e9".repeat(128)).varint(1);
    AppliedResult applied = cluster.entry(EntryKind.COMMAND, payload.toBytes());
    assertInstanceOf(MalformedCommand.class, applied.result());
    assertEquals(applied, ResultCodec.decode(ResultCodec.encode(applied)));
  }

  /** A replica that skipped the command would differ from those that apply it. */
  @Test
  void commandOfALaterFormatStopsTheNode() {
    KvStateMachine machine = new KvStateMachine(() -> {});
    byte[] later = payload("1").toArray();
    later[0] = 100;
    assertThrows(UnknownVersion.class, () -> machine.apply(entry(1, 5, Bytes.wrap(later))));
  }

  @Test
  void differentStatesHaveDifferentHashes() {
    TestMachine one = new TestMachine();
    TestMachine two = new TestMachine();
    assertEquals(one.view().stateHash(), two.view().stateHash());
    one.apply(put("a", "1"));
    two.apply(put("a", "2"));
    assertNotEquals(one.view().stateHash(), two.view().stateHash());
    one.apply(put("a", "3"));
    two.apply(put("a", "3"));
    assertNotEquals(one.view().stateHash(), two.view().stateHash(), "the histories differ");
  }

  @Test
  void largeStateMakesRoomForASnapshotAndNeverClaimsThatAKeyIsMissing() throws IOException {
    TestMachine source = TestMachine.newest();
    source.setLimit(Limit.QUOTA_BYTES, 1 << 20);
    source.apply(TestMachine.put("k", "v".repeat(400_000)));
    LeaseId lease = source.lease(5_000);
    List<Bytes> chunks = Chunks.of(source.machine.snapshot());
    KvStateMachine small =
        new KvStateMachine(() -> {}, new SafetyRules(), new Heap(2 << 20, () -> false));
    small.restore(Chunks.source(chunks));
    assertFalse(small.view().isUnloaded());

    small.restore(Chunks.source(chunks));

    KvView meanwhile = small.view();
    assertTrue(meanwhile.isUnloaded());
    assertEquals(1, meanwhile.at(Long.MAX_VALUE).metrics().keys());
    assertEquals(source.view().usedBytes(), meanwhile.usedBytes());
    assertNotNull(meanwhile.lease(lease, 0));
    assertThrows(UnloadedException.class, () -> meanwhile.get(Bytes.utf8("k")));
    assertThrows(UnloadedException.class, () -> meanwhile.tree().node("/a"));
    small.publish();
    assertEquals(source.view().stateHash(), small.view().stateHash());
  }
}

package io.lockstep.raft.node;

import static io.lockstep.raft.node.NodeFixture.PEER;
import static io.lockstep.raft.node.NodeFixture.SELF;
import static io.lockstep.raft.node.NodeFixture.append;
import static io.lockstep.raft.node.NodeFixture.entries;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.Effect;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.HardState;
import io.lockstep.raft.Input;
import io.lockstep.raft.Membership;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.RaftOptions;
import io.lockstep.raft.RaftStatus.RoleName;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.SnapshotOptions;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.codec.MembershipCodec;
import io.lockstep.raft.core.RecoveredLog;
import io.lockstep.raft.spi.NoSpaceException;
import io.lockstep.raft.spi.PendingRepair;
import io.lockstep.raft.spi.SnapshotSink;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests when a node takes, sends and installs snapshots, and how it starts with one. */
class NodeSnapshotsTest {
  private static final Membership MEMBERS = new Membership(List.of(SELF));

  private final NodeFixture node = new NodeFixture();

  private NodeFixture started() {
    return started(NodeFixture.SMALL_LOG);
  }

  private NodeFixture started(SnapshotOptions options) {
    node.raftOptions = RaftOptions.LAN.withSnapshots(options);
    return node.start();
  }

  /** Appends and applies one entry. */
  private void addLarge(long index, int bytes) {
    Entry entry = new Entry(index, 1, 0, EntryKind.COMMAND, Bytes.wrap(new byte[bytes]));
    node.effects(new Effect.AppendLog(1, List.of(entry)), new Effect.Apply(List.of(entry)));
  }

  private static SnapshotMeta meta(long index) {
    return new SnapshotMeta(new EntryId(1, index), 0, MEMBERS);
  }

  private static Effect apply(long first, long last) {
    return new Effect.Apply(entries(first, last, 1));
  }

  private List<Input.SnapshotStored> stored() {
    return node.core.inputs(Input.SnapshotStored.class);
  }

  // ---- Taking.

  @Test
  void aSnapshotIsTakenAfterEnoughEntries() {
    started().effects(append(1, 2, 1), apply(1, 2));
    assertEquals(List.of(), stored());
    node.effects(append(3, 5, 1), apply(3, 5));
    assertEquals(List.of(new Input.SnapshotStored(meta(5), false)), stored());
    assertEquals(1, node.node.stats().snapshots().taken());
    assertEquals(5, node.node.stats().snapshots().lastIndex());
    node.effects(append(6, 7, 1), apply(6, 7));
    assertEquals(1, stored().size(), "entries are counted from the last snapshot on");
  }

  @Test
  void eachOperationOfASharedEntryCountsAsAnEntry() {
    node.operationsPerEntry = 50;
    started(NodeFixture.SMALL_LOG.withEntriesMax(100)).effects(append(1, 1, 1), apply(1, 1));
    assertEquals(List.of(), stored());
    node.effects(append(2, 2, 1), apply(2, 2));
    assertEquals(1, stored().size());
  }

  @Test
  void smallStateGetsAnEarlySnapshotOnlyAfterSharedOperationsAndAPause() {
    started(NodeFixture.SMALL_LOG.withEntriesMax(100)).time.passMillis(10_000);
    node.effects(append(1, 20, 1), apply(1, 20));
    assertEquals(List.of(), stored());

    node.operationsPerEntry = 11;
    node.effects(append(21, 21, 1), apply(21, 21));
    assertEquals(1, stored().size());
    node.effects(append(22, 22, 1), apply(22, 22));
    assertEquals(1, stored().size());

    node.time.passMillis(10_000);
    node.effects(append(23, 23, 1), apply(23, 23));
    assertEquals(2, stored().size());
  }

  @Test
  void aSnapshotIsTakenAfterEnoughBytes() {
    started();
    addLarge(1, 20_000);
    assertEquals(1, stored().size());
  }

  @Test
  void aSnapshotIsTakenWhenTheLogHasTooManySegments() {
    started();
    node.log.segments = 4;
    node.effects(append(1, 1, 1));
    node.effects(apply(1, 1));
    assertEquals(List.of(new Input.SnapshotStored(meta(1), true)), stored());
  }

  /** This happens while a follower with a full disk still needs the whole log. */
  @Test
  void snapshotsAreNotRepeatedWhileTheyFreeNoSegments() {
    started(NodeFixture.SMALL_LOG.withEntriesMax(1_000));
    node.log.segments = 4;
    for (int i = 1; i <= 50; i++) {
      node.effects(append(i, i, 1));
      node.effects(apply(i, i));
    }
    assertEquals(1, stored().size(), "the log was not compacted, and has no more segments");
    node.log.segments = 5;
    node.effects(append(51, 51, 1));
    node.effects(apply(51, 51));
    assertEquals(1, stored().size());
    node.log.segments = 6;
    node.effects(append(52, 52, 1));
    node.effects(apply(52, 52));
    assertEquals(2, stored().size());
  }

  /** Otherwise snapshots would write more than the log does. */
  @Test
  void aLargeStateIsWrittenWhenTheEntriesOutweighIt() {
    started(NodeFixture.LONG_LOG);
    node.state = Bytes.wrap(new byte[5 << 20]);
    node.effects(append(1, 3, 1), apply(1, 3));
    assertEquals(1, stored().size(), "the first snapshot shows the size of the state");
    node.effects(append(4, 40, 1), apply(4, 40));
    assertEquals(1, stored().size(), "the entries weigh less than the state");
    addLarge(41, 5 << 20);
    assertEquals(2, stored().size());
  }

  @Test
  void aLargeStateGetsAnEarlySnapshotWhenSharedOperationsTakeLongerThanItsLoad() {
    started(NodeFixture.LONG_LOG.withEntriesMax(10_000));
    node.state = Bytes.wrap(new byte[5 << 20]);
    node.operationsPerEntry = 10_000;
    node.effects(append(1, 1, 1), apply(1, 1));
    assertEquals(1, stored().size(), "the first snapshot shows the size of the state");
    node.time.passMillis(10_000);
    node.effects(append(2, 3, 1), apply(2, 3));
    assertEquals(1, stored().size());
    node.effects(append(4, 4, 1), apply(4, 4));
    assertEquals(2, stored().size());
  }

  /** Otherwise a restart might have to apply any number of entries. */
  @Test
  void aLargeStateIsWrittenAfterTwentyTimesTheEntriesOfAnyWeight() {
    started(NodeFixture.LONG_LOG);
    node.state = Bytes.wrap(new byte[5 << 20]);
    node.effects(append(1, 3, 1), apply(1, 3));
    node.effects(append(4, 62, 1), apply(4, 62));
    assertEquals(1, stored().size());
    node.effects(append(63, 63, 1), apply(63, 63));
    assertEquals(2, stored().size());
  }

  @Test
  void aSnapshotHasTheTimeAndTheMembershipOfItsLastEntry() {
    started();
    Membership other = new Membership(List.of(SELF, PEER, new NodeId("n3")));
    Entry change = new Entry(1, 1, 7, EntryKind.MEMBERSHIP, MembershipCodec.encode(other));
    Entry last = new Entry(2, 1, 9, EntryKind.EMPTY, Bytes.EMPTY);
    node.log.segments = 4;
    node.effects(new Effect.AppendLog(1, List.of(change, last)));
    node.effects(new Effect.Apply(List.of(change, last)));
    assertEquals(new SnapshotMeta(new EntryId(1, 2), 9, other), stored().getFirst().meta());
  }

  /** Otherwise the next start could report that the hard state is lost. */
  @Test
  void aSnapshotIsNotWrittenBeforeItsTermIsSaved() {
    started();
    node.effects(append(1, 5, 1), new Effect.SaveHardState(new HardState(2, null)), apply(1, 5));
    assertTrue(
        node.trace.indexOf("HardStateFlushed") < node.trace.indexOf("save 5"),
        node.trace.toString());
  }

  @Test
  void aDueSnapshotFollowsThePreviousOneWithoutAnotherEntry() {
    started();
    node.effectsNow(append(1, 3, 1), apply(1, 3));
    node.effectsNow(append(4, 6, 1), apply(4, 6));
    assertEquals(List.of(), stored());
    node.time.passMillis(50);
    assertEquals(
        List.of(new Input.SnapshotStored(meta(3), false), new Input.SnapshotStored(meta(6), false)),
        stored());
  }

  @Test
  void aSnapshotIsTriedAgainAfterAFullDisk() {
    started();
    node.snapshots.failure = new NoSpaceException("full");
    node.effects(append(1, 3, 1), apply(1, 3));
    assertEquals(List.of(), stored());
    assertEquals(List.of(), node.fatal);
    assertEquals(1, node.node.stats().snapshots().failed());
    node.snapshots.failure = null;
    node.time.passMillis(300);
    assertEquals(
        List.of(new Input.SnapshotStored(meta(3), false)),
        stored(),
        "it is tried again after a while, without another entry");
  }

  @Test
  void aSnapshotThatCannotBeWrittenEndsTheNode() {
    started();
    node.snapshots.failure = new IOException("the force failed");
    node.effects(append(1, 3, 1), apply(1, 3));
    assertEquals(List.of("snapshot: the force failed"), node.fatal);
    assertEquals(List.of(), stored());
  }

  @Test
  void logIsCompactedAfterTheForceOfItsTurn() {
    started();
    node.effects(append(1, 5, 1));
    node.trace.clear();
    node.effects(append(6, 6, 1), new Effect.CompactLog(4), append(7, 7, 1));
    assertEquals(
        List.of("Received", "append 6+1", "append 7+1", "force", "compact 4", "LogFlushed"),
        node.trace);
  }

  @Test
  void aFullLogIsCompacted() {
    started();
    node.effects(append(1, 5, 1));
    node.log.capacity = 5;
    node.effects(append(6, 7, 1), new Effect.CompactLog(4));
    assertTrue(node.trace.contains("compact 4"), node.trace.toString());
    assertEquals(4, node.log.firstIndex());
  }

  // ---- Sending.

  @Test
  void theNewestSnapshotIsSent() {
    started().effects(append(1, 5, 1), apply(1, 5));
    node.effects(new Effect.SendSnapshot(PEER, 3));
    assertTrue(node.trace.contains("send snapshot 5"));
    assertEquals(
        List.of(new Input.SnapshotSent(PEER, 3, 5, true)),
        node.core.inputs(Input.SnapshotSent.class));
  }

  @Test
  void aSnapshotThatCannotBeReadIsReplaced() {
    started().effects(append(1, 5, 1), apply(1, 5));
    node.snapshots.damage = new IOException("a bit is wrong");
    node.effects(new Effect.SendSnapshot(PEER, 3));
    assertEquals(
        List.of(new Input.SnapshotSent(PEER, 3, 5, false)),
        node.core.inputs(Input.SnapshotSent.class));
    node.snapshots.damage = null;
    assertEquals(2, stored().size(), "without waiting for another entry");
    assertEquals(meta(5), stored().getLast().meta());
    assertEquals(List.of(), node.fatal);
  }

  // ---- Receiving and installing.

  private void receive(long index) throws IOException {
    SnapshotSink sink = Objects.requireNonNull(node.node.acceptSnapshot(1, meta(index)));
    sink.put(Bytes.utf8("state"));
    sink.finish();
    node.node.receiveSnapshot(PEER, 1, meta(index));
  }

  private void installing(Effect... before) throws IOException {
    receive(9);
    node.time.passMillis(10);
    node.trace.clear();
    Effect[] effects = new Effect[before.length + 1];
    System.arraycopy(before, 0, effects, 0, before.length);
    effects[before.length] = new Effect.RestoreSnapshot(meta(9), false);
    node.effects(effects);
  }

  @Test
  void aReceivedSnapshotReplacesTheLogThenTheStateThenIsReported() throws IOException {
    started();
    installing();
    assertEquals(
        List.of(
            "Received", "install 9", "reset 9", "restore 1 chunks", "publish", "SnapshotRestored"),
        node.trace);
    assertEquals(
        List.of(new Input.SnapshotRestored(meta(9), 77)),
        node.core.inputs(Input.SnapshotRestored.class));
    assertEquals(1, node.node.stats().snapshots().installed());
    node.effects(append(10, 10, 1), apply(10, 10));
    assertTrue(node.trace.contains("apply 10"), "the node continues after the snapshot");
  }

  @Test
  void ownSnapshotKeepsNoStateDuringALoad() throws IOException {
    started();
    installing(append(1, 3, 1), apply(1, 3));
    assertTrue(node.trace.contains("snapshot"), "the node has begun a snapshot of its own");
    assertTrue(node.trace.contains("restore 1 chunks"));
    assertEquals(List.of(), node.trace.stream().filter(step -> step.startsWith("save ")).toList());

    node.effects(append(10, 12, 1), apply(10, 12));
    assertEquals(List.of(new Input.SnapshotStored(meta(12), false)), stored());
    assertEquals(0, node.node.stats().snapshots().failed());
  }

  @Test
  void hashKeepsNoStateDuringALoad() throws IOException {
    started();
    List<Entry> checkpoint = List.of(new Entry(1, 1, 1_000, EntryKind.EMPTY, Bytes.EMPTY));
    installing(new Effect.AppendLog(1, checkpoint), new Effect.Apply(checkpoint));
    List<String> fromLoad =
        node.trace.subList(node.trace.indexOf("restore 1 chunks"), node.trace.size());
    assertEquals(List.of("restore 1 chunks", "publish", "SnapshotRestored"), fromLoad);
  }

  @Test
  void earlierEntriesAreAppendedAndAppliedBeforeASnapshotIsInstalled() throws IOException {
    started();
    installing(append(1, 2, 1), apply(1, 2));
    assertTrue(
        node.trace.indexOf("force") < node.trace.indexOf("install 9"), node.trace.toString());
    assertTrue(
        node.trace.indexOf("LogFlushed") < node.trace.indexOf("SnapshotRestored"),
        node.trace.toString());
    assertTrue(
        node.trace.indexOf("apply 2") < node.trace.indexOf("restore 1 chunks"),
        node.trace.toString());
  }

  @Test
  void aLogWithTheSnapshotsLastEntryIsKept() throws IOException {
    started();
    node.effects(append(1, 12, 1));
    receive(9);
    node.effects(new Effect.RestoreSnapshot(meta(9), true));
    assertEquals(10, node.log.firstIndex());
    assertEquals(12, node.log.last().index());
    assertTrue(node.trace.indexOf("install 9") < node.trace.indexOf("compact 10"));
  }

  @Test
  void aResetOnAFullDiskIsRetriedWithoutInstallingTwice() throws IOException {
    started();
    node.log.failure = new NoSpaceException("full");
    installing();
    assertEquals(List.of(), node.fatal);
    assertEquals(List.of(), node.core.inputs(Input.SnapshotRestored.class));
    node.log.failure = null;
    node.time.passMillis(1_500);
    assertEquals(1, node.core.inputs(Input.SnapshotRestored.class).size());
    assertEquals(1, node.trace.stream().filter("install 9"::equals).count());
  }

  @Test
  void proposalsSkippedByASnapshotAreUnknown() throws IOException {
    started();
    node.core.role = RoleName.LEADER;
    node.core.script =
        input ->
            input instanceof Input.Propose propose
                ? List.of(
                    new Effect.Complete(
                        propose.proposals().getFirst().ticket(), new Outcome.Committed(4)))
                : List.of();
    node.propose("x");
    node.time.passMillis(10);
    assertEquals(List.of(), node.answers);
    receive(9);
    node.effects(new Effect.RestoreSnapshot(meta(9), false));
    assertEquals(List.of("x Unknown[]"), node.answers);
  }

  @Test
  void oneSnapshotIsReceivedAtATime() throws IOException {
    started();
    receive(9);
    assertNull(node.node.acceptSnapshot(1, meta(12)), "the core has not seen the last one");
    node.time.passMillis(10);
    assertNotNull(node.node.acceptSnapshot(1, meta(12)), "the core did not need the last one");
    receive(9);
    node.time.passMillis(10);
    node.core.script =
        input ->
            input instanceof Input.SnapshotReceived
                ? List.of(new Effect.RestoreSnapshot(meta(12), false))
                : List.of();
    receive(12);
    node.time.passMillis(0);
    assertNull(node.node.acceptSnapshot(1, meta(15)), "the last one is being installed");
    node.time.passMillis(50);
    assertNotNull(node.node.acceptSnapshot(1, meta(15)));
  }

  @Test
  void aSnapshotOfAnEarlierTermIsRefused() throws IOException {
    started();
    node.core.term = 5;
    node.effects(append(1, 1, 1));
    assertNull(node.node.acceptSnapshot(4, meta(12)));
    assertNotNull(node.node.acceptSnapshot(5, meta(12)));
  }

  // ---- Starting.

  private void store(long index) throws IOException {
    node.snapshots.save(meta(index), sink -> sink.put(Bytes.utf8("state")));
    node.hardState = MemoryHardState.of(new HardState(1, null), node.trace);
  }

  @Test
  void aStartReadsTheNewestSnapshotFirst() throws IOException {
    store(9);
    node.log.resetTo(new EntryId(1, 9));
    node.log.append(entries(10, 12, 1));
    node.startOnly();
    node.time.passMillis(5);
    assertTrue(node.trace.contains("restore 1 chunks"));
    assertEquals(meta(9), node.core.recoveredLog.snapshot());
    assertEquals(new EntryId(1, 9), node.core.recoveredLog.start());
    assertEquals(new EntryId(1, 12), node.core.recoveredLog.last());
    assertEquals(9, node.node.stats().snapshots().lastIndex());
    node.effects(apply(10, 12));
    assertTrue(node.trace.contains("apply 10"));
  }

  @Test
  void aLogThatEndsBeforeTheSnapshotIsReset() throws IOException {
    store(9);
    node.log.append(entries(1, 4, 1));
    node.startOnly();
    node.time.passMillis(5);
    assertTrue(node.trace.contains("reset 9"));
    assertEquals(new EntryId(1, 9), node.core.recoveredLog.last());
  }

  @Test
  void aLogThatConflictsWithTheSnapshotIsReset() throws IOException {
    node.snapshots.save(
        new SnapshotMeta(new EntryId(2, 9), 0, MEMBERS), sink -> sink.put(Bytes.utf8("state")));
    node.hardState = MemoryHardState.of(new HardState(2, null), node.trace);
    node.log.append(entries(1, 12, 1));
    node.startOnly();
    node.time.passMillis(5);
    assertEquals(new EntryId(2, 9), node.core.recoveredLog.last());
    assertEquals(List.of(), node.core.recoveredLog.tail());
  }

  /** The term before the first entry is unknown, so the core uses only the entries after it. */
  @Test
  void aCompactedLogThatBeginsBeforeTheSnapshotStartsAtItsFirstEntry() throws IOException {
    store(9);
    node.log.append(entries(1, 12, 1));
    node.log.compactTo(5);
    node.startOnly();
    node.time.passMillis(5);
    assertEquals(new EntryId(1, 5), node.core.recoveredLog.start());
    assertEquals(6, node.core.recoveredLog.tail().getFirst().index());
  }

  @Test
  void theOnlyVoterDoesNotStartWithAGapAfterItsSnapshot() throws IOException {
    store(9);
    node.log.append(entries(1, 20, 1));
    node.log.compactTo(12);
    node.startOnly();
    node.time.passMillis(5);
    assertEquals(
        List.of(
            "recovery: the log begins at entry 12, but the newest snapshot ends at entry 9; this"
                + " node is the only voter, so nobody can replace the lost entries: restore its"
                + " data directory from a copy"),
        node.fatal);
    assertNull(node.repairs.begun);
    assertEquals(12, node.log.firstIndex(), "nothing was dropped");
  }

  @Test
  void aMemberDropsItsLogWhenThereIsAGapAfterItsSnapshot() throws IOException {
    store(9);
    Membership two = new Membership(List.of(SELF, PEER));
    node.snapshots.save(new SnapshotMeta(new EntryId(1, 9), 0, two), sink -> {});
    node.log.append(entries(1, 20, 1));
    node.log.compactTo(12);
    node.startOnly();
    node.time.passMillis(5);
    assertEquals(List.of(), node.fatal);
    assertEquals(new PendingRepair(new EntryId(1, 9), 20), node.repairs.begun);
    assertEquals(new EntryId(1, 9), node.core.recoveredLog.last());
    assertTrue(node.core.recoveredLog.damaged());
    node.effects(new Effect.EndRepair());
    assertNull(node.repairs.begun);
  }

  @Test
  void aCompactedLogWithoutASnapshotIsDropped() throws IOException {
    node.log.append(entries(1, 20, 1));
    node.log.compactTo(12);
    node.membership = new Membership(List.of(SELF, PEER));
    node.startOnly();
    node.time.passMillis(5);
    assertEquals(List.of(), node.fatal);
    assertEquals(EntryId.NONE, node.repairs.begun.kept());
    assertEquals(RecoveredLog.EMPTY.underRepair(), node.core.recoveredLog);
  }

  /**
   * The founders' membership lists only this node, but the node received its entries from other
   * members.
   */
  @Test
  void aNodeThatJoinedLaterIsRepairedByTheFounders() throws IOException {
    node.log.append(entries(1, 20, 1));
    node.log.compactTo(12);
    node.joinedAs = "its storage id";
    node.startOnly();
    node.time.passMillis(5);
    assertEquals(List.of(), node.fatal);
    assertEquals(
        RecoveredLog.EMPTY.underRepair().joinedAs("its storage id"), node.core.recoveredLog);
  }

  @Test
  void aRepairContinuesAfterARestart() throws IOException {
    store(9);
    node.log.resetTo(new EntryId(1, 9));
    node.repairs.begin(new PendingRepair(new EntryId(1, 9), 12));
    node.startOnly();
    node.time.passMillis(5);
    assertTrue(node.core.recoveredLog.damaged());
  }

  @Test
  void theOnlyVoterDoesNotStartWithACompactedLogAndNoSnapshot() throws IOException {
    store(9);
    node.log.append(entries(1, 20, 1));
    node.log.compactTo(12);
    node.snapshots = new MemorySnapshots();
    node.startOnly();
    node.time.passMillis(5);
    assertTrue(node.fatal.getFirst().contains("there is no snapshot of the entries before it"));
  }

  @Test
  void aNodeWhoseHardStateIsOlderThanItsSnapshotDoesNotStart() throws IOException {
    store(9);
    node.hardState = MemoryHardState.of(HardState.INITIAL, node.trace);
    node.startOnly();
    node.time.passMillis(5);
    assertTrue(node.fatal.getFirst().contains("the hard state is lost"), node.fatal.toString());
  }

  @Test
  void aNodeWhoseSnapshotCannotBeReadDoesNotStart() throws IOException {
    store(9);
    node.log.resetTo(new EntryId(1, 9));
    node.snapshots.damage = new IOException("a bit is wrong: do this");
    node.startOnly();
    node.time.passMillis(5);
    assertEquals(List.of("recovery: a bit is wrong: do this"), node.fatal);
  }
}

package io.lockstep.raft.node;

import static io.lockstep.raft.node.NodeFixture.append;
import static io.lockstep.raft.node.NodeFixture.entries;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.Effect;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.Message;
import io.lockstep.raft.RaftOptions;
import io.lockstep.raft.RaftStatus.RoleName;
import io.lockstep.raft.SnapshotOptions;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.spi.NoSpaceException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader or follower whose heap is nearly full while it writes a snapshot. */
class NodeMemoryTest {
  private static final long RETRY_MILLIS = 200;

  private final NodeFixture node = new NodeFixture();

  @BeforeEach
  void beginSnapshot() {
    node.raftOptions =
        RaftOptions.LAN.withSnapshots(
            new SnapshotOptions(
                /* entriesMax= */ 3,
                /* entryBytesMax= */ 1 << 30,
                /* segmentsMax= */ 4,
                /* tailEntries= */ 0,
                /* catchUpBytesMax= */ 0,
                /* retryMillis= */ RETRY_MILLIS));
    node.shortOfMemory = true;
    node.start().core.role = RoleName.LEADER;
    node.effectsNow(append(1, 3, 1), new Effect.Apply(entries(1, 3, 1)));
  }

  private void apply(long index, int bytes) {
    commit(index, bytes);
    assertTrue(node.trace.contains("apply " + index), "this entry must not wait for a snapshot");
  }

  private void commit(long index, int bytes) {
    List<Entry> entry = entry(index, bytes);
    node.effectsNow(new Effect.AppendLog(1, entry), new Effect.Apply(entry));
  }

  private static List<Entry> entry(long index, int bytes) {
    return List.of(new Entry(index, 1, 0, EntryKind.COMMAND, Bytes.wrap(new byte[bytes])));
  }

  private void overflow(long index) {
    apply(index, NodeFixture.HEAP_BYTES / 16);
    node.time.passMillis(10);
  }

  private List<String> saved() {
    return node.trace.stream().filter(step -> step.matches("save \\d+")).toList();
  }

  private void awaitNextAttempt() {
    node.trace.clear();
    for (int millis = 0; millis <= RETRY_MILLIS && !node.trace.contains("snapshot"); millis++) {
      assertTrue(node.node.isShortOfMemory(), "writes stop before the next attempt");
      node.time.passMillis(1);
    }
    assertTrue(node.trace.contains("snapshot"));
  }

  @Test
  void entriesAreAppliedAndTheShortageEndsWithTheSnapshot() {
    apply(4, 100);
    assertEquals(List.of(), saved());
    assertTrue(node.node.isShortOfMemory());

    node.time.passMillis(10);
    assertEquals(List.of("save 3"), saved());
    assertFalse(node.node.isShortOfMemory(), "a full heap alone stops no writes");
  }

  @Test
  void heapWithRoomKeepsTheSnapshotAndStopsNoWrites() {
    node.shortOfMemory = false;
    assertFalse(node.node.isShortOfMemory());
    overflow(4);
    assertEquals(List.of("save 3"), saved());
  }

  @Test
  void snapshotIsAbandonedIfWritesGoOnAndSucceedsOnceTheyStop() {
    overflow(4);
    assertEquals(List.of(), saved());
    assertEquals(1, node.node.stats().snapshots().failed());

    node.shortOfMemory = false;
    awaitNextAttempt();
    node.time.passMillis(10);
    assertEquals(List.of("save 4"), saved());
    assertFalse(node.node.isShortOfMemory());
  }

  @Test
  void writesGoOnIfStoppingThemHasNotHelped() {
    overflow(4);
    awaitNextAttempt();
    overflow(5);
    assertEquals(2, node.node.stats().snapshots().failed());
    assertFalse(node.node.isShortOfMemory());

    node.time.passMillis(33 * RETRY_MILLIS);
    assertEquals(List.of("save 5"), saved());
  }

  /** Leaves a follower in its second attempt, with an overflowing heap and a waiting entry 6. */
  private void overflowTwiceAsFollower() {
    node.core.role = RoleName.FOLLOWER;
    overflow(4);
    awaitNextAttempt();
    apply(5, NodeFixture.HEAP_BYTES / 16);
    commit(6, 100);
    assertFalse(node.trace.contains("apply 6"));
  }

  @Test
  void followerFallsBehindToFinishItsSecondAttempt() {
    overflowTwiceAsFollower();
    node.time.passMillis(50);
    assertEquals(List.of("save 4", "apply 6"), savedAndApplied(6));
    assertEquals(1, node.node.stats().snapshots().failed());
  }

  /** The entries that wait need memory too, so a nearly full heap would be too late. */
  @Test
  void followerFallsBehindInItsSecondAttemptWhileTheHeapHasRoom() {
    node.core.role = RoleName.FOLLOWER;
    overflow(4);
    node.shortOfMemory = false;
    awaitNextAttempt();
    apply(5, NodeFixture.HEAP_BYTES / 64);
    apply(6, NodeFixture.HEAP_BYTES / 32);
    commit(7, 100);
    assertTrue(acceptsEntries(), "the majority may need this follower");
    node.time.passMillis(50);
    assertEquals(List.of("save 4", "apply 7"), savedAndApplied(7));
  }

  @Test
  void followerStopsAmidTheQueuedEntriesWhenItsHeapOverflows() {
    node.core.role = RoleName.FOLLOWER;
    node.snapshots.afterChunk =
        () -> {
          node.effectsNow(
              new Effect.Apply(entry(4, NodeFixture.HEAP_BYTES / 16)),
              new Effect.Apply(entry(5, NodeFixture.HEAP_BYTES / 16)));
          node.trace.add("chunk written");
        };
    node.time.passMillis(50);
    assertEquals(
        List.of("apply 4", "chunk written", "apply 5"),
        node.trace.stream().filter(step -> step.matches("apply [45]|chunk written")).toList());
  }

  @Test
  void followerRefusesEntriesWhileAHungWriteKeepsTheAbandonedState() {
    node.core.role = RoleName.FOLLOWER;
    List<Boolean> accepted = new ArrayList<>();
    node.snapshots.afterChunk =
        () -> {
          accepted.add(acceptsEntries());
          apply(4, NodeFixture.HEAP_BYTES / 16);
          accepted.add(acceptsEntries());
        };
    node.time.passMillis(50);
    accepted.add(acceptsEntries());
    assertEquals(List.of(true, false, true), accepted);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void followerWithANearlyFullHeapKeepsFewEntriesThatWaitForTheDisk(boolean isNearlyFull) {
    node.core.role = RoleName.FOLLOWER;
    node.shortOfMemory = isNearlyFull;
    node.effectsNow(new Effect.AppendLog(1, entry(4, NodeFixture.HEAP_BYTES / 64)));
    assertEquals(!isNearlyFull, acceptsEntries());
  }

  private List<String> savedAndApplied(long index) {
    return node.trace.stream().filter(step -> step.matches("save 4|apply " + index)).toList();
  }

  @Test
  void followerThatBecomesLeaderStopsWaiting() {
    overflowTwiceAsFollower();
    node.snapshots.afterChunk =
        () -> {
          node.time.passMillis(1_000);
          assertFalse(node.trace.contains("apply 6"));
          node.core.role = RoleName.LEADER;
          node.time.passMillis(50);
          assertTrue(node.trace.contains("apply 6"));
          node.snapshots.afterChunk = () -> {};
        };
    node.time.passMillis(10);
    assertEquals(List.of(), node.fatal);
    assertEquals(List.of("apply 6", "save 4"), savedAndApplied(6));
  }

  @Test
  void followerFallsBehindWhileAHungWriteKeepsTheAbandonedState() {
    node.core.role = RoleName.FOLLOWER;
    node.snapshots.afterChunk =
        () -> {
          apply(4, NodeFixture.HEAP_BYTES / 16);
          commit(5, 100);
          node.time.passMillis(60_000);
          node.trace.add("repaired");
        };
    node.time.passMillis(10);
    node.time.passMillis(50);
    assertEquals(List.of(), node.fatal);
    assertTrue(node.trace.contains("repaired"));
    assertTrue(node.trace.indexOf("apply 5") > node.trace.indexOf("repaired"));
  }

  @Test
  void followerThatStaysBehindAcceptsEntriesAlsoIfItsLogHasAllSegments() {
    node.core.role = RoleName.FOLLOWER;
    node.core.commitIndex = 9;
    node.log.segments = 4;
    node.effects(append(4, 4, 1));
    node.time.passMillis(60_000);
    assertTrue(acceptsEntries(), "the majority may need this follower");
  }

  private boolean acceptsEntries() {
    long before = node.node.stats().messagesDropped();
    node.node.receive(
        NodeFixture.PEER, new Message.Append(1, EntryId.NONE, entries(1, 1, 1), 0, 0));
    node.time.passMillis(1);
    return node.node.stats().messagesDropped() == before;
  }

  @Test
  void fullDiskEndsTheShortage() {
    overflow(4);
    node.snapshots.failure = new NoSpaceException("full");
    awaitNextAttempt();
    node.time.passMillis(10);
    assertFalse(node.node.isShortOfMemory());
  }
}

package io.lockstep.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.raft.Effect;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.Input;
import io.lockstep.raft.Membership;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftOptions;
import io.lockstep.raft.SnapshotOptions;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when a quiet node writes a large state to shorten its next restart. */
class QuietSnapshotsTest {
  private final NodeFixture node = new NodeFixture();

  /** Appends and applies one entry. */
  private void add(long index, int bytes) {
    Entry entry = new Entry(index, 1, 0, EntryKind.COMMAND, Bytes.wrap(new byte[bytes]));
    node.effects(new Effect.AppendLog(1, List.of(entry)), new Effect.Apply(List.of(entry)));
  }

  private List<Input.SnapshotStored> stored() {
    return node.core.inputs(Input.SnapshotStored.class);
  }

  /** The node has written a state of 5 MiB. Then one entry of this size follows. */
  private void addToLargeState(int bytes) {
    node.raftOptions =
        RaftOptions.LAN.withSnapshots(
            new SnapshotOptions(
                /* entriesMax= */ 1_000,
                /* entryBytesMax= */ 8 << 20,
                /* segmentsMax= */ 400,
                /* tailEntries= */ 0,
                /* catchUpBytesMax= */ 0,
                /* retryMillis= */ 200));
    node.start();
    node.state = Bytes.wrap(new byte[5 << 20]);
    add(1, 8 << 20);
    add(2, bytes);
    assertEquals(1, stored().size());
  }

  @ParameterizedTest
  @CsvSource({"n1 n2 n3, 10", "a n1 z, 25", "a b n1, 40"})
  void eachMemberShortensALongReplayAfterAnotherQuietTime(String members, int seconds) {
    node.membership = new Membership(Stream.of(members.split(" ")).map(NodeId::new).toList());
    addToLargeState(3 << 20);
    node.time.passMillis(seconds * 1_000L - 1_000);
    assertEquals(1, stored().size());
    node.time.passMillis(2_000);
    assertEquals(2, stored().getLast().meta().last().index());
    node.time.passMillis(120_000);
    assertEquals(2, stored().size(), "a quiet node writes no further snapshot");
  }

  @Test
  void shortReplayCausesNoSnapshotOnAQuietNode() {
    addToLargeState(2 << 20);
    node.time.passMillis(60_000);
    assertEquals(1, stored().size());
  }

  @Test
  void busyNodeLeavesALongReplayUntilItIsQuiet() {
    addToLargeState(3 << 20);
    node.operationsPerEntry = 4_100;
    for (int index = 3; index < 6; index++) {
      add(index, 1);
      node.time.passMillis(7_000);
    }
    assertEquals(1, stored().size());
    node.operationsPerEntry = 1;
    for (int index = 6; index < 21; index++) {
      add(index, 1);
      node.time.passMillis(1_000);
    }
    assertEquals(2, stored().size(), "a few writes leave the node time to spare");
  }
}

package io.lockstep.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.Effect;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.HardState;
import io.lockstep.raft.RecoveryStatus;
import io.lockstep.raft.spi.CommitMark;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a node keeps its commit mark, and what a start concludes from it. */
class NodeRecoveryTest {
  private final NodeFixture fixture = new NodeFixture();

  private RecoveryStatus startWith(CommitMark mark) throws IOException {
    fixture.hardState.save(new HardState(2, null));
    fixture.log.append(NodeFixture.entries(1, 5, 1));
    fixture.commits.save(mark);
    return fixture.start().node.recovery();
  }

  @Test
  void startReplaysUpToTheMark() throws IOException {
    CommitMark mark = new CommitMark(new EntryId(1, 4), 2, true);
    assertEquals(RecoveryStatus.REPLAYING, startWith(mark));
    assertEquals(4, fixture.core.recoveredLog.committed());
    assertEquals(mark, fixture.commits.forced);
  }

  @Test
  void incompleteMarkIsReplayedButNeedsALeader() throws IOException {
    assertEquals(RecoveryStatus.UNVERIFIED, startWith(new CommitMark(new EntryId(1, 4), 2, false)));
    assertEquals(4, fixture.core.recoveredLog.committed());
  }

  @ParameterizedTest
  @CsvSource({"1, 6, 0, 0", "2, 4, 0, 0", "1, 4, 5, 4"})
  void markThatTheLogDoesNotCoverNeedsALeader(long term, long index, long access, long committed)
      throws IOException {
    assertEquals(
        RecoveryStatus.ENTRIES_MISSING,
        startWith(new CommitMark(new EntryId(term, index), access, true)));
    assertEquals(committed, fixture.core.recoveredLog.committed());
  }

  @Test
  void ordinaryEntryNeitherWaitsForTheMarkNorForcesIt() {
    fixture
        .start()
        .effectsNow(NodeFixture.append(1, 1, 1), new Effect.Apply(NodeFixture.entries(1, 1, 1)));
    assertTrue(fixture.trace.contains("publish"));
    assertEquals(EntryId.NONE, fixture.commits.written.committed());
    fixture.time.passMillis(50);
    assertEquals(new EntryId(1, 1), fixture.commits.written.committed());
    assertEquals(EntryId.NONE, fixture.commits.forced.committed());
  }

  @Test
  void accessChangeIsPublishedAfterItsIndexIsForced() {
    fixture.start().accessIndex = 1;
    fixture.effectsNow(new Effect.Apply(NodeFixture.entries(1, 1, 1)));
    assertEquals("apply 1", fixture.trace.getLast());
    fixture.time.passMillis(50);
    assertEquals(1, fixture.commits.forced.accessIndex());
    assertTrue(fixture.trace.contains("publish"));
  }
}

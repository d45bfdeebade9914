package io.lockstep.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.raft.Effect;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a log with frequent appends records the commit index. */
class BusyLogTest {
  private static final long TERM = 1;
  private static final int BURST_ENTRIES = 150;

  /** The log loop of the fixture begins a task after one millisecond. */
  private static final long TURN_MILLIS = 1;

  private final NodeFixture fixture = new NodeFixture();

  @BeforeEach
  void commitABurst() {
    fixture.start();
    for (int index = 1; index <= BURST_ENTRIES; index++) {
      append(index);
    }
    fixture.effectsNow(new Effect.Apply(NodeFixture.entries(1, BURST_ENTRIES, TERM)));
    fixture.time.passMillis(TURN_MILLIS);
    assertEquals(0, recorded(), "the commit alone has woken the log loop");
  }

  @Test
  void commitIsRecordedWithTheNextAppend() {
    append(BURST_ENTRIES + 1);
    assertEquals(BURST_ENTRIES, recorded());
  }

  @Test
  void lastCommitIsRecordedAtTheCheckForIdleness() {
    fixture.time.passMillis(15);
    assertEquals(BURST_ENTRIES, recorded());
  }

  @Test
  void lastCommitIsRecordedAtAStop() {
    fixture.node.stop(() -> {});
    fixture.time.passMillis(TURN_MILLIS);
    assertEquals(BURST_ENTRIES, recorded());
  }

  private void append(long index) {
    fixture.effectsNow(NodeFixture.append(index, index, TERM));
    fixture.time.passMillis(TURN_MILLIS);
  }

  private long recorded() {
    return fixture.commits.written.committed().index();
  }
}

package io.lockstep.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.spi.AbandonedSnapshotException;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** A snapshot keeps its state no longer than it must. */
class KeptStateTest {
  private final KeptState state =
      new KeptState(sink -> {
        sink.put(Bytes.utf8("one"));
        sink.put(Bytes.utf8("two"));
      });

  @Test
  void stateIsKeptUntilItsLastChunk() throws IOException {
    state.writeTo(_ -> assertTrue(state.isKept()));
    assertFalse(state.isKept());
    assertEquals(6, state.bytesWritten());
  }

  @Test
  void abandonedWriteEndsAtItsNextChunk() {
    assertThrows(AbandonedSnapshotException.class, () -> state.writeTo(_ -> state.abandon()));
    assertEquals(3, state.bytesWritten());
  }
}

package io.lockstep.raft.node;

import io.lockstep.raft.spi.AbandonedSnapshotException;
import io.lockstep.raft.spi.ChunkSink;
import io.lockstep.raft.spi.StateSnapshot;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The only reference of a snapshot to its state. It frees the state as soon as that is written,
 * before the file is forced. The snapshot loop writes; any thread may abandon the state.
 */
final class KeptState {
  private final AtomicReference<@Nullable StateSnapshot> state;
  private volatile boolean writing;
  private long bytes;

  KeptState(StateSnapshot state) {
    this.state = new AtomicReference<>(state);
  }

  /** Whether the state takes memory. After {@link #abandon} it does until its write has ended. */
  boolean isKept() {
    return state.get() != null || writing;
  }

  boolean isKeptAfterAbandon() {
    return state.get() == null && writing;
  }

  /** Frees the state. A write in progress ends at its next chunk. */
  void abandon() {
    state.set(null);
  }

  /** Writes the state. Called at most once. */
  void writeTo(ChunkSink sink) throws IOException {
    writing = true;
    try {
      stateOrThrow()
          .writeTo(chunk -> {
            stateOrThrow();
            bytes += chunk.length();
            sink.put(chunk);
          });
    } finally {
      writing = false;
      state.set(null);
    }
  }

  long bytesWritten() {
    return bytes;
  }

  private StateSnapshot stateOrThrow() throws AbandonedSnapshotException {
    StateSnapshot kept = state.get();
    if (kept == null) {
      throw new AbandonedSnapshotException();
    }
    return kept;
  }
}

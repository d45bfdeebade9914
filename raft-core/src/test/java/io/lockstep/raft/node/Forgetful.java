package io.lockstep.raft.node;

import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.spi.ChunkSource;
import io.lockstep.raft.spi.FixedHash;
import io.lockstep.raft.spi.StateHash;
import io.lockstep.raft.spi.StateMachine;
import io.lockstep.raft.spi.StateSnapshot;
import java.io.IOException;

/** A state machine without state. */
abstract class Forgetful implements StateMachine<String> {
  @Override
  public long nextDueMillis() {
    return Long.MAX_VALUE;
  }

  @Override
  public void publish() {}

  @Override
  public long accessIndex() {
    return 0;
  }

  @Override
  public StateHash hash() {
    return new FixedHash(1, 0);
  }

  @Override
  public StateSnapshot snapshot() {
    return sink -> sink.put(Bytes.utf8("nothing is remembered"));
  }

  @Override
  public void restore(ChunkSource chunks) throws IOException {
    while (chunks.next() != null) {
      // Nothing is remembered.
    }
  }
}

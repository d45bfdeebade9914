package io.lockstep.raft.storage;

import io.lockstep.raft.HardState;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.spi.HardStateStore;
import java.io.IOException;

/**
 * Stores the term and the vote. The file is created with the data directory, so a missing file
 * means damage, not term 0. Owned by the log thread.
 */
public final class HardStateFile implements HardStateStore {
  private final CheckedFile file;

  HardStateFile(CheckedFile file) {
    this.file = file;
  }

  @Override
  public HardState load() throws IOException {
    return file.read(reader -> {
      long term = reader.i64();
      return new HardState(term, reader.bool() ? new NodeId(reader.text()) : null);
    });
  }

  @Override
  public void save(HardState hardState) throws IOException {
    NodeId votedFor = hardState.votedFor();
    ByteWriter writer = new ByteWriter(64).i64(hardState.term()).bool(votedFor != null);
    if (votedFor != null) {
      writer.text(votedFor.text());
    }
    file.write(writer.toBytes());
  }
}

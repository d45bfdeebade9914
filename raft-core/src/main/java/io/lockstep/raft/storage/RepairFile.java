package io.lockstep.raft.storage;

import io.lockstep.raft.EntryId;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.spi.PendingRepair;
import io.lockstep.raft.spi.RepairStore;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Stores the {@link PendingRepair}. The file exists only while the log is being repaired. Owned by
 * the log thread.
 */
public final class RepairFile implements RepairStore {
  private final CheckedFile file;

  RepairFile(CheckedFile file) {
    this.file = file;
  }

  @Override
  public @Nullable PendingRepair load() throws IOException {
    return file.exists() ? file.read(RepairFile::decode) : null;
  }

  private static PendingRepair decode(ByteReader reader) {
    return new PendingRepair(new EntryId(reader.varint(), reader.varint()), reader.varint());
  }

  @Override
  public void begin(PendingRepair repair) throws IOException {
    file.write(
        new ByteWriter(64)
            .varint(repair.kept().term())
            .varint(repair.kept().index())
            .varint(repair.seenUpTo())
            .toBytes());
  }

  @Override
  public void end() throws IOException {
    file.delete();
  }
}

package io.lockstep.raft.journal.chronicle;

import io.lockstep.raft.journal.AppendableSegment;
import io.lockstep.raft.journal.DirectorySegmentStore;
import io.lockstep.raft.storage.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;

/**
 * Keeps each segment in a Chronicle queue with one cycle. Each append is one message with several
 * records.
 *
 * <p>Records are read from the file without Chronicle, because Chronicle's own structures have no
 * checksums. Only the process that created a queue appends to it: in a reopened queue Chronicle
 * might append after a gap.
 */
public final class ChronicleSegmentStore extends DirectorySegmentStore {
  private final Disk disk;

  /**
   * Creates a store in an existing directory.
   *
   * @param root the log's directory, which this process has locked
   */
  public ChronicleSegmentStore(Path root, Disk disk) {
    super(root, disk);
    this.disk = disk;
  }

  /**
   * {@inheritDoc} The first call in a process takes about a second, because Chronicle initializes
   * itself.
   */
  @Override
  public AppendableSegment create(long number, int blockBytes, BooleanSupplier awaited)
      throws IOException {
    return create(
        number,
        diskBytes(blockBytes),
        directory -> ChronicleSegment.create(directory, number, blockBytes, disk, awaited));
  }

  @Override
  public long diskBytes(int blockBytes) {
    return blockBytes / 4 * 5L + (256 << 10);
  }
}

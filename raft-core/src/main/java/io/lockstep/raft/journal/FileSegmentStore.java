package io.lockstep.raft.journal;

import io.lockstep.raft.storage.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.EnumSet;
import java.util.function.BooleanSupplier;

/** Keeps segments in files of fixed length. All blocks are allocated when a file is created. */
public final class FileSegmentStore extends DirectorySegmentStore {
  private static final String FILE = "records";

  private final Disk disk;

  /**
   * Creates a store in an existing directory.
   *
   * @param root the log's directory, which this process has locked
   */
  public FileSegmentStore(Path root, Disk disk) {
    super(root, disk);
    this.disk = disk;
  }

  @Override
  public AppendableSegment create(long number, int blockBytes, BooleanSupplier awaited)
      throws IOException {
    return create(number, blockBytes, directory -> make(directory, number, blockBytes, awaited));
  }

  private AppendableSegment make(
      Path directory, long number, int blockBytes, BooleanSupplier awaited) throws IOException {
    FileChannel channel =
        disk.open(
            directory.resolve(FILE),
            EnumSet.of(
                StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE));
    try {
      disk.zeroFill(channel, 0, blockBytes, awaited);
      channel.force(true);
      return new FileSegment(number, blockBytes, channel);
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  private static final class FileSegment extends SegmentFile implements AppendableSegment {
    private final FileChannel channel;
    private final int blockBytes;
    private int position;

    FileSegment(long number, int blockBytes, FileChannel channel) {
      super(number, channel);
      this.channel = channel;
      this.blockBytes = blockBytes;
    }

    @Override
    public int remaining() {
      return blockBytes - position;
    }

    @Override
    public int append(ByteBuffer records) throws IOException {
      int at = position;
      int bytes = records.remaining();
      Disk.writeFully(channel, records, at);
      position += bytes;
      return at;
    }

    @Override
    public void seal() {
      position = blockBytes;
    }
  }
}

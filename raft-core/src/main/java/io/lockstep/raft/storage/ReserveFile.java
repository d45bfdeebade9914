package io.lockstep.raft.storage;

import io.lockstep.raft.spi.NoSpaceException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A file that only occupies blocks of the disk. When the disk is full, the node deletes it to make
 * room for a {@link CheckedFile}, and so can still save a new term. Owned by one thread at a time.
 */
final class ReserveFile {
  private static final int BYTES = 256 << 10;

  private final Path directory;
  private final Path file;
  private final Disk disk;
  private boolean held;

  ReserveFile(Path directory, Disk disk) throws IOException {
    this.directory = directory;
    this.file = directory.resolve("reserve");
    this.disk = disk;
    this.held = Files.exists(file) && Files.size(file) == BYTES;
  }

  /** Deletes the file to free its blocks. Returns false if the file did not exist. */
  boolean release() throws IOException {
    held = false;
    return Files.deleteIfExists(file);
  }

  /** Allocates the blocks again if there is space. */
  void hold() throws IOException {
    if (held) {
      return;
    }
    try {
      disk.checkRoom(directory, BYTES);
      fill();
      held = true;
    } catch (IOException e) {
      release();
      if (!(disk.classified(directory, e) instanceof NoSpaceException)) {
        throw e;
      }
    }
  }

  private void fill() throws IOException {
    try (FileChannel channel = disk.create(file)) {
      disk.zeroFill(channel, 0, BYTES, () -> false);
      channel.force(true);
    }
  }
}

package io.lockstep.raft.journal;

import io.lockstep.raft.spi.LogStore.Room;
import io.lockstep.raft.spi.NoSpaceException;
import io.lockstep.raft.storage.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.EnumSet;

/**
 * Keeps each segment in its own directory, whose name is the ten-digit segment number. While a
 * segment is being created or deleted, the name has the suffix {@code .new}. After a crash, the
 * next start deletes such directories.
 */
public abstract class DirectorySegmentStore implements SegmentStore {
  private static final String UNFINISHED = ".new";

  /**
   * On a copy-on-write file system, nothing is appended if less space than this is free. The node
   * writes fewer bytes than this between two checks of the free space.
   */
  private static final long COPY_ON_WRITE_RESERVE_BYTES = 32 << 20;

  private final Path root;
  private final Disk disk;
  private final SegmentDirectories directories;
  private final boolean copyOnWrite;

  /** Creates the files of a segment in {@code directory} and forces them. */
  protected interface Maker<S extends Segment> {
    S make(Path directory) throws IOException;
  }

  protected DirectorySegmentStore(Path root, Disk disk) {
    this.root = root;
    this.disk = disk;
    this.directories =
        new SegmentDirectories(
            root, disk, EnumSet.of(StandardOpenOption.READ, StandardOpenOption.WRITE));
    this.copyOnWrite = disk.isCopyOnWrite(root);
  }

  @Override
  public final long[] list() throws IOException {
    for (Path directory : disk.list(root, "*" + UNFINISHED)) {
      deleteWithContents(directory);
    }
    return directories.list();
  }

  @Override
  public final long freeBytes() throws IOException {
    return disk.usableBytes(root);
  }

  @Override
  public final boolean keepsBlocks() {
    return !copyOnWrite;
  }

  @Override
  public final Room roomToWrite() throws IOException {
    if (!copyOnWrite) {
      return Room.AMPLE;
    }
    long usable = freeBytes();
    return usable < COPY_ON_WRITE_RESERVE_BYTES
        ? Room.NONE
        : usable < 2 * COPY_ON_WRITE_RESERVE_BYTES ? Room.RESERVE : Room.AMPLE;
  }

  /**
   * Creates a segment durably.
   *
   * @param bytes the disk space that the segment needs
   * @throws NoSpaceException if there is no space; nothing is left behind
   */
  protected final <S extends Segment> S create(long number, long bytes, Maker<S> maker)
      throws IOException {
    disk.checkRoom(root, bytes);
    Path directory = directories.path(number);
    Path unfinished = root.resolve(directory.getFileName() + UNFINISHED);
    try {
      Files.createDirectory(unfinished);
      S segment = maker.make(unfinished);
      try {
        disk.forceDirectory(unfinished);
        disk.rename(unfinished, directory);
        disk.forceDirectory(root);
      } catch (IOException e) {
        segment.close();
        throw e;
      }
      return segment;
    } catch (IOException e) {
      IOException classified = disk.classified(root, e);
      if (classified instanceof NoSpaceException) {
        deleteWithContents(unfinished);
      }
      throw classified;
    }
  }

  @Override
  public final Segment open(long number) throws IOException {
    return directories.open(number);
  }

  @Override
  public final void delete(long number) throws IOException {
    Path directory = directories.path(number);
    Path unfinished = root.resolve(directory.getFileName() + UNFINISHED);
    disk.rename(directory, unfinished);
    disk.forceDirectory(root);
    deleteWithContents(unfinished);
  }

  @Override
  public final String describe(long number) {
    return directories.describe(number);
  }

  @Override
  public final void close() {}

  private void deleteWithContents(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      return;
    }
    disk.empty(directory);
    Files.delete(directory);
  }
}

package io.lockstep.raft.storage;

import io.lockstep.raft.spi.NoSpaceException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** Access to the file system. Tests replace it to simulate disk failures. */
public interface Disk {
  /** The local file system. */
  Disk LOCAL = new Disk() {};

  /** The Linux names of copy-on-write file systems, which write each change to new blocks. */
  Set<String> COPY_ON_WRITE = Set.of("bcachefs", "btrfs", "zfs");

  /** After a force of this duration, the log spends space or larger writes to save forces. */
  long SLOW_FORCE_NANOS = 250_000_000;

  /** The size of one write of {@link #zeroFill}. */
  int ZERO_FILL_BYTES = 16 << 10;

  /** {@link #zeroFill} forces the file each time that it has written this many bytes. */
  int ZERO_FILL_FORCE_BYTES = 1 << 20;

  /** An action that opens files. It forces none, and may be repeated after it has failed. */
  @FunctionalInterface
  interface Opening<T> {
    T run() throws IOException;
  }

  /**
   * Runs an action that needs file descriptors for {@code path}. The disk of a node repeats it
   * while the process has none left, so each part of the storage opens its files through this.
   */
  default <T> T withDescriptors(Path path, Opening<T> action) throws IOException {
    return action.run();
  }

  /** Opens a file, as {@link FileChannel#open} does. */
  default FileChannel open(Path path, Set<? extends OpenOption> options) throws IOException {
    return withDescriptors(path, () -> FileChannel.open(path, options));
  }

  /** The entries of {@code directory} whose names match {@code glob}. */
  default List<Path> list(Path directory, String glob) throws IOException {
    return withDescriptors(
        directory,
        () -> {
          try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, glob)) {
            List<Path> found = new ArrayList<>();
            entries.forEach(found::add);
            return found;
          }
        });
  }

  /** Deletes the files in {@code directory}. */
  default void empty(Path directory) throws IOException {
    for (Path file : list(directory, "*")) {
      Files.delete(file);
    }
  }

  /** Creates or empties a file and opens it for reading and writing. */
  default FileChannel create(Path file) throws IOException {
    return open(
        file,
        EnumSet.of(
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE));
  }

  /** Writes a file with these contents, in place of any older one, and forces it. */
  default void writeForced(Path file, byte[] contents) throws IOException {
    try (FileChannel channel = create(file)) {
      writeFully(channel, ByteBuffer.wrap(contents), 0);
      channel.force(true);
    }
  }

  /**
   * Forces a range of a file from {@link #create}, and leaves the rest in the page cache. Java can
   * do that only through a mapping. If the file cannot be mapped, this forces all of it.
   */
  default void forceRange(FileChannel channel, long from, long toExclusive) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment range;
      try {
        range = channel.map(FileChannel.MapMode.READ_WRITE, from, toExclusive - from, arena);
      } catch (IOException unmappable) {
        channel.force(false);
        return;
      }
      range.force();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /** The free bytes on the file system of {@code directory}. */
  default long usableBytes(Path directory) throws IOException {
    // A FileStore would need a descriptor to read the table of mounts. File reports errors as 0.
    directory.getFileSystem().provider().checkAccess(directory);
    return directory.toFile().getUsableSpace();
  }

  /** Whether the file system of {@code directory} writes each change to new blocks. */
  default boolean isCopyOnWrite(Path directory) {
    try {
      return COPY_ON_WRITE.contains(Files.getFileStore(directory).type());
    } catch (IOException unknown) {
      return false;
    }
  }

  /** Makes the entries of {@code directory} durable, so that they survive a power cut. */
  default void forceDirectory(Path directory) throws IOException {
    try (FileChannel channel = open(directory, EnumSet.of(StandardOpenOption.READ))) {
      channel.force(true);
    }
  }

  /**
   * Renames a file atomically, and replaces {@code to} if it exists. The rename is durable after
   * {@link #forceDirectory}.
   */
  default void rename(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }

  /** Throws {@link NoSpaceException} unless at least {@code bytes} plus 1 MiB are free. */
  default void checkRoom(Path directory, long bytes) throws IOException {
    long slack = 1 << 20;
    if (usableBytes(directory) < bytes + slack) {
      throw new NoSpaceException(
          "less than " + (bytes + slack) + " bytes are free for " + directory);
    }
  }

  /**
   * Writes zeroes between two positions, so that the file system allocates the blocks. Forces the
   * file after every {@link #ZERO_FILL_FORCE_BYTES}, so that a concurrent force of the log does not
   * have to wait until a whole segment is written. The caller must force the remaining bytes.
   *
   * @param awaited whether the log waits for this file. Forces then only prolong its wait, so they
   *     stop.
   */
  default void zeroFill(FileChannel channel, long from, long toExclusive, BooleanSupplier awaited)
      throws IOException {
    ByteBuffer zeroes = ByteBuffer.allocateDirect(ZERO_FILL_BYTES);
    long position = from;
    long forced = from;
    long step = ZERO_FILL_FORCE_BYTES;
    while (position < toExclusive) {
      zeroes.clear().limit((int) Math.min(ZERO_FILL_BYTES, toExclusive - position));
      position += channel.write(zeroes, position);
      if (position - forced >= step && !awaited.getAsBoolean()) {
        long began = System.nanoTime();
        channel.force(false);
        // With slow forces and small steps, the log would fill a segment before the next one
        // exists.
        boolean slow = System.nanoTime() - began > SLOW_FORCE_NANOS;
        step = slow ? 4L * ZERO_FILL_FORCE_BYTES : ZERO_FILL_FORCE_BYTES;
        forced = position;
      }
    }
  }

  /** Writes all of {@code bytes} at {@code position}. */
  static void writeFully(FileChannel channel, ByteBuffer bytes, long position) throws IOException {
    long at = position;
    while (bytes.hasRemaining()) {
      at += channel.write(bytes, at);
    }
  }

  /** Returns {@code e} as a {@link NoSpaceException} if it says that the disk is full. */
  default IOException classified(Path directory, IOException e) throws IOException {
    if (e instanceof NoSpaceException) {
      return e;
    }
    boolean full = mentions(e, "No space left on device") || mentions(e, "Disk quota exceeded");
    // The message may be localized, so also check the free space.
    return full || usableBytes(directory) < (64 << 10)
        ? new NoSpaceException("no space for " + directory, e)
        : e;
  }

  /** Whether the message of {@code failure}, or of one of its causes, contains {@code text}. */
  static boolean mentions(Throwable failure, String text) {
    Throwable cause = failure.getCause();
    return String.valueOf(failure.getMessage()).contains(text)
        || (cause != null && mentions(cause, text));
  }
}

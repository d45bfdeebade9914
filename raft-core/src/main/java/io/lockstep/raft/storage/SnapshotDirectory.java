package io.lockstep.raft.storage;

import io.lockstep.raft.spi.NoSpaceException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A directory of snapshot files. Thread-safe if threads use different names.
 *
 * <p>The contents of a file are durable after {@link WritableFile#force}. File names are durable
 * after {@link #forceNames}. After a {@link NoSpaceException} the directory stays usable. If a
 * change fails with any other {@link IOException}, the process stops.
 */
public interface SnapshotDirectory {
  /** The names of all files, sorted. */
  List<String> names() throws IOException;

  /** Creates an empty file. Replaces an existing file with this name. */
  WritableFile create(String name) throws IOException;

  /** Opens a file, which can be read even after it was deleted or replaced. */
  ReadableFile open(String name) throws IOException;

  /** The size of a file; 0 if it does not exist. Needs no file descriptor. */
  long size(String name) throws IOException;

  /** Renames a file. Replaces an existing file with the new name. */
  void rename(String from, String to) throws IOException;

  /** Deletes a file if it exists. */
  void delete(String name) throws IOException;

  /** Makes all earlier file creations, renames and deletions durable. */
  void forceNames() throws IOException;

  /** Throws {@link NoSpaceException} unless there is space for {@code bytes} plus a margin. */
  void checkRoom(long bytes) throws IOException;

  /** The path of a file, for messages. */
  String describe(String name);

  /** Writes a file from its beginning. Owned by one thread. */
  interface WritableFile extends AutoCloseable {
    /** Writes all of {@code bytes} at the end. */
    void write(ByteBuffer bytes) throws IOException;

    /** Makes the contents durable. The caller must not retry after a failure. */
    void force() throws IOException;

    /**
     * Writes a range of the contents to the disk, so that {@link #force} has less to do. The caller
     * must not retry after a failure.
     */
    void forceRange(long from, long toExclusive) throws IOException;

    /** Leaves the disk free for a moment, for the forces of the log that clients wait for. */
    void pause();

    @Override
    void close() throws IOException;
  }

  /** Reads a file from its beginning. Owned by one thread. */
  interface ReadableFile extends AutoCloseable {
    /** Fills {@code target} with the next bytes, or with fewer at the end of the file. */
    void read(ByteBuffer target) throws IOException;

    @Override
    void close() throws IOException;
  }
}

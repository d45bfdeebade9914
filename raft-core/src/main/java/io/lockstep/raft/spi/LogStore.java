package io.lockstep.raft.spi;

import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryId;
import java.io.IOException;
import java.util.List;

/**
 * A durable log. Owned by one thread. Appended entries are durable when a later {@link #force} has
 * returned. After an {@link IOException} the store must not be used again, and the node stops.
 */
public interface LogStore extends LogReader, AutoCloseable {
  /**
   * The last entry. For an empty log, returns the entry given to the last {@link #resetTo}, or
   * {@link EntryId#NONE}.
   */
  EntryId last();

  /**
   * The index of the first entry. For an empty log, returns the index of the next entry to be
   * appended. Earlier entries must be in a snapshot. The store cannot distinguish compacted entries
   * from lost ones, so the node compares this index with the newest snapshot at every start.
   */
  long firstIndex();

  /**
   * Appends entries that follow {@link #last}.
   *
   * @return the number of entries appended; lower than the size of {@code entries} only if the disk
   *     has no space for the others
   */
  int append(List<Entry> entries) throws IOException;

  /**
   * Removes the entries from {@code fromIndex} on. They may reappear after a restart, unless new
   * entries have been appended and forced since.
   */
  void truncateFrom(long fromIndex) throws IOException;

  /**
   * Allows the store to delete entries below {@code firstKept}, which must be in a durable
   * snapshot. The store deletes only whole segments, perhaps none. It forces all entries first.
   *
   * @param firstKept at most the index after {@link #last}
   */
  void compactTo(long firstKept) throws IOException;

  /**
   * Replaces the log with an empty one that continues after {@code last}. Durable when this
   * returns; a crash leaves the old log or the new one.
   *
   * @param last the last entry of a durable snapshot
   * @throws NoSpaceException if the disk is full; the log has lost at most entries before {@code
   *     last}, the store stays usable, and the reset may be tried again
   */
  void resetTo(EntryId last) throws IOException;

  /**
   * The number of segments. Each takes space on the disk, so many segments are a reason to compact.
   */
  int segments();

  /** The number of segments that stay if the log is compacted for a snapshot at {@code index}. */
  default int segmentsAfter(long index) {
    return segments();
  }

  /** Measures the free space. */
  default LogSpace space() throws IOException {
    return LogSpace.UNLIMITED;
  }

  /**
   * Makes the store ask {@code limit} before each further segment. A refusal has the effect of a
   * full disk. {@link #resetTo} does not ask, because it frees all other segments.
   */
  default void limitGrowth(GrowthLimit limit) {}

  /**
   * Blocks until all appended entries would survive a power failure. Truncations made before the
   * last append become durable too. Never retry this call after a failure.
   */
  void force() throws IOException;

  /**
   * The newest entries, in order, with about {@code bytesMax} bytes; at least one entry unless the
   * log is empty.
   */
  List<Entry> tail(int bytesMax) throws IOException;

  /**
   * Records which entries were forced, so that the next start can distinguish a torn tail (a write
   * that a crash has cut off) from damage. The marker itself is not forced to disk. Call this after
   * a {@link #force}, when there is no other work.
   */
  void markForced() throws IOException;

  /**
   * The level of free space on the disk. While it is not {@link Room#AMPLE}, this call also lets
   * the store try again to reserve space, at most once a second.
   */
  Room room() throws IOException;

  /**
   * Whether only this store's own writes can change {@link #room}. If false, other files can use up
   * the space, so the caller must poll it.
   */
  default boolean keepsRoom() {
    return true;
  }

  @Override
  void close() throws IOException;

  /** Keeps the log from taking space that other files need. Runs on the log's thread. */
  @FunctionalInterface
  interface GrowthLimit {
    boolean allowsSegment() throws IOException;
  }

  /** The levels of free space for new entries, from most to least. A full disk is not a failure. */
  enum Room {
    AMPLE,
    /** Only the reserve is left: writes that need more space must be refused. */
    RESERVE,
    /** No entry can be appended. */
    NONE
  }
}

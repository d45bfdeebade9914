package io.lockstep.raft.journal;

import io.lockstep.raft.spi.LogSpace;
import io.lockstep.raft.spi.LogStore.Room;
import io.lockstep.raft.spi.NoSpaceException;
import java.io.IOException;
import java.util.function.BooleanSupplier;

/**
 * Stores the segments of one log. Segments have a fixed length and are numbered from 1. Only the
 * process that created a segment appends to it.
 *
 * <p>Only the log thread calls methods other than {@link #create}. After an {@link IOException}
 * other than {@link NoSpaceException} the store must not be used again.
 */
public interface SegmentStore extends SegmentSource, AutoCloseable {
  /** {@inheritDoc} Deletes segments that a crash left unfinished. */
  @Override
  long[] list() throws IOException;

  /**
   * Creates a zero-filled segment. When this returns, the segment survives a power cut, and its
   * space is reserved if {@link #keepsBlocks}. Called by one thread at a time, not necessarily the
   * log thread.
   *
   * @param number higher than that of any earlier segment
   * @param blockBytes the size of the segment, at least 64 KiB and a multiple of 4 KiB. The store
   *     may use a quarter of it for its own purposes, and {@link Segment#length} may be larger.
   * @param awaited whether the log waits for this segment. Until then, the store slows its own
   *     writes so that they do not delay those of the log.
   * @throws NoSpaceException if the disk is full; nothing is left behind, and the store stays
   *     usable
   */
  AppendableSegment create(long number, int blockBytes, BooleanSupplier awaited) throws IOException;

  /** The disk space that {@link #create} takes for a segment of this size. */
  default long diskBytes(int blockBytes) {
    return blockBytes;
  }

  /** The free bytes on the disk. */
  default long freeBytes() throws IOException {
    return LogSpace.UNLIMITED.freeBytes();
  }

  /**
   * Whether segments keep the blocks that {@link #create} allocated. A copy-on-write file system
   * writes each change to new blocks, so other files can use up the space.
   */
  default boolean keepsBlocks() {
    return true;
  }

  /**
   * Whether the disk has space for appends to existing segments. Always {@link Room#AMPLE} if
   * {@link #keepsBlocks} is true.
   */
  default Room roomToWrite() throws IOException {
    return Room.AMPLE;
  }

  /** Deletes a closed segment durably. */
  void delete(long number) throws IOException;

  @Override
  void close() throws IOException;
}

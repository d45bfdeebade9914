package io.lockstep.raft.spi;

/**
 * The free space on the disk of a log, and what the log takes of it.
 *
 * @param segmentDiskBytes the disk space of a further segment
 * @param segmentEntryBytes the entries of one segment have at most this size
 * @param startBytes the disk space of the segment that each start creates
 */
public record LogSpace(
    long freeBytes, long segmentDiskBytes, long segmentEntryBytes, long startBytes) {
  /** The space of a log that cannot fill its disk. */
  public static final LogSpace UNLIMITED = new LogSpace(Long.MAX_VALUE / 2, 1, 0, 0);
}

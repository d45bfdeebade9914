package io.lockstep.raft.journal;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Reads the bytes of one segment. Owned by the log thread. */
public interface Segment extends AutoCloseable {
  long number();

  /** The length in bytes. A segment shorter than at its creation is damaged. */
  long length() throws IOException;

  /**
   * Reads from {@code position} on until {@code target} is full or the segment ends. Bytes that
   * were written and not forced are read too.
   *
   * @return the number of bytes read; 0 at or past the end
   */
  int read(long position, ByteBuffer target) throws IOException;

  /**
   * Writes the bytes of this range again and forces the segment. A force alone is not enough: if a
   * force failed in an earlier process, the page cache may hold bytes that never reached the disk,
   * and the kernel does not retry writing them.
   */
  void rewrite(long from, long toExclusive) throws IOException;

  /** Closes the segment without forcing it. */
  @Override
  void close() throws IOException;
}

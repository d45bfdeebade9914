package io.lockstep.raft.journal;

import java.io.IOException;
import java.nio.ByteBuffer;

/** A segment that this process appends to. Owned by the log thread from its first append on. */
public interface AppendableSegment extends Segment {
  /** The maximum size of the next {@link #append}, in bytes. This value never increases. */
  int remaining();

  /**
   * Appends complete records. Once this returns, they can be read and they survive a crash of the
   * process. They survive a power cut only after {@link #force}. Until then, a power cut may lose
   * any part of the bytes that were appended since the last force.
   *
   * @param records a heap buffer with at most {@link #remaining} bytes, a multiple of 8
   * @return the position of the first byte, a multiple of 4
   */
  int append(ByteBuffer records) throws IOException;

  /** Makes all appended records durable. The caller must not retry after a failure. */
  void force() throws IOException;

  /** Allows no more appends. Does not force anything; the segment can still be read. */
  void seal() throws IOException;
}

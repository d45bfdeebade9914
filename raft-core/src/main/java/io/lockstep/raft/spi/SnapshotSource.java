package io.lockstep.raft.spi;

import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Reads a stored snapshot. Owned by one thread. */
public interface SnapshotSource extends ChunkSource, AutoCloseable {
  SnapshotMeta meta();

  /**
   * The next chunk of the state; null at the end, after the digest of the file was checked.
   *
   * @throws UnreadableSnapshotException if the snapshot is damaged
   */
  @Override
  @Nullable Bytes next() throws IOException;

  /**
   * As {@link #next()}, but writes the chunk's length and bytes to {@code target}, which lets an
   * implementation avoid a copy.
   *
   * @return the chunk's length; 0 at the end, where nothing is written
   */
  default int next(ByteWriter target) throws IOException {
    Bytes chunk = next();
    if (chunk == null) {
      return 0;
    }
    target.bytes(chunk);
    return chunk.length();
  }

  @Override
  void close() throws IOException;
}

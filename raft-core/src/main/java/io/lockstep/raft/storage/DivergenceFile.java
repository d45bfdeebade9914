package io.lockstep.raft.storage;

import io.lockstep.raft.StateDigest;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteWriter;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Records that this node's state differs from the state of a majority of the voters. The file is
 * never deleted, because the data directory may contain the wrong state. Owned by the log thread.
 */
public final class DivergenceFile {
  private final CheckedFile file;

  DivergenceFile(CheckedFile file) {
    this.file = file;
  }

  /**
   * Two different states at one index.
   *
   * @param own the digest of this node's state
   * @param majority the digest of a majority's state
   */
  public record Found(StateDigest own, StateDigest majority) {}

  /** Returns the recorded difference, or null if none was ever found. */
  public @Nullable Found load() throws IOException {
    return file.exists() ? file.read(DivergenceFile::decode) : null;
  }

  private static Found decode(ByteReader reader) {
    long index = reader.varint();
    int format = reader.u8();
    return new Found(
        new StateDigest(index, format, reader.i64()), new StateDigest(index, format, reader.i64()));
  }

  /** Saves the difference durably. */
  public void save(Found found) throws IOException {
    StateDigest own = found.own();
    file.write(
        new ByteWriter(64)
            .varint(own.index())
            .u8(own.format())
            .i64(own.hash())
            .i64(found.majority().hash())
            .toBytes());
  }
}

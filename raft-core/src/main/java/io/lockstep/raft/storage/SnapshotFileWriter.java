package io.lockstep.raft.storage;

import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.spi.ChunkSink;
import io.lockstep.raft.storage.SnapshotDirectory.WritableFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Writes a snapshot file into the page cache, and forces it in steps: the log is forced on the same
 * disk, and must not wait long for a force of this file. Owned by one thread.
 */
final class SnapshotFileWriter implements ChunkSink, AutoCloseable {
  private static final int STEP_BYTES = 1 << 20;

  private final SnapshotDirectory directory;
  private final WritableFile file;
  private final SnapshotEncoder encoder;
  private long written;
  private long writtenAtRoomCheck;
  private long forced;

  /** Creates the file. Replaces an existing file with this name. */
  SnapshotFileWriter(SnapshotDirectory directory, String name, SnapshotMeta meta)
      throws IOException {
    this.directory = directory;
    directory.checkRoom(STEP_BYTES);
    this.file = directory.create(name);
    try {
      this.encoder = new SnapshotEncoder(meta, this::write);
    } catch (IOException e) {
      file.close();
      throw e;
    }
  }

  /** Waits for no force. */
  @Override
  public void put(Bytes chunk) throws IOException {
    encoder.put(chunk);
    if (written - writtenAtRoomCheck >= STEP_BYTES) {
      writtenAtRoomCheck = written;
      directory.checkRoom(STEP_BYTES);
    }
  }

  /** Whether enough bytes are unforced for {@link #forceStep}. */
  boolean hasUnforcedStep() {
    return written - forced >= STEP_BYTES;
  }

  void forceStep() throws IOException {
    file.forceRange(forced, forced + STEP_BYTES);
    forced += STEP_BYTES;
  }

  /** Lets the log use the disk after a step. */
  void pause() {
    file.pause();
  }

  /** Completes the file. Its contents survive a power cut when this returns. */
  void finish() throws IOException {
    encoder.finish();
    file.force();
    file.close();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  private void write(ByteBuffer part) throws IOException {
    written += part.remaining();
    file.write(part);
  }
}

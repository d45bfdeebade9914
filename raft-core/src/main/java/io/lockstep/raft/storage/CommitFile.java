package io.lockstep.raft.storage;

import io.lockstep.raft.EntryId;
import io.lockstep.raft.identity.Identity;
import io.lockstep.raft.spi.CommitMark;
import io.lockstep.raft.spi.CommitStore;
import io.lockstep.raft.spi.NoSpaceException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.EnumSet;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Stores the {@link CommitMark} in one sector, which it overwrites in place. Owned by the log
 * thread.
 *
 * <p>The file names the start of the node that wrote it. Earlier versions of the program count
 * their starts too, but ignore this file. So a gap in the numbers reveals a run that the mark does
 * not cover. The checksum includes the storage id, so the file of another directory counts as
 * damaged.
 */
public final class CommitFile implements CommitStore {
  /** The name of the file in the data directory. */
  public static final String NAME = "commit";

  private static final int CONTENT_BYTES = 4 * Long.BYTES + 1;
  private static final int BYTES = CONTENT_BYTES + Integer.BYTES;

  private final Path directory;
  private final Path file;
  private final Disk disk;
  private final long startNumber;
  private final byte[] storage;
  private final CommitMark found;
  private @Nullable FileChannel channel;
  private boolean nameForced;

  /**
   * Reads the file. {@code identity} has the number of this start. It must be durable before any
   * write.
   */
  CommitFile(Path directory, Disk disk, Identity identity) throws IOException {
    this.directory = directory;
    this.file = directory.resolve(NAME);
    this.disk = disk;
    this.startNumber = identity.startNumber();
    this.storage = identity.storage().text().getBytes(StandardCharsets.US_ASCII);
    this.found = read();
  }

  /** Writes the mark of the previous start again, with the number of this start. */
  void carryOver() throws IOException {
    if (found.complete()) {
      // A start that fails early, for example at a port in use, must not leave a gap.
      save(found);
    }
  }

  private CommitMark read() throws IOException {
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes(BYTES);
    } catch (NoSuchFileException missing) {
      return CommitMark.UNKNOWN;
    }
    ByteBuffer fields = ByteBuffer.wrap(bytes);
    if (bytes.length < BYTES || fields.getInt(CONTENT_BYTES) != checksum(bytes)) {
      return CommitMark.UNKNOWN;
    }
    boolean ofPreviousStart = fields.getLong() == startNumber - 1;
    EntryId committed = new EntryId(fields.getLong(), fields.getLong());
    return new CommitMark(committed, fields.getLong(), fields.get() == 1 && ofPreviousStart);
  }

  @Override
  public CommitMark load() {
    return found;
  }

  @Override
  public void save(CommitMark mark) throws IOException {
    try {
      write(mark);
    } catch (IOException failure) {
      throwUnlessFull(failure);
    }
  }

  /**
   * On a copy-on-write file system, overwriting needs space. If there is none, this deletes the
   * file, so that the next start cannot trust an outdated mark.
   */
  @Override
  public void saveForced(CommitMark mark) throws IOException {
    try {
      write(mark).force(false);
      if (!nameForced) {
        disk.forceDirectory(directory);
        nameForced = true;
      }
    } catch (IOException failure) {
      throwUnlessFull(failure);
      close();
      nameForced = false;
      Files.deleteIfExists(file);
      disk.forceDirectory(directory);
    }
  }

  private FileChannel write(CommitMark mark) throws IOException {
    if (channel == null) {
      channel = disk.open(file, EnumSet.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE));
    }
    byte[] bytes = new byte[BYTES];
    ByteBuffer fields =
        ByteBuffer.wrap(bytes)
            .putLong(startNumber)
            .putLong(mark.committed().term())
            .putLong(mark.committed().index())
            .putLong(mark.accessIndex())
            .put((byte) (mark.complete() ? 1 : 0));
    Disk.writeFully(channel, fields.putInt(checksum(bytes)).flip(), 0);
    return channel;
  }

  private void throwUnlessFull(IOException failure) throws IOException {
    if (!(disk.classified(directory, failure) instanceof NoSpaceException)) {
      throw failure;
    }
  }

  private int checksum(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(storage);
    crc.update(bytes, 0, CONTENT_BYTES);
    return (int) crc.getValue();
  }

  void close() throws IOException {
    if (channel != null) {
      channel.close();
      channel = null;
    }
  }
}

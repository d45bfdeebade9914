package io.lockstep.raft.storage;

import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.spi.ChunkSink;
import io.lockstep.raft.spi.SnapshotSource;
import io.lockstep.raft.spi.UnreadableSnapshotException;
import io.lockstep.raft.storage.SnapshotDirectory.ReadableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Reads and checks a snapshot file. Owned by one thread. */
final class SnapshotFileReader implements SnapshotSource {
  /** What a reader compares besides the structure of the file. */
  enum Checks {
    /** They find any damage by a disk, at a small part of the cost of the digest. */
    CHECKSUMS,
    CHECKSUMS_AND_DIGEST
  }

  private final String path;
  private final String advice;
  private final ReadableFile file;
  private final @Nullable MessageDigest digest;
  private final SnapshotMeta meta;

  /**
   * The most recently read chunk. The array is reused, so that sending a large snapshot makes no
   * garbage.
   */
  private byte[] chunk = new byte[0];

  private long position;
  private int chunks;
  private long bytes;
  private boolean ended;

  /**
   * Reads the header. The reader closes the file, also if this fails.
   *
   * @param path names the file in messages
   * @param advice ends the message about a damaged file
   */
  SnapshotFileReader(ReadableFile file, String path, String advice, Checks checks)
      throws IOException {
    this.digest = checks == Checks.CHECKSUMS ? null : SnapshotFormat.digest();
    this.path = path;
    this.advice = advice;
    this.file = file;
    try {
      this.meta = readHeader();
    } catch (Malformed e) {
      file.close();
      throw damaged(e);
    } catch (IOException e) {
      file.close();
      throw e;
    }
  }

  @Override
  public SnapshotMeta meta() {
    return meta;
  }

  @Override
  public @Nullable Bytes next() throws IOException {
    int length = readNext();
    return length == 0 ? null : Bytes.copyOf(chunk, 0, length);
  }

  @Override
  public int next(ByteWriter target) throws IOException {
    int length = readNext();
    if (length > 0) {
      target.varint(length).raw(chunk, 0, length);
    }
    return length;
  }

  /** Reads and checks the rest of the file, without making garbage of its chunks. */
  void verify() throws IOException {
    while (!ended) {
      readNext();
    }
  }

  /** Reads the next chunk into {@link #chunk}; returns its length, 0 at the end. */
  private int readNext() throws IOException {
    if (ended) {
      return 0;
    }
    try {
      byte[] head = read(Integer.BYTES);
      int length = new ByteReader(head, 0, head.length).i32();
      if (length != 0) {
        readChunk(head, length);
        return length;
      }
      readTrailer(head);
      ended = true;
      return 0;
    } catch (Malformed e) {
      throw damaged(e);
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  private SnapshotMeta readHeader() throws IOException {
    byte[] start = read(SnapshotFormat.HEADER_START_BYTES);
    byte[] rest = read(SnapshotFormat.headerRest(start));
    byte[] header = Arrays.copyOf(start, start.length + rest.length);
    System.arraycopy(rest, 0, header, start.length, rest.length);
    addToDigest(header, header.length);
    return SnapshotFormat.meta(header, path);
  }

  private void readChunk(byte[] head, int length) throws IOException {
    if (length < 0 || length > ChunkSink.CHUNK_BYTES_MAX) {
      throw new Malformed("a chunk has " + length + " bytes");
    }
    byte[] crc = read(Integer.BYTES);
    if (chunk.length < length) {
      chunk = new byte[length];
    }
    read(chunk, length);
    int expected = new ByteReader(crc, 0, crc.length).i32();
    if (expected != SnapshotFormat.chunkCrc(chunks, chunk, 0, length)) {
      throw new Malformed("the checksum of chunk " + chunks + " is wrong");
    }
    addToDigest(head, head.length);
    addToDigest(crc, crc.length);
    addToDigest(chunk, length);
    chunks++;
    bytes += length;
  }

  private void addToDigest(byte[] part, int length) {
    if (digest != null) {
      digest.update(part, 0, length);
    }
  }

  private void readTrailer(byte[] head) throws IOException {
    byte[] rest = read(SnapshotFormat.TRAILER_BYTES - head.length);
    byte[] found = Arrays.copyOf(head, SnapshotFormat.TRAILER_BYTES);
    System.arraycopy(rest, 0, found, head.length, rest.length);
    byte[] expected = digest == null ? SnapshotFormat.digestIn(found) : digest.digest();
    if (!Arrays.equals(found, SnapshotFormat.trailer(chunks, bytes, expected))) {
      throw new Malformed("the digest at its end is wrong");
    }
    ByteBuffer more = ByteBuffer.allocate(SnapshotFormat.BLOCK_BYTES + SnapshotFormat.DIGEST_BYTES);
    file.read(more);
    if (more.position() > 0 && !SnapshotFormat.isPadding(more.flip(), position)) {
      throw new Malformed("there are bytes after its end");
    }
  }

  private byte[] read(int length) throws IOException {
    byte[] target = new byte[length];
    read(target, length);
    return target;
  }

  private void read(byte[] target, int length) throws IOException {
    ByteBuffer rest = ByteBuffer.wrap(target, 0, length);
    file.read(rest);
    if (rest.hasRemaining()) {
      throw new Malformed("it is cut short");
    }
    position += length;
  }

  private UnreadableSnapshotException damaged(Malformed e) {
    return UnreadableSnapshotException.damaged(
        "the snapshot "
            + path
            + " is damaged before byte "
            + position
            + ": "
            + e.getMessage()
            + advice);
  }
}

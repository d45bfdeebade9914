package io.lockstep.raft.storage;

import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.codec.SnapshotMetaCodec;
import io.lockstep.raft.spi.UnreadableSnapshotException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * The format of a snapshot file. All numbers are big-endian:
 *
 * <pre>
 * header   magic i32, format i32, length i32, SnapshotMeta, crc i32 of the header so far
 * chunk    length i32 (1 to 1 MiB), crc i32 of the chunk's number, length and bytes, bytes
 * trailer  0 i32, chunk count i32, total chunk bytes i64, SHA-256 of everything before the trailer,
 *          crc i32 of the trailer so far
 * padding  only in a backup that etcdctl saved: zeros up to a multiple of 512 bytes, and a SHA-256
 * </pre>
 *
 * <p>The checksums are CRC32C and show where a file is damaged. The digest covers the whole file.
 * Replicas write the same file at the same index, so their digests can be compared. A later format
 * must keep the layout of the header, so that this program can distinguish a file in that format
 * from a damaged one.
 */
final class SnapshotFormat {
  static final int FORMAT = 1;
  static final int MAGIC = 0x4C53534E;
  static final int HEADER_START_BYTES = 12;
  static final int META_BYTES_MAX = 64 << 10;
  static final int CHUNK_HEAD_BYTES = 8;
  static final int DIGEST_BYTES = 32;
  static final int TRAILER_BYTES = 4 + 4 + 8 + DIGEST_BYTES + 4;
  static final int BLOCK_BYTES = 512;

  private SnapshotFormat() {}

  static byte[] header(SnapshotMeta meta) {
    ByteWriter body = new ByteWriter(128);
    SnapshotMetaCodec.encode(meta, body);
    ByteWriter header = new ByteWriter(16 + body.size());
    header.i32(MAGIC).i32(FORMAT).i32(body.size()).raw(body.array(), 0, body.size());
    return header.i32(crc(header.array(), 0, header.size())).toArray();
  }

  /**
   * The length of the rest of the header.
   *
   * @param start the first {@link #HEADER_START_BYTES} of the header
   */
  static int headerRest(byte[] start) {
    ByteReader in = new ByteReader(start, 0, start.length);
    if (in.i32() != MAGIC) {
      throw new Malformed("it does not begin like a snapshot");
    }
    in.i32();
    int length = in.i32();
    if (length <= 0 || length > META_BYTES_MAX) {
      throw new Malformed("its header has " + length + " bytes");
    }
    return length + Integer.BYTES;
  }

  /** Decodes a complete header; {@code name} is the name of the file, for messages. */
  static SnapshotMeta meta(byte[] header, String name) throws IOException {
    int end = header.length - Integer.BYTES;
    if (new ByteReader(header, end, header.length).i32() != crc(header, 0, end)) {
      throw new Malformed("the header's checksum is wrong");
    }
    int format = new ByteReader(header, 4, 8).i32();
    if (format != FORMAT) {
      throw UnreadableSnapshotException.newer("the snapshot " + name, format, FORMAT);
    }
    ByteReader in = new ByteReader(header, HEADER_START_BYTES, end);
    SnapshotMeta meta = SnapshotMetaCodec.decode(in);
    in.end();
    return meta;
  }

  static int chunkCrc(int number, byte[] bytes, int from, int length) {
    CRC32C crc = new CRC32C();
    update(crc, number);
    update(crc, length);
    crc.update(bytes, from, length);
    return (int) crc.getValue();
  }

  static byte[] trailer(int chunks, long bytes, byte[] digest) {
    ByteWriter trailer = new ByteWriter(TRAILER_BYTES);
    trailer.i32(0).i32(chunks).i64(bytes).raw(digest, 0, digest.length);
    return trailer.i32(crc(trailer.array(), 0, trailer.size())).toArray();
  }

  static byte[] digestIn(byte[] trailer) {
    int end = TRAILER_BYTES - Integer.BYTES;
    return Arrays.copyOfRange(trailer, end - DIGEST_BYTES, end);
  }

  /**
   * Whether {@code rest} is the padding of a file whose trailer ends at {@code position}. The
   * SHA-256 in it needs no check, because the trailer covers the same data.
   */
  static boolean isPadding(ByteBuffer rest, long position) {
    int zeros = Math.floorMod(-position, BLOCK_BYTES);
    return rest.remaining() == zeros + DIGEST_BYTES
        && rest.slice(0, zeros).equals(ByteBuffer.allocate(zeros));
  }

  static MessageDigest digest() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }

  private static int crc(byte[] bytes, int from, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, from, length);
    return (int) crc.getValue();
  }

  private static void update(CRC32C crc, int value) {
    for (int shift = 24; shift >= 0; shift -= 8) {
      crc.update(value >>> shift);
    }
  }
}

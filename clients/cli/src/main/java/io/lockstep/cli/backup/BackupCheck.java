package io.lockstep.cli.backup;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Text;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;

/**
 * Checks that a backup is complete and unchanged, without decoding the state in it. The format is
 * that of a node's snapshot files, in big-endian numbers:
 *
 * <pre>
 * header   magic i32, format i32, length i32, bytes, CRC32C i32 of the header so far
 * chunk    length i32 (1 to 1 MiB), CRC32C i32, bytes
 * trailer  0 i32, chunk count i32, total chunk bytes i64, SHA-256 of everything before the trailer,
 *          CRC32C i32 of the trailer so far
 * padding  only in a backup that etcdctl saved: zeros up to a multiple of 512 bytes, and a SHA-256
 * </pre>
 */
final class BackupCheck {
  private static final int MAGIC = 0x4C53534E;
  private static final int FORMAT = 1;
  private static final int PART_BYTES_MAX = 1 << 20;
  private static final int TRAILER_BYTES = 52;
  private static final int BLOCK_BYTES = 512;
  private static final int DIGEST_BYTES = 32;

  /** Takes the bytes of a backup. */
  interface Sink {
    void write(byte[] bytes) throws IOException;
  }

  private final InputStream in;
  private final Sink copy;
  private final String name;
  private final MessageDigest digest = sha256();
  private final AtomicLong position = new AtomicLong();

  /**
   * Prepares the check of one backup.
   *
   * @param copy gets all bytes that are read
   * @param name names the backup in messages
   */
  BackupCheck(InputStream in, Sink copy, String name) {
    this.in = in;
    this.copy = copy;
    this.name = name;
  }

  /** The number of bytes read so far. Callable from any thread. */
  long position() {
    return position.get();
  }

  /** Reads the backup to its end. Throws {@link CommandException} if it is not intact. */
  void run() throws IOException {
    readHeader();
    int chunks = 0;
    long bytes = 0;
    for (ByteBuffer head = read(4); head.getInt(0) != 0; head = read(4)) {
      digest.update(head);
      digest.update(read(4 + checked(head.getInt(0))));
      chunks++;
      bytes += head.getInt(0);
    }
    ByteBuffer expected = ByteBuffer.allocate(TRAILER_BYTES);
    expected.putInt(0).putInt(chunks).putLong(bytes).put(digest.digest());
    expected.putInt(crc(expected.array(), TRAILER_BYTES - 4));
    if (!read(TRAILER_BYTES - 4).equals(expected.position(4))) {
      throw damaged("its checksum is wrong");
    }
    byte[] rest = in.readNBytes(BLOCK_BYTES + DIGEST_BYTES);
    if (rest.length > 0 && !isPadding(rest)) {
      throw damaged("more bytes follow its end");
    }
  }

  private boolean isPadding(byte[] rest) {
    int zeros = Math.floorMod(-position(), BLOCK_BYTES);
    return rest.length == zeros + DIGEST_BYTES
        && ByteBuffer.wrap(rest, 0, zeros).equals(ByteBuffer.allocate(zeros));
  }

  private void readHeader() throws IOException {
    ByteBuffer start = read(12);
    if (start.getInt(0) != MAGIC) {
      throw CommandException.refused(
          name
              + " is not a backup of Lockstep: unpack or decrypt it, or take one with"
              + " 'lockstep backup save'");
    }
    int length = checked(start.getInt(8));
    ByteBuffer header = ByteBuffer.allocate(16 + length).put(start).put(read(length + 4));
    if (header.getInt(12 + length) != crc(header.array(), 12 + length)) {
      throw damaged("the checksum of its header is wrong");
    }
    if (start.getInt(4) != FORMAT) {
      throw CommandException.refused(
          name + " has the format " + start.getInt(4) + ": use a newer version of lockstep");
    }
    digest.update(header.array());
  }

  private int checked(int length) {
    if (length <= 0 || length > PART_BYTES_MAX) {
      throw damaged("the length before byte " + position() + " is not possible");
    }
    return length;
  }

  private ByteBuffer read(int length) throws IOException {
    byte[] bytes = new byte[length];
    int count = in.readNBytes(bytes, 0, length);
    position.addAndGet(count);
    if (count < length) {
      throw CommandException.refused(
          name
              + " is incomplete, it ends after "
              + Text.count(position(), "byte")
              + ": copy or take it again");
    }
    copy.write(bytes);
    return ByteBuffer.wrap(bytes);
  }

  private CommandException damaged(String cause) {
    return CommandException.refused(name + " is damaged, " + cause + ": copy or take it again");
  }

  private static int crc(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }
}

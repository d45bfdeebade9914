package io.lockstep.raft.peer;

import java.util.zip.CRC32C;

/**
 * The checksum of a frame: CRC32C over the session, the number of the frame on its connection, and
 * the frame's length, kind and payload. The session and the frame number are not part of the frame,
 * so the check also detects frames that are repeated, missing, out of order, or from another
 * connection. Not thread-safe.
 */
final class FrameChecksum {
  private final CRC32C crc = new CRC32C();
  private final byte[] prefix = new byte[16];

  /** The checksum of the frame at {@code start}, whose length field holds {@code length}. */
  int of(long session, long number, byte[] array, int start, int length) {
    put(0, session);
    put(8, number);
    crc.reset();
    crc.update(prefix, 0, prefix.length);
    crc.update(array, start, 4);
    crc.update(array, start + FrameReader.HEADER_BYTES, length);
    return (int) crc.getValue();
  }

  private void put(int position, long value) {
    for (int i = 0; i < 8; i++) {
      prefix[position + i] = (byte) (value >>> 56 - 8 * i);
    }
  }
}

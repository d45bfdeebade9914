package io.lockstep.raft.bytes;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Reads a big-endian binary encoding. Never reads past the end, and throws {@link Malformed} for an
 * invalid length before it allocates memory. Not thread-safe.
 */
public final class ByteReader {
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private final byte[] array;
  private final int end;
  private int position;

  /** Thrown if the bytes do not follow the format. */
  public static final class Malformed extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public Malformed(String message) {
      super(message);
    }
  }

  public ByteReader(byte[] array, int from, int toExclusive) {
    this.array = array;
    this.position = from;
    this.end = toExclusive;
  }

  public ByteReader(Bytes bytes) {
    this(bytes.shared(), 0, bytes.length());
  }

  public int u8() {
    need(1);
    return array[position++] & 0xff;
  }

  public boolean bool() {
    int value = u8();
    if (value > 1) {
      throw new Malformed("a boolean is 0 or 1, not " + value);
    }
    return value == 1;
  }

  public int i32() {
    need(4);
    int value = (int) INT.get(array, position);
    position += 4;
    return value;
  }

  public long i64() {
    need(8);
    long value = (long) LONG.get(array, position);
    position += 8;
    return value;
  }

  public long varint() {
    long value = 0;
    for (int shift = 0; shift < 63; shift += 7) {
      int next = u8();
      value |= (long) (next & 0x7f) << shift;
      if (next < 0x80) {
        if (next == 0 && shift > 0) {
          throw new Malformed("a multi-byte varint must not end in a zero byte");
        }
        return value;
      }
    }
    throw new Malformed("a varint is at most nine bytes");
  }

  /**
   * Reads the number of elements that follow. Each element takes at least one byte, so a number
   * greater than {@link #remaining} is malformed.
   */
  public int count() {
    long count = varint();
    if (count > remaining()) {
      throw new Malformed("count " + count + " with " + remaining() + " bytes left");
    }
    return (int) count;
  }

  public Bytes bytes() {
    int length = count();
    Bytes value = Bytes.copyOf(array, position, position + length);
    position += length;
    return value;
  }

  /**
   * Skips what {@link #bytes} would read, if that equals {@code expected}. Allocates nothing.
   *
   * @param expected shorter than 128 bytes, so that its length takes one byte
   */
  public boolean skipBytes(Bytes expected) {
    int length = expected.length();
    int from = position + 1;
    boolean found =
        length < remaining()
            && array[position] == length
            && Arrays.equals(array, from, from + length, expected.shared(), 0, length);
    if (found) {
      position = from + length;
    }
    return found;
  }

  public String text() {
    int length = count();
    String value = new String(array, position, length, StandardCharsets.UTF_8);
    position += length;
    return value;
  }

  public int remaining() {
    return end - position;
  }

  /** Throws {@link Malformed} if any bytes remain. */
  public void end() {
    if (position != end) {
      throw new Malformed(remaining() + " bytes too many");
    }
  }

  private void need(int length) {
    if (end - position < length) {
      throw new Malformed("cut short: " + length + " bytes wanted, " + remaining() + " left");
    }
  }
}

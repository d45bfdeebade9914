package io.lockstep.raft.bytes;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Writes a big-endian binary encoding into an array that grows. Not thread-safe. The counterpart of
 * {@link ByteReader}.
 */
public final class ByteWriter {
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private byte[] array;
  private int size;

  public ByteWriter(int capacity) {
    array = new byte[Math.max(16, capacity)];
  }

  public ByteWriter u8(int value) {
    reserve(1);
    array[size++] = (byte) value;
    return this;
  }

  public ByteWriter bool(boolean value) {
    return u8(value ? 1 : 0);
  }

  public ByteWriter i32(int value) {
    reserve(4);
    INT.set(array, size, value);
    size += 4;
    return this;
  }

  public ByteWriter i64(long value) {
    reserve(8);
    LONG.set(array, size, value);
    size += 8;
    return this;
  }

  /** Writes an unsigned LEB128 number; {@code value} must not be negative. */
  public ByteWriter varint(long value) {
    if (value < 0) {
      throw new IllegalArgumentException("a varint must not be negative: " + value);
    }
    long remaining = value;
    while (remaining >= 0x80) {
      u8((int) (remaining & 0x7f | 0x80));
      remaining >>>= 7;
    }
    return u8((int) remaining);
  }

  /** Writes the length as a varint, then the bytes. */
  public ByteWriter bytes(Bytes value) {
    return varint(value.length()).raw(value, 0, value.length());
  }

  /** Writes the length in bytes as a varint, then the text as UTF-8. */
  public ByteWriter text(String value) {
    byte[] encoded = value.getBytes(StandardCharsets.UTF_8);
    varint(encoded.length);
    return raw(encoded, 0, encoded.length);
  }

  /** Writes bytes without a length prefix. */
  public ByteWriter raw(byte[] source, int from, int length) {
    reserve(length);
    System.arraycopy(source, from, array, size, length);
    size += length;
    return this;
  }

  /** Writes a part of {@code source} without a length prefix. */
  public ByteWriter raw(Bytes source, int from, int length) {
    reserve(length);
    source.copyTo(from, array, size, length);
    size += length;
    return this;
  }

  /** Overwrites four bytes that were written before, for example to fill in a length afterwards. */
  public ByteWriter patchI32(int position, int value) {
    INT.set(array, position, value);
    return this;
  }

  public int size() {
    return size;
  }

  /** The backing array; valid up to {@link #size} and until the next write. */
  public byte[] array() {
    return array;
  }

  public byte[] toArray() {
    return Arrays.copyOf(array, size);
  }

  public Bytes toBytes() {
    return Bytes.wrap(toArray());
  }

  /** Discards the contents and keeps the capacity. */
  public void clear() {
    size = 0;
  }

  private void reserve(int more) {
    if (array.length - size < more) {
      array = Arrays.copyOf(array, Math.max(array.length * 2, Math.addExact(size, more)));
    }
  }
}

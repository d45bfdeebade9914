package io.lockstep.raft.bytes;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** An immutable byte string, ordered as unsigned bytes. */
public final class Bytes implements Comparable<Bytes> {
  public static final Bytes EMPTY = new Bytes(new byte[0]);

  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private static final int WORDWISE_BYTES_MAX = 64;

  private final byte[] array;
  private int hash;

  private Bytes(byte[] array) {
    this.array = array;
  }

  /** Wraps {@code array} without a copy: the caller must not change the array afterwards. */
  public static Bytes wrap(byte[] array) {
    return array.length == 0 ? EMPTY : new Bytes(array);
  }

  public static Bytes copyOf(byte[] array, int from, int toExclusive) {
    return wrap(Arrays.copyOfRange(array, from, toExclusive));
  }

  public static Bytes utf8(String text) {
    return wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  public int length() {
    return array.length;
  }

  public boolean isEmpty() {
    return array.length == 0;
  }

  public byte at(int position) {
    return array[position];
  }

  /** The eight bytes from {@code position} on, with the most significant one first. */
  public long longAt(int position) {
    return (long) LONGS.get(array, position);
  }

  /** A copy that the caller may change. */
  public byte[] toArray() {
    return array.clone();
  }

  /** Copies all bytes into {@code target} from {@code position} on. */
  public void copyTo(byte[] target, int position) {
    System.arraycopy(array, 0, target, position, array.length);
  }

  /** A read-only view; the bytes are not copied. */
  public ByteBuffer asBuffer() {
    return ByteBuffer.wrap(array).asReadOnlyBuffer();
  }

  /** The text, with replacement characters where the bytes are not UTF-8. */
  public String utf8() {
    return new String(array, StandardCharsets.UTF_8);
  }

  public boolean startsWith(Bytes prefix) {
    return array.length >= prefix.array.length
        && Arrays.equals(array, 0, prefix.array.length, prefix.array, 0, prefix.array.length);
  }

  /** The length of the common prefix. The first {@code known} bytes must be equal. */
  public int commonLength(Bytes other, int known) {
    int mismatch =
        Arrays.mismatch(array, known, array.length, other.array, known, other.array.length);
    return mismatch < 0 ? array.length : known + mismatch;
  }

  /** As {@link #compareTo}, but in constant time, because the {@link #commonLength} is known. */
  public int compareAfter(Bytes other, int commonLength) {
    return commonLength == Math.min(array.length, other.array.length)
        ? array.length - other.array.length
        : Byte.compareUnsigned(array[commonLength], other.array[commonLength]);
  }

  /** The backing array. Callers must not modify it. */
  byte[] shared() {
    return array;
  }

  public Bytes slice(int from, int toExclusive) {
    return from == 0 && toExclusive == array.length ? this : copyOf(array, from, toExclusive);
  }

  /**
   * Compares eight bytes at a time. For the length of most keys this is faster than the call of the
   * vector routine behind {@link Arrays#compareUnsigned(byte[], byte[])}.
   */
  @Override
  public int compareTo(Bytes other) {
    int last = Math.min(array.length, other.array.length) - Long.BYTES;
    if (last < 0 || last > WORDWISE_BYTES_MAX - Long.BYTES) {
      return Arrays.compareUnsigned(array, other.array);
    }
    // The last word may overlap the one before it.
    for (int at = 0; ; at = Math.min(at + Long.BYTES, last)) {
      long mine = longAt(at);
      long theirs = other.longAt(at);
      if (mine != theirs) {
        return Long.compareUnsigned(mine, theirs);
      }
      if (at == last) {
        return array.length - other.array.length;
      }
    }
  }

  @Override
  public boolean equals(Object other) {
    return this == other || other instanceof Bytes b && Arrays.equals(array, b.array);
  }

  @Override
  public int hashCode() {
    if (hash == 0) {
      hash = Arrays.hashCode(array);
    }
    return hash;
  }

  /** Shows printable ASCII as is, and other bytes as {@code \xNN}. */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder(array.length);
    for (byte b : array) {
      if (b >= 0x20 && b < 0x7f) {
        text.append((char) b);
      } else {
        text.append("\\x")
            .append(Character.forDigit(b >> 4 & 0xf, 16))
            .append(Character.forDigit(b & 0xf, 16));
      }
    }
    return text.toString();
  }
}

package io.lockstep.raft.bytes;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An immutable byte string, ordered as unsigned bytes. */
public sealed class Bytes implements Comparable<Bytes> permits PagedBytes {
  public static final Bytes EMPTY = new Bytes(new byte[0]);

  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private static final int WORDWISE_BYTES_MAX = 64;

  /** Null in {@link PagedBytes}. A test for null is faster than a virtual call. */
  private final byte @Nullable [] array;

  private int hash;

  Bytes(byte @Nullable [] array) {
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

  /** Returns the same bytes in a form for keeping: a large array is split into pages. */
  public final Bytes paged() {
    return array == null || array.length <= PagedBytes.WHOLE_BYTES_MAX
        ? this
        : new PagedBytes(array);
  }

  /** The pieces that {@link #asBuffer} can show without a copy. */
  public final List<Bytes> pieces() {
    return array == null ? pages().all : List.of(this);
  }

  private PagedBytes pages() {
    return (PagedBytes) this;
  }

  public final int length() {
    return array == null ? pages().totalLength : array.length;
  }

  public final boolean isEmpty() {
    return length() == 0;
  }

  public final byte at(int position) {
    return array == null ? pages().byteInPage(position) : array[position];
  }

  /** The eight bytes from {@code position} on, with the most significant one first. */
  public final long longAt(int position) {
    return array == null ? pages().longInPages(position) : (long) LONGS.get(array, position);
  }

  /** A copy that the caller may change. */
  public final byte[] toArray() {
    return array == null ? shared() : array.clone();
  }

  /** Copies all bytes into {@code target} from {@code position} on. */
  public final void copyTo(byte[] target, int position) {
    copyTo(0, target, position, length());
  }

  /** Copies {@code count} bytes, beginning with the byte {@code from}. */
  public final void copyTo(int from, byte[] target, int position, int count) {
    if (array == null) {
      pages().copyFromPages(from, target, position, count);
    } else {
      System.arraycopy(array, from, target, position, count);
    }
  }

  /** A read-only view. Only {@link #paged} bytes are copied. */
  public final ByteBuffer asBuffer() {
    return ByteBuffer.wrap(shared()).asReadOnlyBuffer();
  }

  /** The text, with replacement characters where the bytes are not UTF-8. */
  public final String utf8() {
    return new String(shared(), StandardCharsets.UTF_8);
  }

  public final boolean startsWith(Bytes prefix) {
    return length() >= prefix.length()
        && Arrays.equals(shared(), 0, prefix.length(), prefix.shared(), 0, prefix.length());
  }

  /** The length of the common prefix. The first {@code known} bytes must be equal. */
  public final int commonLength(Bytes other, int known) {
    if (array == null || other.array == null) {
      return PagedBytes.commonLengthOf(this, other, known);
    }
    int mismatch =
        Arrays.mismatch(shared(), known, length(), other.shared(), known, other.length());
    return mismatch < 0 ? length() : known + mismatch;
  }

  /** As {@link #compareTo}, but in constant time, because the {@link #commonLength} is known. */
  public final int compareAfter(Bytes other, int commonLength) {
    return commonLength == Math.min(length(), other.length())
        ? length() - other.length()
        : Byte.compareUnsigned(at(commonLength), other.at(commonLength));
  }

  /** The backing array, or a copy of the pages. Callers must not modify it. */
  final byte[] shared() {
    return array == null ? copyOfRange(0, length()) : array;
  }

  private byte[] copyOfRange(int from, int toExclusive) {
    byte[] copy = new byte[toExclusive - from];
    copyTo(from, copy, 0, copy.length);
    return copy;
  }

  public final Bytes slice(int from, int toExclusive) {
    return from == 0 && toExclusive == length() ? this : wrap(copyOfRange(from, toExclusive));
  }

  /**
   * Compares eight bytes at a time. For the length of most keys this is faster than the call of the
   * vector routine behind {@link Arrays#compareUnsigned(byte[], byte[])}.
   */
  @Override
  public final int compareTo(Bytes other) {
    if (array == null || other.array == null) {
      return compareAfter(other, commonLength(other, 0));
    }
    int last = Math.min(length(), other.length()) - Long.BYTES;
    if (last < 0 || last > WORDWISE_BYTES_MAX - Long.BYTES) {
      return Arrays.compareUnsigned(shared(), other.shared());
    }
    // The last word may overlap the one before it.
    for (int at = 0; ; at = Math.min(at + Long.BYTES, last)) {
      long mine = longAt(at);
      long theirs = other.longAt(at);
      if (mine != theirs) {
        return Long.compareUnsigned(mine, theirs);
      }
      if (at == last) {
        return length() - other.length();
      }
    }
  }

  @Override
  public final boolean equals(Object other) {
    return this == other || other instanceof Bytes b && hasSameBytes(b);
  }

  private boolean hasSameBytes(Bytes other) {
    return array != null && other.array != null
        ? Arrays.equals(array, other.array)
        : length() == other.length() && commonLength(other, 0) == length();
  }

  @Override
  public final int hashCode() {
    if (hash == 0) {
      hash = Arrays.hashCode(shared());
    }
    return hash;
  }

  /** Shows printable ASCII as is, and other bytes as {@code \xNN}. */
  @Override
  public final String toString() {
    StringBuilder text = new StringBuilder(length());
    for (byte b : shared()) {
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

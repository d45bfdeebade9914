package io.lockstep.frontend.request;

import io.lockstep.raft.bytes.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;

/**
 * Writes JSON directly as UTF-8 bytes. The writer adds the commas; the caller closes each object
 * and array that it opens. Strings are escaped so that the text fits on one line. Not thread-safe.
 * {@link #clear} makes the writer empty and keeps its memory.
 *
 * <p>Jackson's generator is slower for keys and plain values. See docs/adr/0054-frontend.md.
 */
public final class JsonWriter {
  private static final byte[] HEX = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);
  private static final int KEPT_BYTES_MAX = 1 << 20;
  private static final int DELETE = 0x7f;

  /** Repeats a byte eight times if it is multiplied by that byte. */
  private static final long EACH_BYTE = 0x0101010101010101L;

  /** Room for the fields behind a large value, so that they do not double the array. */
  private static final int SPARE_BYTES = 1 << 10;

  private byte[] array;
  private int size;

  /** Whether the next name or value needs a comma before it. */
  private boolean comma;

  public JsonWriter(int capacity) {
    array = new byte[Math.max(64, capacity)];
  }

  /** Opens an object. */
  public JsonWriter begin() {
    return open('{');
  }

  /** Closes an object. */
  public JsonWriter end() {
    return close('}');
  }

  /** Opens an array. */
  public JsonWriter beginArray() {
    return open('[');
  }

  /** Closes an array. */
  public JsonWriter endArray() {
    return close(']');
  }

  /** Writes a field name. {@code name} must be ASCII and must not need escaping. */
  public JsonWriter name(String name) {
    writeSeparator();
    put((byte) '"');
    ascii(name);
    put((byte) '"');
    put((byte) ':');
    comma = false;
    return this;
  }

  public JsonWriter field(String name, String value) {
    return name(name).value(value);
  }

  public JsonWriter field(String name, long value) {
    return name(name).value(value);
  }

  public JsonWriter field(String name, boolean value) {
    return name(name).value(value);
  }

  /** Writes a field whose value is null. */
  public JsonWriter fieldNull(String name) {
    return name(name).literal("null");
  }

  public JsonWriter value(long value) {
    return literal(Long.toString(value));
  }

  public JsonWriter value(boolean value) {
    return literal(Boolean.toString(value));
  }

  /** Writes a string. Half of a surrogate pair becomes the replacement character. */
  public JsonWriter value(String value) {
    return utf8(Bytes.utf8(Utf8.encodable(value) ? value : value.replaceAll("\\p{Cs}", "\ufffd")));
  }

  /** Writes UTF-8 bytes as a string. The caller has checked that they are valid. */
  public JsonWriter utf8(Bytes text) {
    open('"').reserve(text.length());
    for (Bytes piece : text.pieces()) {
      writePiece(piece);
    }
    return close('"');
  }

  /**
   * Writes a key or name as text. If it is not UTF-8, writes it as URL-safe base64, in a field with
   * the suffix {@code _b64}.
   */
  public JsonWriter key(String name, Bytes key) {
    if (Utf8.valid(key)) {
      return name(name).utf8(key);
    }
    return field(
        name + "_b64", Base64.getUrlEncoder().withoutPadding().encodeToString(key.toArray()));
  }

  /**
   * Writes the field {@code value} as text. If it is not UTF-8, writes {@code value_base64}
   * instead.
   */
  public JsonWriter content(Bytes value) {
    if (Utf8.valid(value)) {
      return name("value").utf8(value);
    }
    return name("value_base64").base64(value);
  }

  /** Writes bytes as a base64 string. */
  public JsonWriter base64(Bytes value) {
    byte[] text = Base64.getEncoder().encode(value.toArray());
    open('"').bytes(text, text.length);
    return close('"');
  }

  /** Writes the JSON of another writer as a value. */
  public JsonWriter raw(JsonWriter other) {
    writeSeparator();
    bytes(other.array, other.size);
    comma = true;
    return this;
  }

  /** Writes the first {@code length} bytes of {@code json}, which are one JSON value. */
  public JsonWriter raw(Bytes json, int length) {
    writeSeparator();
    reserve(length);
    json.copyTo(0, array, size, length);
    size += length;
    comma = true;
    return this;
  }

  /** Writes ASCII text that is not part of a JSON value, such as line ends between values. */
  public JsonWriter plain(String ascii) {
    ascii(ascii);
    comma = false;
    return this;
  }

  public int size() {
    return size;
  }

  /**
   * Returns the internal buffer without copying it. Only the first {@link #size} bytes are valid,
   * and only until the writer is next modified.
   */
  public byte[] array() {
    return array;
  }

  public byte[] toArray() {
    return Arrays.copyOf(array, size);
  }

  /** Removes the text, and continues as if it were still there. */
  public void removeWritten() {
    size = 0;
  }

  /** Removes the text. Releases the memory if it has become too large. */
  public JsonWriter clear() {
    if (array.length > KEPT_BYTES_MAX) {
      array = new byte[4096];
    }
    size = 0;
    comma = false;
    return this;
  }

  @Override
  public String toString() {
    return new String(array, 0, size, StandardCharsets.UTF_8);
  }

  private JsonWriter literal(String text) {
    writeSeparator();
    ascii(text);
    comma = true;
    return this;
  }

  private JsonWriter open(char bracket) {
    writeSeparator();
    put((byte) bracket);
    comma = false;
    return this;
  }

  private JsonWriter close(char bracket) {
    put((byte) bracket);
    comma = true;
    return this;
  }

  private void writeSeparator() {
    if (comma) {
      put((byte) ',');
      comma = false;
    }
  }

  /** Copies the words of eight bytes that need no escape, and writes the others byte by byte. */
  private void writePiece(Bytes piece) {
    int length = piece.length();
    for (int at = 0; at < length; ) {
      int end = at;
      while (end <= length - Long.BYTES && isPlain(piece.longAt(end))) {
        end += Long.BYTES;
      }
      if (end > at) {
        reserve(end - at);
        piece.copyTo(at, array, size, end - at);
        size += end - at;
      }
      at = Math.min(length, end + Long.BYTES);
      for (int i = end; i < at; i++) {
        writeEscaped(piece.at(i));
      }
    }
  }

  private static boolean isPlain(long word) {
    long escaped =
        below(word, ' ')
            | below(word ^ EACH_BYTE * '"', 1)
            | below(word ^ EACH_BYTE * '\\', 1)
            | below(word ^ EACH_BYTE * DELETE, 1);
    return escaped == 0;
  }

  /** Is 0 unless a byte of the word is less than {@code limit}, which is at most 128. */
  private static long below(long word, int limit) {
    return (word - EACH_BYTE * limit) & ~word & EACH_BYTE << 7;
  }

  private void writeEscaped(byte b) {
    if (b < 0 || b >= ' ' && b != '"' && b != '\\' && b != DELETE) {
      put(b);
      return;
    }
    put((byte) '\\');
    switch (b) {
      case '"', '\\' -> put(b);
      case '\n' -> put((byte) 'n');
      case '\r' -> put((byte) 'r');
      case '\t' -> put((byte) 't');
      default -> {
        ascii("u00");
        put(HEX[b >> 4 & 0xf]);
        put(HEX[b & 0xf]);
      }
    }
  }

  private void ascii(String text) {
    int length = text.length();
    reserve(length);
    for (int i = 0; i < length; i++) {
      array[size + i] = (byte) text.charAt(i);
    }
    size += length;
  }

  private void bytes(byte[] source, int length) {
    reserve(length);
    System.arraycopy(source, 0, array, size, length);
    size += length;
  }

  private void put(byte b) {
    reserve(1);
    array[size++] = b;
  }

  private void reserve(int more) {
    if (array.length - size < more) {
      int needed = Math.addExact(size, more);
      array =
          Arrays.copyOf(
              array,
              needed > array.length * 2 ? Math.addExact(needed, SPARE_BYTES) : array.length * 2);
    }
  }
}

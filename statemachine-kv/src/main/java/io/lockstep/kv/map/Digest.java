package io.lockstep.kv.map;

import io.lockstep.raft.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A 64-bit hash over a sequence of fields. The same fields give the same hash in every process. It
 * finds accidental differences between replicas, but does not resist an attacker. Not thread-safe.
 */
public final class Digest {
  private static final long STEP = 0x9e3779b97f4a7c15L;

  private static final int LARGE_BYTES = 4096;

  private long state;

  public Digest(long seed) {
    state = mixed(seed + STEP);
  }

  public Digest add(long value) {
    state = mixed(state ^ value) + STEP;
    return this;
  }

  public Digest add(boolean value) {
    return add(value ? 1 : 2);
  }

  public Digest add(Bytes value) {
    add(value.length());
    if (value.length() < LARGE_BYTES) {
      return add(addWords(value));
    }
    long rest = 0;
    for (Bytes piece : value.pieces()) {
      rest = addWords(piece); // Only the last piece has a rest.
    }
    return add(rest);
  }

  /** Adds the complete words of eight bytes, and returns the rest. */
  private long addWords(Bytes value) {
    int length = value.length();
    int position = 0;
    for (; position <= length - Long.BYTES; position += Long.BYTES) {
      add(value.longAt(position));
    }
    long rest = 0;
    for (; position < length; position++) {
      rest = rest << Byte.SIZE | value.at(position) & 0xff;
    }
    return rest;
  }

  public Digest add(String value) {
    add(value.length());
    for (int i = 0; i < value.length(); i++) {
      add(value.charAt(i));
    }
    return this;
  }

  /** Null hashes differently from every value. */
  public Digest addNullable(@Nullable Digestible value) {
    return value == null ? add(false) : add(true).add(value.digestText());
  }

  public long value() {
    return mixed(state);
  }

  private static long mixed(long value) {
    long mixed = (value ^ value >>> 30) * 0xbf58476d1ce4e5b9L;
    mixed = (mixed ^ mixed >>> 27) * 0x94d049bb133111ebL;
    return mixed ^ mixed >>> 31;
  }
}

package io.lockstep.kv.command;

import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.spi.ItemReader;
import io.lockstep.raft.spi.ItemWriter;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Encodings of the fields that the tables of a snapshot share. */
public final class Fields {
  /**
   * The greatest value that {@link #number} accepts. The sum of two such numbers fits into a long.
   */
  private static final long NUMBER_MAX = 1L << 61;

  private Fields() {}

  /** Reads an index, a revision, a cluster time or a size. */
  public static long number(ByteReader in) {
    return FieldCodec.number(in, NUMBER_MAX);
  }

  /** Writes the number of the items that follow. */
  public static void writeCount(ItemWriter out, long count) throws IOException {
    out.begin().varint(count);
    out.end();
  }

  /**
   * Reads the number of the items that follow. A damaged number can be huge, so do not allocate
   * memory for that many items.
   */
  public static long readCount(ItemReader in) throws IOException {
    ByteReader item = in.next();
    long count = number(item);
    item.end();
    return count;
  }

  /**
   * Checks that {@code next} is greater than {@code last}, and returns it. Pass null as {@code
   * last} for the first item.
   */
  public static <T extends Comparable<? super T>> T ascending(@Nullable T last, T next) {
    if (last != null && last.compareTo(next) >= 0) {
      throw new Malformed("items are not in ascending order");
    }
    return next;
  }

  /** The code of an enum constant: its position in {@code constants}, from 1. */
  public static <E extends Enum<E>> int code(List<E> constants, E constant) {
    return constants.indexOf(constant) + 1;
  }

  /** Reads a {@link #code}. */
  public static <E extends Enum<E>> E constant(List<E> constants, ByteReader in) {
    int code = in.u8();
    if (code < 1 || code > constants.size()) {
      throw new Malformed("unknown " + constants.getFirst().getDeclaringClass() + " " + code);
    }
    return constants.get(code - 1);
  }

  public static Bytes key(ByteReader in) {
    Bytes key = FieldCodec.bytes(in, Limits.KEY_BYTES_MAX);
    if (key.isEmpty()) {
      throw new Malformed("a key is empty");
    }
    return key;
  }

  /** Reads the name of a lock or another object that is not a key. */
  public static Bytes name(ByteReader in) {
    Bytes name = in.bytes();
    checkName(name);
    return name;
  }

  /** Throws {@link Malformed} if no object can have this name. */
  public static void checkName(Bytes name) {
    if (name.isEmpty() || name.length() > Limits.NAME_BYTES_MAX) {
      throw new Malformed("a name has " + name.length() + " bytes");
    }
  }

  public static NodeId node(ByteReader in) {
    try {
      return new NodeId(FieldCodec.text(in));
    } catch (IllegalArgumentException e) {
      throw new Malformed("invalid node id: " + e.getMessage());
    }
  }

  /** Reads the URL at which clients reach a member. */
  public static String address(ByteReader in) {
    String text = FieldCodec.text(in);
    if (text.length() > ClientAddress.CHARACTERS_MAX) {
      throw new Malformed("a client URL has " + text.length() + " characters");
    }
    return text;
  }

  public static void write(ByteWriter out, @Nullable LeaseId lease) {
    out.bool(lease != null);
    if (lease != null) {
      FieldCodec.write(out, lease);
    }
  }

  public static @Nullable LeaseId lease(ByteReader in) {
    return in.bool() ? FieldCodec.leaseId(in) : null;
  }
}

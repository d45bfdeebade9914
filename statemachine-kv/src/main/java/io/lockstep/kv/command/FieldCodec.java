package io.lockstep.kv.command;

import io.lockstep.raft.NodeId;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Encodings of the fields that commands and results share. Each value has one encoding: decoding it
 * and encoding it again results in the same bytes.
 */
public final class FieldCodec {
  /** The maximum length of a principal, scope, owner or content type, in bytes of UTF-8. */
  public static final int TEXT_BYTES_MAX = 256;

  /** The upper bound for durations in commands and for cluster time. */
  public static final long MILLIS_MAX = 1L << 40;

  private static final String[] COMMON_TEXTS = {
    "",
    "text/plain",
    "text/plain; charset=utf-8",
    "text/plain;charset=UTF-8",
    "application/json",
    "application/octet-stream",
  };

  private static final Bytes[] COMMON_ENCODINGS =
      Arrays.stream(COMMON_TEXTS).map(Bytes::utf8).toArray(Bytes[]::new);

  private FieldCodec() {}

  public static void write(ByteWriter out, LeaseId lease) {
    out.varint(lease.index()).i64(lease.nonce());
  }

  public static LeaseId leaseId(ByteReader in) {
    return new LeaseId(in.varint(), in.i64());
  }

  public static void write(ByteWriter out, TicketId ticket) {
    out.varint(ticket.index()).i64(ticket.nonce());
  }

  public static TicketId ticketId(ByteReader in) {
    return new TicketId(in.varint(), in.i64());
  }

  public static void write(ByteWriter out, LockName name) {
    out.u8(name.kind().code()).bytes(name.text());
  }

  /** Reads a name without checking its length. */
  public static LockName lockName(ByteReader in) {
    int code = in.u8();
    for (LockKind kind : LockKind.values()) {
      if (kind.code() == code) {
        return new LockName(kind, in.bytes());
      }
    }
    throw new Malformed("unknown kind of lock " + code);
  }

  /**
   * Reads the name of an election or a semaphore, and rejects the name of a plain lock. Commands
   * and results for plain locks have their own tags. Those tags belong to format 1 and encode the
   * name without its kind.
   */
  static LockName electionOrSemaphoreName(ByteReader in) {
    LockName name = lockName(in);
    if (name.kind() == LockKind.LOCK) {
      throw new Malformed("a lock has the tag of an election or a semaphore");
    }
    return name;
  }

  /** Writes the names of locks, without their kind. */
  public static void writeNames(ByteWriter out, List<LockName> names) {
    out.varint(names.size());
    names.forEach(name -> out.bytes(name.text()));
  }

  /** Reads names of locks, which must be in ascending order and greater than {@code first}. */
  public static List<LockName> namesAfter(ByteReader in, LockName first) {
    int count = count(in, LockName.TOGETHER_MAX - 1);
    List<LockName> names = new ArrayList<>(count);
    LockName last = first;
    for (int i = 0; i < count; i++) {
      LockName name = LockName.lock(in.bytes());
      if (last.kind() != LockKind.LOCK || last.compareTo(name) >= 0) {
        throw new Malformed("the names of several locks are not in ascending order");
      }
      names.add(name);
      last = name;
    }
    return names;
  }

  public static LockMode lockMode(ByteReader in) {
    int code = in.u8();
    for (LockMode mode : LockMode.values()) {
      if (mode.code() == code) {
        return mode;
      }
    }
    throw new Malformed("unknown lock mode " + code);
  }

  public static void write(ByteWriter out, Permits permits) {
    out.varint(permits.count()).varint(permits.limit());
  }

  /** Reads a number of permits, which must be from 1 to the limit of the semaphore. */
  public static Permits permits(ByteReader in) {
    long count = in.varint();
    int limit = (int) number(in, Permits.LIMIT_MAX);
    if (count < 1 || count > limit) {
      throw new Malformed(count + " permits of a semaphore that has " + limit);
    }
    return new Permits((int) count, limit);
  }

  public static void write(ByteWriter out, List<Label> labels) {
    out.varint(labels.size());
    labels.forEach(label -> out.text(label.name()).text(label.value()));
  }

  /** Reads labels, whose names must be in ascending order. */
  public static List<Label> labels(ByteReader in) {
    int count = count(in, Label.COUNT_MAX);
    List<Label> labels = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      Label label = new Label(text(in, Label.NAME_BYTES_MAX), text(in, Label.VALUE_BYTES_MAX));
      if (label.name().isEmpty() || i > 0 && labels.getLast().name().compareTo(label.name()) >= 0) {
        throw new Malformed("the names of labels are empty or not in ascending order");
      }
      labels.add(label);
    }
    return labels;
  }

  public static void write(ByteWriter out, Server server) {
    out.text(server.node().text()).varint(server.startNumber());
  }

  public static Server server(ByteReader in) {
    String node = text(in);
    long startNumber = in.varint();
    try {
      return new Server(new NodeId(node), startNumber);
    } catch (IllegalArgumentException e) {
      throw new Malformed("a server has an invalid node id");
    }
  }

  public static void write(ByteWriter out, LeaseSource holder) {
    switch (holder) {
      case LeaseSource.ExistingLease(LeaseId lease) -> write(out.u8(0), lease);
      case LeaseSource.OwnLease(long ttlMillis) -> out.u8(1).varint(ttlMillis);
    }
  }

  public static LeaseSource leaseSource(ByteReader in) {
    int tag = in.u8();
    return switch (tag) {
      case 0 -> new LeaseSource.ExistingLease(leaseId(in));
      case 1 -> new LeaseSource.OwnLease(millis(in));
      default -> throw new Malformed("unknown source of a lease " + tag);
    };
  }

  /** Reads a duration or a cluster time. */
  public static long millis(ByteReader in) {
    return number(in, MILLIS_MAX);
  }

  /** Reads a number of at most {@code max}. */
  public static long number(ByteReader in, long max) {
    long value = in.varint();
    if (value > max) {
      throw new Malformed("a number is " + value + ", but at most " + max + " is allowed");
    }
    return value;
  }

  /** Reads the number of elements that follow. Each element must take at least one byte. */
  public static int count(ByteReader in, int max) {
    int count = in.count();
    if (count > max) {
      throw new Malformed(count + " elements, but at most " + max + " are allowed");
    }
    return count;
  }

  public static Bytes bytes(ByteReader in, int max) {
    Bytes value = in.bytes();
    if (value.length() > max) {
      throw new Malformed(value.length() + " bytes, but at most " + max + " are allowed");
    }
    return value;
  }

  /**
   * Reads at most {@link #TEXT_BYTES_MAX} bytes of valid UTF-8. Returns a shared instance for
   * common content types and for the empty string.
   */
  public static String text(ByteReader in) {
    return text(in, TEXT_BYTES_MAX);
  }

  static String text(ByteReader in, int max) {
    for (int i = 0; i < COMMON_TEXTS.length; i++) {
      if (COMMON_ENCODINGS[i].length() <= max && in.skipBytes(COMMON_ENCODINGS[i])) {
        return COMMON_TEXTS[i];
      }
    }
    Bytes encoded = bytes(in, max);
    String text = encoded.utf8();
    if (text.indexOf('\uFFFD') >= 0 && !Bytes.utf8(text).equals(encoded)) {
      throw new Malformed("a text is not valid UTF-8");
    }
    return text;
  }
}

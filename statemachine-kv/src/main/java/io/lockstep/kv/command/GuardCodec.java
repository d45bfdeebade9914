package io.lockstep.kv.command;

import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The binary encoding of guards. A {@linkplain LockGuard#isPlain plain} guard is a name and a
 * token. The full form adds the kind and the lease, and is used only if the plain form cannot
 * encode the guard, or another guard of the same list.
 */
final class GuardCodec {
  private static final int GUARDS_MAX = 32;

  /** This number is added to the length of a list whose guards have the full form. */
  private static final int FULL = 64;

  private static final List<GuardKind> KINDS = List.of(GuardKind.values());
  private static final Predicate<LockGuard> NOT_PLAIN = Predicate.not(LockGuard::isPlain);

  private GuardCodec() {}

  /** The lowest level that can encode these guards. */
  static int levelOf(List<LockGuard> guards) {
    if (!needsFullForm(guards)) {
      return Level.FIRST;
    }
    return anyGuard(guards, GuardCodec::namesShard) ? Level.FOURTH : Level.THIRD;
  }

  /** The lowest level that can encode the guards among the conditions of a transaction. */
  static int levelOf(Transaction transaction) {
    if (!anyGuard(transaction, NOT_PLAIN)) {
      return Level.FIRST;
    }
    return anyGuard(transaction, GuardCodec::namesShard) ? Level.FOURTH : Level.THIRD;
  }

  private static boolean namesShard(LockGuard guard) {
    return guard.kind() == GuardKind.SHARD;
  }

  private static boolean needsFullForm(List<LockGuard> guards) {
    return anyGuard(guards, NOT_PLAIN);
  }

  private static boolean anyGuard(List<LockGuard> guards, Predicate<LockGuard> test) {
    return !guards.isEmpty() && guards.stream().anyMatch(test);
  }

  private static boolean anyGuard(Transaction transaction, Predicate<LockGuard> test) {
    for (Compare condition : transaction.conditions()) {
      if (condition instanceof Compare.LockHeld(LockGuard guard) && test.test(guard)) {
        return true;
      }
    }
    return transaction.anyOperation(
        step -> step instanceof Operation.Nested(Transaction in) && anyGuard(in, test));
  }

  static void write(ByteWriter out, List<LockGuard> guards) {
    boolean full = needsFullForm(guards);
    out.varint(full ? FULL + guards.size() : guards.size());
    for (LockGuard guard : guards) {
      write(out, guard, full);
    }
  }

  static List<LockGuard> readList(ByteReader in) {
    long length = in.varint();
    if (length == 0) {
      return List.of();
    }
    boolean full = length >= FULL;
    long count = full ? length - FULL : length;
    if (count > GUARDS_MAX) {
      throw new Malformed(count + " elements, but at most " + GUARDS_MAX + " are allowed");
    }
    List<LockGuard> guards = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      guards.add(full ? readFull(in) : readPlain(in));
    }
    if (full != needsFullForm(guards)) {
      throw new Malformed("plain guards have the full form");
    }
    return List.copyOf(guards);
  }

  static void write(ByteWriter out, LockGuard guard, boolean full) {
    if (full) {
      write(out, guard.kind()).bytes(guard.name()).varint(guard.token());
      Fields.write(out, guard.lease());
    } else {
      out.bytes(guard.name()).varint(guard.token());
    }
  }

  static LockGuard readPlain(ByteReader in) {
    return new LockGuard(in.bytes(), in.varint());
  }

  /** Reads a guard in the full form that is not part of a list. */
  static LockGuard readNotPlain(ByteReader in) {
    LockGuard guard = readFull(in);
    if (guard.isPlain()) {
      throw new Malformed("a plain guard has the full form");
    }
    return guard;
  }

  private static LockGuard readFull(ByteReader in) {
    return new LockGuard(Fields.constant(KINDS, in), in.bytes(), in.varint(), Fields.lease(in));
  }

  static ByteWriter write(ByteWriter out, GuardKind kind) {
    return out.u8(Fields.code(KINDS, kind));
  }

  /** Reads the kind of a failed guard. The failure of a guard on a lock has a tag of its own. */
  static GuardKind readKindOtherThanLock(ByteReader in) {
    GuardKind kind = Fields.constant(KINDS, in);
    if (kind == GuardKind.LOCK) {
      throw new Malformed("a lock has the tag of other kinds");
    }
    return kind;
  }
}

package io.lockstep.etcd;

import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.key.KeySpace;
import io.lockstep.kv.map.MapCursor;
import io.lockstep.raft.bytes.Bytes;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The keys of the contenders for a lock or an election. Each contender creates one key with its
 * lease. The contender with the oldest key holds the lock or is the leader. Clients read these keys
 * themselves, so the format of the keys is part of the API.
 *
 * @param prefix the name of the lock or election, followed by a slash
 */
record ContenderKeys(Bytes prefix) {
  /** The most keys that a search reads in one turn. */
  static final int STEP_KEYS = 512;

  /** The work of such a step, as a number of bytes that take as long to send. */
  static final int STEP_COST_BYTES = 8 * STEP_KEYS;

  /** Oldest first. If one transaction created two keys, the smaller key counts as older. */
  private static final Comparator<KeyRecord> BY_AGE =
      Comparator.<KeyRecord>comparingLong(record -> record.meta().createRevision())
          .thenComparing(KeyRecord::key);

  static ContenderKeys of(Bytes name) {
    EtcdKeys.requireLength(name);
    return new ContenderKeys(join(name, "/"));
  }

  /** Returns the key of the contender with this lease. */
  Bytes key(long lease) {
    return join(prefix, Long.toHexString(lease));
  }

  private static Bytes join(Bytes start, String end) {
    Bytes last = Bytes.utf8(end);
    byte[] all = new byte[start.length() + last.length()];
    System.arraycopy(start.toArray(), 0, all, 0, start.length());
    System.arraycopy(last.toArray(), 0, all, start.length(), last.length());
    return Bytes.wrap(all);
  }

  KeyRange range() {
    return KeyRange.prefix(prefix);
  }

  /**
   * Finds the oldest key.
   *
   * @param later runs the further steps of a long search
   */
  void first(KeySpace keys, Executor later, Consumer<Optional<KeyRecord>> then) {
    new Search(prefix, keys.startingAt(prefix).cursor(), _ -> true, BY_AGE, later, then).step(null);
  }

  /** As {@link #first}, for the newest key that is older than {@code waiter}. */
  void predecessor(
      KeySpace keys, KeyRecord waiter, Executor later, Consumer<Optional<KeyRecord>> then) {
    Predicate<KeyRecord> older = record -> BY_AGE.compare(record, waiter) < 0;
    new Search(prefix, keys.startingAt(prefix).cursor(), older, BY_AGE.reversed(), later, then)
        .step(null);
  }

  /** A search for the least key by {@code order} that passes {@code filter}. */
  private record Search(
      Bytes prefix,
      MapCursor<Bytes, KeyRecord> cursor,
      Predicate<KeyRecord> filter,
      Comparator<KeyRecord> order,
      Executor later,
      Consumer<Optional<KeyRecord>> then) {
    void step(@Nullable KeyRecord leastSoFar) {
      KeyRecord least = leastSoFar;
      for (int i = 0; i < STEP_KEYS; i++) {
        KeyRecord next = cursor.nextValue();
        if (next == null || !next.key().startsWith(prefix)) {
          then.accept(Optional.ofNullable(least));
          return;
        }
        if (filter.test(next) && (least == null || order.compare(next, least) < 0)) {
          least = next;
        }
      }
      KeyRecord found = least;
      later.execute(() -> step(found));
    }
  }

  /** The permission to read these keys. */
  Need need() {
    return new Need.OnRange(ObjectKind.KEY, Verb.READ, range());
  }
}

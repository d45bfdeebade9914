package io.lockstep.http.etcd;

import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.key.KeySpace;
import io.lockstep.kv.map.MapCursor;
import io.lockstep.raft.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The keys of the contenders for a lock or an election. Each contender creates one key with its
 * lease. The contender with the oldest key holds the lock or is the leader. Clients read these keys
 * themselves, so the format of the keys is part of the API.
 *
 * @param prefix the name of the lock or election, followed by a slash
 */
record ContenderKeys(Bytes prefix) {

  static ContenderKeys of(Bytes name) {
    if (name.length() > Limits.KEY_BYTES_MAX) {
      throw new EtcdException(EtcdError.TOO_LARGE);
    }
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

  /** The oldest key; null if there is none. Reads every key. */
  @Nullable KeyRecord first(KeySpace keys) {
    KeyRecord first = null;
    MapCursor<Bytes, KeyRecord> cursor = keys.cursor(prefix);
    for (KeyRecord next = next(cursor); next != null; next = next(cursor)) {
      if (first == null || isBefore(next, first)) {
        first = next;
      }
    }
    return first;
  }

  /**
   * Returns the newest key that is older than {@code waiter}; null if {@code waiter} is the oldest
   * key. Reads every key.
   */
  @Nullable KeyRecord predecessor(KeySpace keys, KeyRecord waiter) {
    KeyRecord last = null;
    MapCursor<Bytes, KeyRecord> cursor = keys.cursor(prefix);
    for (KeyRecord next = next(cursor); next != null; next = next(cursor)) {
      if (isBefore(next, waiter) && (last == null || isBefore(last, next))) {
        last = next;
      }
    }
    return last;
  }

  private @Nullable KeyRecord next(MapCursor<Bytes, KeyRecord> cursor) {
    KeyRecord record = cursor.nextValue();
    return record != null && record.key().startsWith(prefix) ? record : null;
  }

  /**
   * Whether {@code one} is older than {@code other}. If one transaction created both keys, the
   * smaller key counts as older.
   */
  private static boolean isBefore(KeyRecord one, KeyRecord other) {
    int byRevision = Long.compare(one.meta().createRevision(), other.meta().createRevision());
    return byRevision == 0 ? one.key().compareTo(other.key()) < 0 : byRevision < 0;
  }

  /** The permission to read these keys. */
  Need need() {
    return new Need.OnRange(ObjectKind.KEY, Verb.READ, range());
  }
}

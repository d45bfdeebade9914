package io.lockstep.kv.key;

import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.map.MapCursor;
import io.lockstep.kv.map.MapEntries;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.kv.map.OrderedMapBuilder;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * All keys at one revision. Immutable: a change returns a new key space, which shares unchanged
 * nodes with the old one.
 */
public final class KeySpace implements MapEntries<Bytes, KeyRecord> {
  /** No keys. */
  public static final KeySpace EMPTY =
      new KeySpace(OrderedMap.natural((key, record) -> record.digest()));

  /** See {@link OrderedMap#unloaded}. */
  public static final KeySpace UNLOADED = new KeySpace(EMPTY.records.unloaded());

  /** Builds a key space from records in key order. Do not reuse a builder. */
  public static final class Builder {
    private final OrderedMapBuilder<Bytes, KeyRecord> records = EMPTY.records.builder();

    /** Adds a record. Throws {@code Malformed} unless its key is greater than the previous one. */
    public void add(KeyRecord record) {
      records.add(record.key(), record);
    }

    public KeySpace build() {
      return new KeySpace(records.build());
    }
  }

  private final OrderedMap<Bytes, KeyRecord> records;

  private KeySpace(OrderedMap<Bytes, KeyRecord> records) {
    this.records = records;
  }

  public int size() {
    return records.size();
  }

  /** The size of all records, as the quota counts it. */
  public long weightBytes() {
    return records.weight();
  }

  /** The size of the records in {@code range}. Takes O(log n). */
  public long weightBytes(KeyRange range) {
    return weightBefore(range.end()) - weightBefore(range.from());
  }

  /** The size of the records whose keys are less than {@code key}; of all, if it is null. */
  public long weightBefore(@Nullable Bytes key) {
    return key == null ? records.weight() : records.weightBefore(key);
  }

  /** See {@link OrderedMap#keyAtWeight}. */
  public @Nullable Bytes keyAtWeight(long offset) {
    return records.keyAtWeight(offset);
  }

  public long digest() {
    return records.digest();
  }

  public @Nullable KeyRecord get(Bytes key) {
    return records.get(key);
  }

  /** Returns this key space with {@code record}, which replaces the record of the same key. */
  public KeySpace put(KeyRecord record) {
    return new KeySpace(records.put(record.key(), record));
  }

  /** Returns this key space without {@code record}, which must be the current record of its key. */
  public KeySpace remove(KeyRecord record) {
    return new KeySpace(records.remove(record.key()));
  }

  /** Returns this key space without the first {@code count} keys from {@code from} on. */
  public KeySpace removeRange(Bytes from, int count) {
    return new KeySpace(records.removeRange(from, count));
  }

  /**
   * Returns this key space with {@code after} in place of {@code before}.
   *
   * @param before the current record of the key; null if the key does not exist
   * @param after the new record of the same key; null to remove the key
   */
  public KeySpace replaced(@Nullable KeyRecord before, @Nullable KeyRecord after) {
    if (after != null) {
      return put(after);
    }
    return before == null ? this : remove(before);
  }

  /** A cursor before the first key. */
  @Override
  public MapCursor<Bytes, KeyRecord> cursor() {
    return records.cursor();
  }

  /** The keys that are not less than {@code from}. */
  public MapEntries<Bytes, KeyRecord> startingAt(Bytes from) {
    return records.startingAt(from);
  }

  /** How many keys start with {@code prefix}. */
  public long count(Bytes prefix) {
    return count(KeyRange.prefix(prefix));
  }

  /** Counts the keys in {@code range}, in O(log n). */
  public long count(KeyRange range) {
    Bytes end = range.end();
    int before = records.rank(range.from());
    int upTo = end == null ? records.size() : records.rank(end);
    return Math.max(0, (long) upTo - before);
  }

  /** The first {@code limit} records of the range. */
  public List<KeyRecord> first(KeyRange range, long limit) {
    List<KeyRecord> found = new ArrayList<>();
    for (KeyRecord record : records.startingAt(range.from()).values()) {
      if (found.size() >= limit || !range.isBeforeEnd(record.key())) {
        break;
      }
      found.add(record);
    }
    return found;
  }

  /**
   * A page of the records whose keys start with {@code prefix}.
   *
   * @param after the page begins after this key; null for the first page
   * @param bytesMax the size limit for the keys and values on the page. The first record is
   *     returned even if it exceeds the limit
   */
  public RangePage range(Bytes prefix, @Nullable Bytes after, int limit, long bytesMax) {
    List<KeyRecord> items = new ArrayList<>();
    long bytes = 0;
    for (KeyRecord record : records.startingAt(start(prefix, after)).values()) {
      if (!record.key().startsWith(prefix)) {
        break;
      }
      bytes += record.key().length();
      bytes += record.value().length();
      if (items.size() >= limit || bytes > bytesMax && !items.isEmpty()) {
        return new RangePage(items, true, count(prefix));
      }
      items.add(record);
    }
    return new RangePage(items, false, count(prefix));
  }

  /**
   * Lists the keys that start with {@code prefix}. If a key contains {@code delimiter} after the
   * prefix, the page contains only the part of the key up to and including the first such
   * delimiter. This common prefix is listed once for all keys that share it. Each listed item takes
   * O(log n), no matter how many keys it stands for.
   *
   * @param delimiter empty to list every key
   * @param after {@link KeyListing#next} of the previous page; null for the first page
   * @param limit the maximum number of keys and common prefixes on the page
   * @param bytesMax the size limit for the keys and common prefixes on the page. The first item is
   *     returned even if it exceeds the limit
   */
  public KeyListing list(
      Bytes prefix, Bytes delimiter, @Nullable Bytes after, int limit, long bytesMax) {
    List<Bytes> keys = new ArrayList<>();
    List<Bytes> prefixes = new ArrayList<>();
    Bytes last = null;
    long bytes = 0;
    Delimiter search = new Delimiter(delimiter);
    Bytes from = startOfListing(prefix, search, after);
    MapCursor<Bytes, KeyRecord> cursor = from == null ? null : records.startingAt(from).cursor();
    Bytes key = cursor == null ? null : cursor.nextKey();
    while (cursor != null && key != null && key.startsWith(prefix)) {
      Bytes common = search.commonPrefix(key, prefix);
      bytes += common == null ? key.length() : common.length();
      if (keys.size() + prefixes.size() >= limit || bytes > bytesMax && last != null) {
        return new KeyListing(keys, prefixes, last);
      }
      if (common == null) {
        keys.add(key);
        last = key;
      } else {
        prefixes.add(common);
        last = common;
        Bytes end = KeyRange.prefix(common).end();
        cursor = end == null ? null : records.startingAt(end).cursor();
      }
      key = cursor == null ? null : cursor.nextKey();
    }
    return new KeyListing(keys, prefixes, null);
  }

  /**
   * Returns the smallest possible key that is at least {@code prefix} and greater than {@code
   * after}. Returns {@code prefix} if {@code after} is null.
   */
  private static Bytes start(Bytes prefix, @Nullable Bytes after) {
    if (after == null || after.compareTo(prefix) < 0) {
      return prefix;
    }
    byte[] next = Arrays.copyOf(after.toArray(), after.length() + 1);
    return Bytes.wrap(next);
  }

  /**
   * Returns the smallest possible key of the page that follows {@code after}. If {@code after}
   * contains the delimiter, the page skips all keys with the same common prefix. Null if no key can
   * follow.
   */
  private static @Nullable Bytes startOfListing(
      Bytes prefix, Delimiter delimiter, @Nullable Bytes after) {
    if (after != null && after.compareTo(prefix) > 0) {
      Bytes common = delimiter.commonPrefix(after, prefix);
      if (common != null) {
        return KeyRange.prefix(common).end();
      }
    }
    return start(prefix, after);
  }
}

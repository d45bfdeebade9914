package io.lockstep.kv.key;

import io.lockstep.kv.command.KeyMeta;
import io.lockstep.kv.command.KeyQuery;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.Result.RecordsFound;
import io.lockstep.kv.work.WorkMeter;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Evaluates a {@link KeyQuery} on the keys of one revision. */
public final class QueryEvaluator {
  private QueryEvaluator() {}

  /**
   * Returns the number of keys that the query reads. A query with a sort order or revision bounds
   * reads the whole range. Any other query reads at most one key more than its limit, to find out
   * whether there are more.
   *
   * <p>As a result, a query that has a sort target other than the key, but no sort order, sorts
   * only the first keys of the range. etcd does the same.
   */
  public static long keysRead(KeyQuery query, KeySpace keys) {
    long count = keys.count(query.range());
    if (query.countOnly()) {
      return 0;
    }
    boolean stopsAtLimit =
        query.order() == KeyQuery.Order.NONE && query.bounds().equals(KeyQuery.Bounds.NONE);
    return stopsAtLimit && query.limit() > 0 && query.limit() < count ? query.limit() + 1 : count;
  }

  /**
   * Returns the matching records. The {@code count} in the result is the number of all keys in the
   * range, including those outside the revision bounds.
   *
   * @param keysMax the maximum number of keys to read
   * @param bytesMax the maximum total size of the returned records
   * @return null if the query exceeds one of these limits
   */
  public static @Nullable RecordsFound find(
      KeyQuery query, KeySpace keys, int keysMax, long bytesMax) {
    return find(query, keys, keysMax, bytesMax, new WorkMeter());
  }

  /** As {@link #find(KeyQuery, KeySpace, int, long)}, as a part of a log entry. */
  public static @Nullable RecordsFound find(
      KeyQuery query, KeySpace keys, int keysMax, long bytesMax, WorkMeter meter) {
    long count = keys.count(query.range());
    if (query.countOnly()) {
      return new RecordsFound(List.of(), count, false);
    }
    long read = keysRead(query, keys);
    if (read > keysMax) {
      return null;
    }
    List<KeyRecord> matching = matching(query, keys, read);
    meter.search(read);
    sort(query, matching, meter);
    boolean more = query.limit() > 0 && matching.size() > query.limit();
    List<KeyRecord> page = more ? matching.subList(0, (int) query.limit()) : matching;
    List<KeyRecord> records = new ArrayList<>(page.size());
    long bytes = 0;
    for (KeyRecord match : page) {
      KeyRecord record = query.keysOnly() ? withoutValue(match) : match;
      bytes += record.weightBytes();
      if (bytes > bytesMax) {
        return null;
      }
      records.add(record);
    }
    return new RecordsFound(records, count, more);
  }

  private static List<KeyRecord> matching(KeyQuery query, KeySpace keys, long read) {
    List<KeyRecord> matching = new ArrayList<>();
    long left = read;
    for (KeyRecord record : keys.startingAt(query.range().from()).values()) {
      if (left-- <= 0) {
        break;
      }
      if (isWithin(query.bounds(), record)) {
        matching.add(record);
      }
    }
    return matching;
  }

  private static boolean isWithin(KeyQuery.Bounds bounds, KeyRecord record) {
    long mod = record.meta().modRevision();
    long create = record.meta().createRevision();
    return (bounds.modMin() == 0 || mod >= bounds.modMin())
        && (bounds.modMax() == 0 || mod <= bounds.modMax())
        && (bounds.createMin() == 0 || create >= bounds.createMin())
        && (bounds.createMax() == 0 || create <= bounds.createMax());
  }

  /** Sorts records that are in key order. */
  private static void sort(KeyQuery query, List<KeyRecord> records, WorkMeter meter) {
    boolean descending = query.order() == KeyQuery.Order.DESCENDING;
    switch (query.target()) {
      case KEY -> {
        if (descending) {
          Collections.reverse(records);
        }
      }
      case VERSION -> sort(records, descending, KeyMeta::version);
      case CREATE_REVISION -> sort(records, descending, KeyMeta::createRevision);
      case MOD_REVISION -> sort(records, descending, KeyMeta::modRevision);
      case VALUE -> ValueSort.sort(records, descending, meter);
    }
  }

  private static void sort(
      List<KeyRecord> records, boolean descending, ToLongFunction<KeyMeta> number) {
    Comparator<KeyRecord> order =
        Comparator.comparingLong(record -> number.applyAsLong(record.meta()));
    records.sort(descending ? order.reversed() : order);
  }

  private static KeyRecord withoutValue(KeyRecord record) {
    return new KeyRecord(record.key(), Bytes.EMPTY, record.contentType(), record.meta());
  }
}

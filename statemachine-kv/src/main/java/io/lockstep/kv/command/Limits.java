package io.lockstep.kv.command;

import io.lockstep.kv.map.Digestible;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The limits for applying entries. They are replicated state, equal on all nodes, and only a
 * command changes them. Times are in cluster time.
 *
 * @param historyRevisionsMin how many of the latest revisions stay readable, unless they take more
 *     than a quarter of the quota
 * @param historyMillisMax revisions older than this are compacted
 * @param quotaBytes the maximum size of all state; 0, the initial value, means no quota
 * @param idleLockMillis how long the state remembers a lock without holders and waiters
 * @param serverSilenceMillis if a node is silent for longer than this, its acquire requests end,
 *     except those with {@code keepWaiting}
 * @param storedAnswersMax the maximum number of stored answers to requests with an idempotency key
 * @param storedAnswerMillisMin stored answers younger than this are never removed
 * @param storedAnswerBytesMax the maximum size of one stored answer. A longer answer is shortened,
 *     if necessary to only its outcome and revision
 * @param endedLeasesMax how many ended leases the state remembers, each with the revision at which
 *     it ended
 */
public record Limits(
    long valueBytesMax,
    long historyRevisionsMin,
    long historyMillisMax,
    long quotaBytes,
    long leaseTtlMillisMin,
    long leaseTtlMillisMax,
    long keysOnLeaseMax,
    long keysOfRangeDeleteMax,
    long waitersOnLockMax,
    long idleLocksMax,
    long idleLockMillis,
    long serverSilenceMillis,
    long storedAnswersMax,
    long storedAnswerMillisMax,
    long storedAnswerMillisMin,
    long storedAnswerBytesMax,
    long endedLeasesMax)
    implements Digestible {
  /**
   * The maximum length in bytes of the name of a lock or another object, of the prefix of a quota,
   * and of a key below {@link Level#FOURTH}. Part of the format.
   */
  public static final int NAME_BYTES_MAX = 1024;

  /** The maximum length in bytes of a key from {@link Level#FOURTH} on. Part of the format. */
  public static final int KEY_BYTES_MAX = 8192;

  /** The upper bound of a key's value from {@link Level#THIRD} on: etcd's limit for a request. */
  public static final int LARGE_VALUE_BYTES_MAX = 1_536 << 10;

  /**
   * The upper bound of all other values: those of locks and elections, those that a client writes
   * under {@code /v1}, and all values below {@link Level#THIRD}.
   */
  public static final int SMALL_VALUE_BYTES_MAX = 512 << 10;

  /** The upper bound of {@link #leaseTtlMillisMax}, and of the validity of a signed grant. */
  public static final long LEASE_TTL_MILLIS_HIGHEST = 86_400_000;

  /** The upper bound of the time to live of a lease of etcd's API: a leap year. */
  public static final long NAMED_LEASE_TTL_MILLIS_HIGHEST = 366 * 86_400_000L;

  /** The maximum number of parties per latch. Part of the format. */
  public static final int LATCH_PARTIES_MAX = 10_000;

  /** The maximum length in bytes of a latch party's id. Part of the format. */
  public static final int LATCH_ID_BYTES_MAX = 256;

  /** The maximum length in bytes of a period's name. Part of the format. */
  public static final int PERIOD_BYTES_MAX = 256;

  /** The maximum number of bits in a worker id. Part of the format. */
  public static final int WORKER_ID_BITS_MAX = 16;

  /** The upper bound of the keys of a range delete from {@link Level#FOURTH} on. */
  public static final int LARGE_RANGE_KEYS_MAX = 1_000_000;

  /** The upper bound of the keys of a revert, and of a range delete below {@link Level#FOURTH}. */
  public static final int SMALL_RANGE_KEYS_MAX = 10_000;

  /** The {@link #historyMillisMax} of a cluster that is set up at {@link Level#FOURTH} or later. */
  private static final long LONG_HISTORY_MILLIS = 86_400_000;

  private static final long HISTORY_BYTES_WITHOUT_QUOTA = 64L << 20;

  /** The limits of a new cluster, before its level is raised. */
  public static final Limits DEFAULT =
      new Limits(
          SMALL_VALUE_BYTES_MAX,
          /* historyRevisionsMin= */ 10_000,
          /* historyMillisMax= */ 3_600_000,
          /* quotaBytes= */ 0,
          /* leaseTtlMillisMin= */ 1_000,
          LEASE_TTL_MILLIS_HIGHEST,
          /* keysOnLeaseMax= */ 10_000,
          SMALL_RANGE_KEYS_MAX,
          /* waitersOnLockMax= */ 10_000,
          /* idleLocksMax= */ 100_000,
          /* idleLockMillis= */ 3_600_000,
          /* serverSilenceMillis= */ 3_000,
          /* storedAnswersMax= */ 200_000,
          /* storedAnswerMillisMax= */ 86_400_000,
          /* storedAnswerMillisMin= */ 60_000,
          /* storedAnswerBytesMax= */ 4096,
          /* endedLeasesMax= */ 10_000);

  /** The maximum length in bytes of a key in a cluster at {@code level}. The minimum is 1. */
  public static int keyBytesMax(int level) {
    return level >= Level.FOURTH ? KEY_BYTES_MAX : NAME_BYTES_MAX;
  }

  /**
   * The longest time to live of a lease of etcd's API. If an operator has lowered {@link
   * #leaseTtlMillisMax}, that limit applies to these leases too.
   */
  public long namedLeaseTtlMillisMax(int level) {
    return level >= Level.FOURTH && leaseTtlMillisMax == LEASE_TTL_MILLIS_HIGHEST
        ? NAMED_LEASE_TTL_MILLIS_HIGHEST
        : leaseTtlMillisMax;
  }

  /** The limit for the values that {@link #SMALL_VALUE_BYTES_MAX} bounds. */
  public int smallValueBytesMax() {
    return (int) Math.min(valueBytesMax, SMALL_VALUE_BYTES_MAX);
  }

  /** Returns these limits with the largest values, unless an operator has lowered that limit. */
  public Limits withLargeValues() {
    return valueBytesMax == SMALL_VALUE_BYTES_MAX
        ? with(Limit.VALUE_BYTES_MAX, LARGE_VALUE_BYTES_MAX)
        : this;
  }

  /**
   * Returns these limits with the largest range deletes, unless an operator has lowered that limit.
   */
  public Limits withLargeRanges() {
    return keysOfRangeDeleteMax == SMALL_RANGE_KEYS_MAX
        ? with(Limit.KEYS_OF_RANGE_DELETE_MAX, LARGE_RANGE_KEYS_MAX)
        : this;
  }

  /** Returns these limits with a history of a day, unless an operator has changed that limit. */
  public Limits withLongHistory() {
    return historyMillisMax == DEFAULT.historyMillisMax
        ? with(Limit.HISTORY_AGE_MAX, LONG_HISTORY_MILLIS)
        : this;
  }

  /**
   * A history that is shorter than this deserves a warning. The default of a day applies only as
   * far as there is room, so a busy cluster is expected to keep an hour of it.
   */
  public long historyMillisExpected() {
    return historyMillisMax == LONG_HISTORY_MILLIS ? DEFAULT.historyMillisMax : historyMillisMax;
  }

  /** The most keys that one revert covers. */
  public long keysOfRevertMax(int level) {
    return level < Level.FOURTH
        ? keysOfRangeDeleteMax
        : Math.min(keysOfRangeDeleteMax, SMALL_RANGE_KEYS_MAX);
  }

  /** The size above which the history is compacted: a quarter of the quota. */
  public long historyBytesMax() {
    return quotaBytes == 0 ? HISTORY_BYTES_WITHOUT_QUOTA : quotaBytes / 4;
  }

  /** The maximum total size of all stored answers: a quarter of the quota. */
  public long storedAnswersBytesMax() {
    return quotaBytes == 0 ? Long.MAX_VALUE : quotaBytes / 4;
  }

  /** Creates limits from their values, in the order of {@link Limit}. */
  static Limits of(long[] v) {
    return new Limits(
        v[0], v[1], v[2], v[3], v[4], v[5], v[6], v[7], v[8], v[9], v[10], v[11], v[12], v[13],
        v[14], v[15], v[16]);
  }

  /** Returns these limits with {@code changes}. */
  public Limits with(SortedMap<Limit, Long> changes) {
    Limit[] names = Limit.values();
    long[] values = new long[names.length];
    for (int i = 0; i < names.length; i++) {
      Long changed = changes.get(names[i]);
      values[i] = changed == null ? names[i].of(this) : changed;
    }
    return of(values);
  }

  private Limits with(Limit limit, long value) {
    SortedMap<Limit, Long> changed = new TreeMap<>();
    changed.put(limit, value);
    return with(changed);
  }

  /** Returns these limits with another quota. */
  public Limits withQuotaBytes(long bytes) {
    return with(Limit.QUOTA_BYTES, bytes);
  }

  /** Returns all values by name. */
  public SortedMap<Limit, Long> byName() {
    SortedMap<Limit, Long> values = new TreeMap<>();
    for (Limit limit : Limit.values()) {
      values.put(limit, limit.of(this));
    }
    return values;
  }

  /** Returns a minimum that is greater than the corresponding maximum; null if there is none. */
  public @Nullable Limit contradiction() {
    if (leaseTtlMillisMin > leaseTtlMillisMax) {
      return Limit.LEASE_TTL_MIN;
    }
    return storedAnswerMillisMin > storedAnswerMillisMax ? Limit.STORED_ANSWER_AGE_MIN : null;
  }

  @Override
  public String digestText() {
    return "Limits[valueBytesMax="
        + valueBytesMax
        + ", historyRevisionsMin="
        + historyRevisionsMin
        + ", historyMillisMax="
        + historyMillisMax
        + ", quotaBytes="
        + quotaBytes
        + ", leaseTtlMillisMin="
        + leaseTtlMillisMin
        + ", leaseTtlMillisMax="
        + leaseTtlMillisMax
        + ", keysOnLeaseMax="
        + keysOnLeaseMax
        + ", keysOfRangeDeleteMax="
        + keysOfRangeDeleteMax
        + ", waitersOnLockMax="
        + waitersOnLockMax
        + ", idleLocksMax="
        + idleLocksMax
        + ", idleLockMillis="
        + idleLockMillis
        + ", serverSilenceMillis="
        + serverSilenceMillis
        + ", storedAnswersMax="
        + storedAnswersMax
        + ", storedAnswerMillisMax="
        + storedAnswerMillisMax
        + ", storedAnswerMillisMin="
        + storedAnswerMillisMin
        + ", storedAnswerBytesMax="
        + storedAnswerBytesMax
        + ", endedLeasesMax="
        + endedLeasesMax
        + "]";
  }
}

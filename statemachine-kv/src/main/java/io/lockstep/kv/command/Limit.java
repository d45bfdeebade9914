package io.lockstep.kv.command;

import java.util.Locale;

/**
 * The names of {@link Limits}, in the order of the record's components. The codes are part of the
 * binary formats: never renumber.
 */
public enum Limit {
  VALUE_BYTES_MAX(1),
  HISTORY_REVISIONS_MIN(2),
  HISTORY_AGE_MAX(3),
  QUOTA_BYTES(4),
  LEASE_TTL_MIN(5),
  LEASE_TTL_MAX(6),
  KEYS_ON_LEASE_MAX(7),
  KEYS_OF_RANGE_DELETE_MAX(8),
  WAITERS_ON_LOCK_MAX(9),
  IDLE_LOCKS_MAX(10),
  IDLE_LOCK_AGE_MAX(11),
  SERVER_SILENCE_MAX(12),
  STORED_ANSWERS_MAX(13),
  STORED_ANSWER_AGE_MAX(14),
  STORED_ANSWER_AGE_MIN(15),
  STORED_ANSWER_BYTES_MAX(16),
  ENDED_LEASES_MAX(17);

  private final int code;

  Limit(int code) {
    this.code = code;
  }

  /** The code of this limit in the binary formats. */
  public int code() {
    return code;
  }

  /** Returns the value of this limit in {@code limits}. */
  public long of(Limits limits) {
    return switch (this) {
      case VALUE_BYTES_MAX -> limits.valueBytesMax();
      case HISTORY_REVISIONS_MIN -> limits.historyRevisionsMin();
      case HISTORY_AGE_MAX -> limits.historyMillisMax();
      case QUOTA_BYTES -> limits.quotaBytes();
      case LEASE_TTL_MIN -> limits.leaseTtlMillisMin();
      case LEASE_TTL_MAX -> limits.leaseTtlMillisMax();
      case KEYS_ON_LEASE_MAX -> limits.keysOnLeaseMax();
      case KEYS_OF_RANGE_DELETE_MAX -> limits.keysOfRangeDeleteMax();
      case WAITERS_ON_LOCK_MAX -> limits.waitersOnLockMax();
      case IDLE_LOCKS_MAX -> limits.idleLocksMax();
      case IDLE_LOCK_AGE_MAX -> limits.idleLockMillis();
      case SERVER_SILENCE_MAX -> limits.serverSilenceMillis();
      case STORED_ANSWERS_MAX -> limits.storedAnswersMax();
      case STORED_ANSWER_AGE_MAX -> limits.storedAnswerMillisMax();
      case STORED_ANSWER_AGE_MIN -> limits.storedAnswerMillisMin();
      case STORED_ANSWER_BYTES_MAX -> limits.storedAnswerBytesMax();
      case ENDED_LEASES_MAX -> limits.endedLeasesMax();
    };
  }

  /** Whether this limit is a duration in milliseconds. */
  public boolean isTime() {
    return switch (this) {
      case HISTORY_AGE_MAX,
          LEASE_TTL_MIN,
          LEASE_TTL_MAX,
          IDLE_LOCK_AGE_MAX,
          SERVER_SILENCE_MAX,
          STORED_ANSWER_AGE_MAX,
          STORED_ANSWER_AGE_MIN ->
          true;
      case VALUE_BYTES_MAX,
          HISTORY_REVISIONS_MIN,
          QUOTA_BYTES,
          KEYS_ON_LEASE_MAX,
          KEYS_OF_RANGE_DELETE_MAX,
          WAITERS_ON_LOCK_MAX,
          IDLE_LOCKS_MAX,
          STORED_ANSWERS_MAX,
          STORED_ANSWER_BYTES_MAX,
          ENDED_LEASES_MAX ->
          false;
    };
  }

  /** The name that clients use. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}

package io.lockstep.client;

/**
 * A limit that all nodes apply. Those that end with {@code _MS} count milliseconds. The manual's
 * page on limits has the defaults and ranges.
 */
public enum ClusterLimit {
  VALUE_BYTES_MAX,
  HISTORY_REVISIONS_MIN,
  HISTORY_AGE_MAX_MS,
  QUOTA_BYTES,
  LEASE_TTL_MIN_MS,
  LEASE_TTL_MAX_MS,
  KEYS_ON_LEASE_MAX,
  KEYS_OF_RANGE_DELETE_MAX,
  WAITERS_ON_LOCK_MAX,
  IDLE_LOCKS_MAX,
  IDLE_LOCK_AGE_MAX_MS,
  SERVER_SILENCE_MAX_MS,
  STORED_ANSWERS_MAX,
  STORED_ANSWER_AGE_MAX_MS,
  STORED_ANSWER_AGE_MIN_MS,
  STORED_ANSWER_BYTES_MAX,
  ENDED_LEASES_MAX
}

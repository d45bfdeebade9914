package io.lockstep.client;

import java.util.List;
import java.util.Map;

/**
 * The quotas of key prefixes and users. A call that would exceed one throws {@link
 * LockstepException} with the code {@code prefix-quota-exceeded} or {@code user-quota-exceeded}.
 * Changes need the permission {@code admin} on the cluster.
 */
public interface Quotas {
  /**
   * A limit. The first two apply to a prefix, {@link #HISTORY_BYTES} to both, the others to a user.
   * Later releases may add limits.
   */
  enum Limit {
    KEYS,
    BYTES,
    LEASES,
    LOCKS,
    STORED_ANSWERS,
    /** Each node counts its own watches. */
    WATCHES,
    /** Each node counts its own requests. A report has no usage for this limit. */
    REQUESTS_PER_SECOND,
    /** The history that writes may create in ten minutes. */
    HISTORY_BYTES,
    /** The size of sequences, fences, latches, finished periods and pools of worker ids. */
    OBJECT_BYTES,
    /** Each node counts its own open requests. */
    OPEN_REQUESTS
  }

  /**
   * The usage of one prefix or user.
   *
   * @param name the prefix, or the name of the user
   * @param used the present usage, also for limits that are not set
   * @param quota the limits that are set
   */
  record Usage(Bytes name, Map<Limit, Long> used, Map<Limit, Long> quota) {}

  /**
   * The prefixes and users that the client may see.
   *
   * @param prefixes the usage of prefixes
   * @param users the usage of users
   */
  record Report(List<Usage> prefixes, List<Usage> users) {}

  /** Replaces the quota of a prefix. A limit that is left out does not apply. */
  void setForPrefix(String prefix, Map<Limit, Long> limits);

  /** Replaces the quota of an existing user. A limit that is left out does not apply. */
  void setForUser(String user, Map<Limit, Long> limits);

  /** Removes the quota of a prefix, if it has one. */
  void removeForPrefix(String prefix);

  /** Removes the quota of a user, if it has one. */
  void removeForUser(String user);

  /** Returns the prefixes and users that have a quota, by name. */
  Report list();

  /**
   * Returns the largest folders directly below a prefix, the users that use the most, and those
   * that have a quota, the largest first. The empty prefix gives the top folders.
   */
  Report usage(String prefix);
}

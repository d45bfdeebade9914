package io.lockstep.kv.command;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The limits of one prefix or user.
 *
 * @param limits only limits of the subject's kind; those that are absent do not apply
 */
public record Quota(QuotaSubject subject, SortedMap<QuotaLimit, Long> limits) {
  /** The value of {@link #max} for a limit that is not set. */
  public static final long UNLIMITED = Long.MAX_VALUE;

  public Quota {
    limits = Collections.unmodifiableSortedMap(new TreeMap<>(limits));
  }

  /** A quota without limits. */
  public static Quota none(QuotaSubject subject) {
    return new Quota(subject, new TreeMap<>());
  }

  public long max(QuotaLimit limit) {
    return limits.getOrDefault(limit, UNLIMITED);
  }

  /** The lowest {@link Level} that has all of these limits. */
  int level() {
    return limits.isEmpty() ? Level.THIRD : limits.lastKey().level();
  }
}

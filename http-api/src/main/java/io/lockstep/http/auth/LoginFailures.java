package io.lockstep.http.auth;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;

/**
 * Counts wrong passwords, and limits them. Within a minute, an address may send 10 for each user.
 * After 200 for all users together, it may send only one for each user. So a user without failures
 * can always log in. Not thread-safe.
 */
final class LoginFailures {
  private static final int PER_USER = 10;
  private static final int PER_ADDRESS = 200;
  private static final int ENTRIES_MAX = 10_000;
  private static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** The user name under which failures for all users are counted. No real user has it. */
  private static final String ALL_USERS = "";

  private record Count(long sinceNanos, int failures) {}

  /** The oldest count comes first. */
  private final SequencedMap<Login.Origin, Count> counts = new LinkedHashMap<>();

  /** Whether a client may try another password. */
  boolean allows(Login.Origin origin, long nowNanos) {
    int limit = failures(allUsersAt(origin), nowNanos) < PER_ADDRESS ? PER_USER : 1;
    return failures(origin, nowNanos) < limit;
  }

  /** Counts a password that was checked and is wrong. */
  void add(Login.Origin origin, long nowNanos) {
    increment(origin, nowNanos);
    increment(allUsersAt(origin), nowNanos);
    while (counts.size() > ENTRIES_MAX) {
      counts.pollFirstEntry();
    }
  }

  private void increment(Login.Origin origin, long nowNanos) {
    Count count = counts.get(origin);
    if (count == null || isOver(count, nowNanos)) {
      counts.putLast(origin, new Count(nowNanos, 1));
    } else {
      counts.put(origin, new Count(count.sinceNanos(), count.failures() + 1));
    }
  }

  private int failures(Login.Origin origin, long nowNanos) {
    Count count = counts.get(origin);
    return count == null || isOver(count, nowNanos) ? 0 : count.failures();
  }

  private static Login.Origin allUsersAt(Login.Origin origin) {
    return new Login.Origin(ALL_USERS, origin.address());
  }

  private static boolean isOver(Count count, long nowNanos) {
    return nowNanos - count.sinceNanos() >= WINDOW_NANOS;
  }
}

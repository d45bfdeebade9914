package io.lockstep.http.server;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits how often a client can try passwords. Within a minute, an address gets 10 attempts for
 * each user and 200 for all users together. A successful one does not count. Thread-safe.
 */
public final class LoginLimit {
  private static final int ATTEMPTS_PER_USER = 10;
  private static final int ATTEMPTS_PER_ADDRESS = 200;
  private static final int ENTRIES_MAX = 10_000;
  private static final long REMOVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** The user name under which attempts for all users are counted. No real user has it. */
  private static final String ALL_USERS = "";

  private record Origin(String user, String address) {}

  private record Attempts(long sinceNanos, int count) {}

  private final Map<Origin, Attempts> attempts = new ConcurrentHashMap<>();
  private final AtomicLong removedNanos = new AtomicLong(Long.MIN_VALUE / 2);

  /** Counts an attempt. Returns whether the limits allow it. */
  public boolean begin(String user, String address, long nowNanos) {
    if (attempts.size() >= ENTRIES_MAX) {
      removeOld(nowNanos);
    }
    return attempts.size() < ENTRIES_MAX
        && count(new Origin(ALL_USERS, address), nowNanos) <= ATTEMPTS_PER_ADDRESS
        && count(new Origin(user, address), nowNanos) <= ATTEMPTS_PER_USER;
  }

  /** Removes old entries, at most once in a second. */
  private void removeOld(long nowNanos) {
    long last = removedNanos.get();
    if (nowNanos - last >= REMOVAL_NANOS && removedNanos.compareAndSet(last, nowNanos)) {
      attempts.values().removeIf(known -> isOver(known, nowNanos));
    }
  }

  private int count(Origin origin, long nowNanos) {
    return attempts
        .merge(
            origin,
            new Attempts(nowNanos, 1),
            (known, first) ->
                isOver(known, nowNanos)
                    ? first
                    : new Attempts(known.sinceNanos(), known.count() + 1))
        .count();
  }

  /** Forgets one attempt, because the password was right. */
  public void succeeded(String user, String address) {
    for (String counted : new String[] {ALL_USERS, user}) {
      attempts.computeIfPresent(
          new Origin(counted, address),
          (origin, known) ->
              known.count() == 1 ? null : new Attempts(known.sinceNanos(), known.count() - 1));
    }
  }

  private static boolean isOver(Attempts known, long nowNanos) {
    return nowNanos - known.sinceNanos() >= WINDOW_NANOS;
  }
}

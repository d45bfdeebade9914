package io.lockstep.frontend.auth;

import io.lockstep.raft.bytes.Bytes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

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

  private record Count(long sinceNanos, int failures, List<Bytes> guesses) {}

  /** The oldest count comes first. */
  private final SequencedMap<Login.Origin, Count> counts = new LinkedHashMap<>();

  /** Whether a client may try another password. */
  boolean allows(Login.Origin origin, long nowNanos) {
    int limit = failures(allUsersAt(origin), nowNanos) < PER_ADDRESS ? PER_USER : 1;
    return failures(origin, nowNanos) < limit;
  }

  /** Whether this password has already counted as wrong. Its repetition is no further guess. */
  boolean isRepeated(Login.Origin origin, Bytes guess, long nowNanos) {
    return current(origin, nowNanos).guesses().contains(guess);
  }

  /**
   * Counts a password that was checked and is wrong.
   *
   * @param guess its digest
   */
  void add(Login.Origin origin, Bytes guess, long nowNanos) {
    increment(origin, guess, nowNanos);
    increment(allUsersAt(origin), Bytes.EMPTY, nowNanos);
    while (counts.size() > ENTRIES_MAX) {
      counts.pollFirstEntry();
    }
  }

  private void increment(Login.Origin origin, Bytes guess, long nowNanos) {
    Count count = current(origin, nowNanos);
    List<Bytes> guesses =
        guess.isEmpty()
            ? count.guesses()
            : Stream.concat(count.guesses().stream(), Stream.of(guess)).toList();
    if (count.sinceNanos() == nowNanos) {
      counts.remove(origin);
    }
    counts.put(origin, new Count(count.sinceNanos(), count.failures() + 1, guesses));
  }

  private int failures(Login.Origin origin, long nowNanos) {
    return current(origin, nowNanos).failures();
  }

  private Count current(Login.Origin origin, long nowNanos) {
    Count count = counts.get(origin);
    return count == null || isOver(count, nowNanos) ? new Count(nowNanos, 0, List.of()) : count;
  }

  private static Login.Origin allUsersAt(Login.Origin origin) {
    return new Login.Origin(ALL_USERS, origin.address());
  }

  private static boolean isOver(Count count, long nowNanos) {
    return nowNanos - count.sinceNanos() >= WINDOW_NANOS;
  }
}

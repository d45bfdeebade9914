package io.lockstep.kv.primitive;

import io.lockstep.raft.bytes.Bytes;

/**
 * The name of a stored answer: a user and an idempotency key. Different keys have different names.
 * The requests of one session are adjacent in the order of names, the highest number first.
 *
 * @param text the key; for the key of a session, the part before the number
 * @param number the number of the request in its session; {@link #NO_SESSION} for other keys
 */
record AnswerName(String scope, Bytes text, long number) implements Comparable<AnswerName> {
  private static final long NO_SESSION = -1;
  private static final Bytes SESSION_PREFIX = Bytes.utf8("lockstep-session:");
  private static final int DIGITS_MAX = 18;

  /**
   * Parses a key. The key of a session is {@code lockstep-session:ID:N}, where ID is not empty and
   * N is a decimal number without leading zeros.
   */
  static AnswerName of(String scope, Bytes key) {
    int start = key.startsWith(SESSION_PREFIX) ? startOfNumber(key) : -1;
    return start < 0
        ? new AnswerName(scope, key, NO_SESSION)
        : new AnswerName(
            scope, key.slice(0, start), Long.parseLong(key.slice(start, key.length()).utf8()));
  }

  /** The position of N in a key that has the prefix of sessions; -1 if ID or N is not valid. */
  private static int startOfNumber(Bytes key) {
    int start = key.length();
    while (key.at(start - 1) >= '0' && key.at(start - 1) <= '9') {
      start--;
    }
    int digits = key.length() - start;
    boolean hasId = start > SESSION_PREFIX.length() + 1 && key.at(start - 1) == ':';
    boolean hasNumber = digits == 1 || digits > 1 && digits <= DIGITS_MAX && key.at(start) != '0';
    return hasId && hasNumber ? start : -1;
  }

  boolean hasSession() {
    return number != NO_SESSION;
  }

  /** A name that precedes the names of all requests of this session. */
  AnswerName startOfSession() {
    return new AnswerName(scope, text, Long.MAX_VALUE);
  }

  /** Whether this name belongs to a session, and to the same one as {@code other}. */
  boolean isInSessionOf(AnswerName other) {
    return hasSession() && text.equals(other.text) && scope.equals(other.scope);
  }

  @Override
  public int compareTo(AnswerName other) {
    int order = text.compareTo(other.text);
    order = order != 0 ? order : scope.compareTo(other.scope);
    return order != 0 ? order : Long.compare(other.number, number);
  }
}

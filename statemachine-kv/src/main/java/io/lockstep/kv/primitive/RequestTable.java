package io.lockstep.kv.primitive;

import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.map.MapCursor;
import io.lockstep.kv.map.MapEntries;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.kv.quota.UserCounts;
import io.lockstep.raft.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The stored answers to requests with an idempotency key, indexed by key and by age. Immutable; a
 * change takes O(log n). The caller must remove old answers.
 */
public final class RequestTable implements MapEntries<Long, StoredAnswer> {
  /** No answers. */
  public static final RequestTable EMPTY =
      new RequestTable(
          OrderedMap.natural((name, answer) -> answer.digest()),
          OrderedMap.natural((index, answer) -> 0),
          OrderedMap.natural((position, answer) -> 0),
          UserCounts.ZERO,
          0);

  /** The order of answers by user, and then by age. */
  private record OfUser(String user, long index) implements Comparable<OfUser> {
    static OfUser of(StoredAnswer answer) {
      return new OfUser(answer.key().scope(), answer.index());
    }

    @Override
    public int compareTo(OfUser other) {
      int order = user.compareTo(other.user);
      return order != 0 ? order : Long.compare(index, other.index);
    }
  }

  private final OrderedMap<AnswerName, StoredAnswer> answers;
  private final OrderedMap<Long, StoredAnswer> byIndex;

  /** Leaves out the answers to anonymous clients, which cannot have a quota. */
  private final OrderedMap<OfUser, StoredAnswer> byUser;

  private final UserCounts bytesByUser;
  private final long weightBytes;

  private RequestTable(
      OrderedMap<AnswerName, StoredAnswer> answers,
      OrderedMap<Long, StoredAnswer> byIndex,
      OrderedMap<OfUser, StoredAnswer> byUser,
      UserCounts bytesByUser,
      long weightBytes) {
    this.answers = answers;
    this.byIndex = byIndex;
    this.byUser = byUser;
    this.bytesByUser = bytesByUser;
    this.weightBytes = weightBytes;
  }

  public int size() {
    return answers.size();
  }

  public long weightBytes() {
    return weightBytes;
  }

  public long digest() {
    return answers.digest();
  }

  public @Nullable StoredAnswer get(String scope, Bytes text) {
    return answers.get(AnswerName.of(scope, text));
  }

  /**
   * The answer with the highest number in the session of {@code key}. Null if the key names no
   * session, or if no answer of that session is stored.
   */
  public @Nullable StoredAnswer latestOfSession(RequestKey key) {
    AnswerName name = AnswerName.of(key.scope(), key.text());
    var latest = name.hasSession() ? answers.startingAt(name.startOfSession()).firstEntry() : null;
    return latest != null && latest.key().isInSessionOf(name) ? latest.value() : null;
  }

  /** The answer to the request in the log entry at {@code index}; null if none is stored. */
  public @Nullable StoredAnswer at(long index) {
    return byIndex.get(index);
  }

  public @Nullable StoredAnswer oldest() {
    return byIndex.firstValue();
  }

  /** The number of answers to {@code user}. */
  public long countOf(String user) {
    if (user.equals(Principal.ANONYMOUS.user())) {
      return (long) answers.size() - byUser.size();
    }
    return (long) byUser.rank(new OfUser(user, Long.MAX_VALUE)) - byUser.rank(new OfUser(user, 0));
  }

  /** The size of the answers to {@code user}. */
  public long weightBytesOf(String user) {
    return bytesByUser.of(user);
  }

  /** The number of users that have an answer. */
  public int users() {
    return bytesByUser.users();
  }

  /** The oldest answer to {@code user}; null if there is none. */
  public @Nullable StoredAnswer oldestOf(String user) {
    StoredAnswer answer = byUser.startingAt(new OfUser(user, 0)).firstValue();
    return answer != null && answer.key().scope().equals(user) ? answer : null;
  }

  /** A cursor before the oldest answer. */
  @Override
  public MapCursor<Long, StoredAnswer> cursor() {
    return byIndex.cursor();
  }

  /** Adds an answer, or replaces the one with the same key. */
  public RequestTable with(StoredAnswer answer) {
    AnswerName name = nameOf(answer);
    StoredAnswer before = answers.get(name);
    RequestTable others = before == null ? this : without(before);
    return new RequestTable(
        others.answers.put(name, answer),
        others.byIndex.put(answer.index(), answer),
        name.scope().equals(Principal.ANONYMOUS.user())
            ? others.byUser
            : others.byUser.put(OfUser.of(answer), answer),
        others.bytesByUser.plus(name.scope(), answer.weightBytes()),
        others.weightBytes + answer.weightBytes());
  }

  public RequestTable without(StoredAnswer answer) {
    return new RequestTable(
        answers.remove(nameOf(answer)),
        byIndex.remove(answer.index()),
        byUser.remove(OfUser.of(answer)),
        bytesByUser.plus(answer.key().scope(), -answer.weightBytes()),
        weightBytes - answer.weightBytes());
  }

  private static AnswerName nameOf(StoredAnswer answer) {
    return AnswerName.of(answer.key().scope(), answer.key().text());
  }
}

package io.lockstep.frontend.auth;

import io.lockstep.kv.command.Need;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the requests to this node for which the client had no permission. This lets an
 * administrator find missing permissions before they are enforced. Thread-safe.
 */
public final class RefusedRequests {
  private static final int KINDS_MAX = 1_000;

  /** Keeps one client that requests many different objects from filling the whole table. */
  private static final int KINDS_PER_CLIENT_MAX = 100;

  /**
   * Requests that are counted together.
   *
   * @param address the address of the client
   * @param missing the first permission that the client did not have
   */
  public record Kind(String user, String address, String route, Need missing) {}

  /** How many requests of one kind there were. */
  public record Count(Kind kind, long requests) {}

  private final Map<Kind, LongAdder> counts = new ConcurrentHashMap<>();

  /** Counts a request. Ignores a new kind if a limit on kinds is reached. */
  public void add(Kind kind) {
    LongAdder count = counts.get(kind);
    if (count == null) {
      if (counts.size() >= KINDS_MAX || kindsOf(kind) >= KINDS_PER_CLIENT_MAX) {
        return;
      }
      count = counts.computeIfAbsent(kind, added -> new LongAdder());
    }
    count.increment();
  }

  private long kindsOf(Kind client) {
    return counts.keySet().stream()
        .filter(
            kind -> kind.user().equals(client.user()) && kind.address().equals(client.address()))
        .count();
  }

  /** Forgets all requests. */
  public void clear() {
    counts.clear();
  }

  /** All kinds, the most frequent first. */
  public List<Count> list() {
    return counts.entrySet().stream()
        .map(entry -> new Count(entry.getKey(), entry.getValue().sum()))
        .sorted(Comparator.comparingLong(Count::requests).reversed())
        .toList();
  }
}

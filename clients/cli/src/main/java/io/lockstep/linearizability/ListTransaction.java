package io.lockstep.linearizability;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * One attempt to read some lists, and to append a value to some of them. All lists begin empty.
 *
 * @param value unique in the history. It also names the transaction
 * @param reads the lists before the append, by key. For a write, these are its conditions
 * @param appends the keys that get the value; each is also in {@code reads}
 */
public record ListTransaction(
    String client,
    long value,
    Map<String, List<Long>> reads,
    Set<String> appends,
    Outcome outcome,
    long invokedAt,
    long returnedAt) {
  /** The result that the client has learned. */
  public enum Outcome {
    COMMITTED,
    REFUSED,
    /** It may commit at any time after its invocation, or never. */
    UNKNOWN
  }

  /** The list under a key of {@link #reads} after this transaction. */
  public List<Long> after(String key) {
    List<Long> list = new ArrayList<>(Objects.requireNonNull(reads.get(key)));
    if (appends.contains(key)) {
      list.add(value);
    }
    return list;
  }

  public ListTransaction ended(Outcome result, long time) {
    return new ListTransaction(client, value, reads, appends, result, invokedAt, time);
  }

  public String name() {
    return "T" + value;
  }
}

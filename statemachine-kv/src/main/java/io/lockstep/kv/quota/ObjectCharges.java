package io.lockstep.kv.quota;

import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.map.Digest;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.raft.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The bytes that users have added to objects that no lease ends, such as latches. A charge lasts
 * until its object is removed. Immutable.
 *
 * @param totals the sum of each user's {@code entries}
 */
public record ObjectCharges(OrderedMap<Key, Long> entries, UserCounts totals) {
  /** No charges. */
  public static final ObjectCharges EMPTY =
      new ObjectCharges(
          OrderedMap.natural((key, bytes) ->
              new Digest(bytes).add(key.kind().text()).add(key.name()).add(key.user()).value()),
          UserCounts.ZERO);

  /** An object and a user. The users of one object are adjacent. */
  public record Key(ObjectKind kind, Bytes name, String user) implements Comparable<Key> {
    @Override
    public int compareTo(Key other) {
      int order = kind.compareTo(other.kind);
      order = order != 0 ? order : name.compareTo(other.name);
      return order != 0 ? order : user.compareTo(other.user);
    }
  }

  public ObjectCharges plus(Key key, long bytes) {
    Long before = entries.get(key);
    return new ObjectCharges(
        entries.put(key, before == null ? bytes : before + bytes), totals.plus(key.user(), bytes));
  }

  /** The first user who is charged for an object; null if there is none. */
  public @Nullable String firstUserOf(ObjectKind kind, Bytes name) {
    Key key = entries.startingAt(new Key(kind, name, "")).firstKey();
    return key != null && key.kind() == kind && key.name().equals(name) ? key.user() : null;
  }

  /** Removes the charges of all users for one object. */
  public ObjectCharges without(ObjectKind kind, Bytes name) {
    ObjectCharges rest = this;
    for (var entry : entries.startingAt(new Key(kind, name, ""))) {
      Key key = entry.key();
      if (key.kind() != kind || !key.name().equals(name)) {
        break;
      }
      rest =
          new ObjectCharges(rest.entries.remove(key), rest.totals.plus(key.user(), -entry.value()));
    }
    return rest;
  }
}

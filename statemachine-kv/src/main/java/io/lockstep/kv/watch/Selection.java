package io.lockstep.kv.watch;

import io.lockstep.kv.command.KeyRange;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.raft.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/** The events that a watch reports. */
public sealed interface Selection {
  /** Whether the watch reports {@code event}. */
  boolean selects(Event event);

  /** The topic of the selected objects; null for keys. */
  default @Nullable Topic topic() {
    return null;
  }

  /** The names of the selected keys or objects. */
  default KeyRange names() {
    return switch (this) {
      case OneKey(Bytes key) -> KeyRange.of(key);
      case KeyPrefix(Bytes prefix) -> KeyRange.prefix(prefix);
      case KeysIn(KeyRange range) -> range;
      case One(Topic _, Bytes name) -> KeyRange.of(name);
      case OfWorker(Bytes group, LeaseId _) -> KeyRange.of(group);
      case Prefix(Topic _, Bytes prefix) -> KeyRange.prefix(prefix);
    };
  }

  /** Changes of one key. */
  record OneKey(Bytes key) implements Selection {
    @Override
    public boolean selects(Event event) {
      return event instanceof Event.OfKey change && change.key().equals(key);
    }
  }

  /** Changes of all keys that start with {@code prefix}. */
  record KeyPrefix(Bytes prefix) implements Selection {
    @Override
    public boolean selects(Event event) {
      return event instanceof Event.OfKey change && change.key().startsWith(prefix);
    }
  }

  /** Changes of all keys within a range. */
  record KeysIn(KeyRange range) implements Selection {
    @Override
    public boolean selects(Event event) {
      return event instanceof Event.OfKey change && range.contains(change.key());
    }
  }

  /** Changes of one object of a topic. */
  record One(Topic topic, Bytes name) implements Selection {
    @Override
    public boolean selects(Event event) {
      return Topic.of(event) == topic && Topic.name(event).equals(name);
    }
  }

  /** Changes of the worker that has {@code lease}, of its shards, and of its group's count. */
  record OfWorker(Bytes group, LeaseId lease) implements Selection {
    @Override
    public Topic topic() {
      return Topic.SHARD;
    }

    @Override
    public boolean selects(Event event) {
      return event instanceof Event.OfShard change
          && (lease.equals(change.lease()) || change.change() == Event.ShardChange.RESIZED)
          && change.group().equals(group);
    }
  }

  /** Changes of all objects of a topic whose names start with {@code prefix}. */
  record Prefix(Topic topic, Bytes prefix) implements Selection {
    @Override
    public boolean selects(Event event) {
      return Topic.of(event) == topic && Topic.name(event).startsWith(prefix);
    }
  }
}

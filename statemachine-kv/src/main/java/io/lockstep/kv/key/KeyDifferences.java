package io.lockstep.kv.key;

import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.map.MapCursor;
import io.lockstep.raft.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Finds the keys under a prefix that were written, created or deleted between two revisions, in key
 * order. It skips the tree nodes that both key spaces share, so the time depends on the changes,
 * not on the number of keys. Owned by one thread.
 */
public final class KeyDifferences implements Differences {
  private final Bytes prefix;
  private final MapCursor<Bytes, KeyRecord> earlierKeys;
  private final MapCursor<Bytes, KeyRecord> laterKeys;
  private @Nullable KeyRecord earlier;
  private @Nullable KeyRecord later;

  /** Both key spaces must belong to one history. */
  public KeyDifferences(KeySpace earlierSpace, KeySpace laterSpace, Bytes prefix) {
    this.prefix = prefix;
    earlierKeys = earlierSpace.startingAt(prefix).cursor();
    laterKeys = laterSpace.startingAt(prefix).cursor();
    earlier = next(earlierKeys);
    later = next(laterKeys);
  }

  @Override
  public boolean isDone() {
    return earlier == null && later == null;
  }

  @Override
  public @Nullable Difference step() {
    KeyRecord before = earlier;
    KeyRecord after = later;
    if (before != null && (after == null || before.key().compareTo(after.key()) < 0)) {
      earlier = next(earlierKeys);
      return new Difference(before.key(), before, null);
    }
    if (after == null) {
      return null;
    }
    if (before == null || !before.key().equals(after.key())) {
      later = next(laterKeys);
      return new Difference(after.key(), null, after);
    }
    earlierKeys.skipShared(laterKeys);
    earlier = next(earlierKeys);
    later = next(laterKeys);
    return before.meta().modRevision() == after.meta().modRevision()
        ? null
        : new Difference(after.key(), before, after);
  }

  private @Nullable KeyRecord next(MapCursor<Bytes, KeyRecord> cursor) {
    KeyRecord record = cursor.nextValue();
    return record != null && record.key().startsWith(prefix) ? record : null;
  }
}

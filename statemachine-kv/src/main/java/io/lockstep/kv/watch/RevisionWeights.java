package io.lockstep.kv.watch;

import io.lockstep.kv.command.KeyRecord;
import java.util.List;

/** The sizes of revisions, as the quota counts them. These are replicated rules. */
public final class RevisionWeights {
  /** A revision's objects, and the tree nodes that the change of a key copies. */
  static final int REVISION_BYTES = 1200;

  /** The part of {@link #REVISION_BYTES} for these tree nodes. */
  private static final int KEY_TREE_BYTES = 1100;

  static final int EVENT_BYTES = 100;

  private RevisionWeights() {}

  /**
   * The weight as if each revision changed a key. It is the weight below level 7. From that level
   * on, it gives the least length of the history, and the cost in a team's budget.
   */
  static long nominal(List<Event> events) {
    long weight = REVISION_BYTES;
    for (Event event : events) {
      weight += EVENT_BYTES + bytesOf(event);
    }
    return weight;
  }

  static boolean isPacked(List<Event> events, long nominal) {
    return nominal <= PackedRevision.NOMINAL_BYTES_MAX && !changesData(events);
  }

  static long ofPacked(byte[] encoded, long nominal) {
    return Math.min(nominal, PackedRevision.weightOf(encoded));
  }

  static long ofUnpacked(List<Event> events, long nominal) {
    for (Event event : events) {
      if (event instanceof Event.OfKey) {
        return nominal;
      }
    }
    return nominal - KEY_TREE_BYTES;
  }

  /** Whether the events change a key or a znode. */
  static boolean changesData(List<Event> events) {
    for (Event event : events) {
      if (event instanceof Event.OfKey || event instanceof Event.OfNode) {
        return true;
      }
    }
    return false;
  }

  /** For a change of a key, the size of the replaced record; for any other event, its own size. */
  private static long bytesOf(Event event) {
    if (event instanceof Event.OfKey change) {
      KeyRecord previous = change.previous();
      return previous == null ? 0 : previous.weightBytes();
    }
    return event.weightBytes();
  }
}

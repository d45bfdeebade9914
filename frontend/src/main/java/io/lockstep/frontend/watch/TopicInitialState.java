package io.lockstep.frontend.watch;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.kv.watch.InitialStateCursor;
import io.lockstep.kv.watch.InitialStateItem;

/**
 * The initial state for a watch of locks, elections or other objects that are not keys. It is
 * written as events.
 */
final class TopicInitialState implements WatchInitialState {
  /**
   * The maximum number of objects to visit in one step. The selection may contain only a few of
   * very many objects, and the search for them must not block the event loop.
   */
  private static final int STEP_VISITS = 4_096;

  /** Visiting one object counts as writing this many bytes against the hub's budget for a turn. */
  private static final int VISIT_COST_BYTES = 8;

  private final long revision;
  private final InitialStateCursor cursor;
  private int visited;
  private int items;

  TopicInitialState(long revision, InitialStateCursor cursor) {
    this.revision = revision;
    this.cursor = cursor;
  }

  @Override
  public boolean writeSome(JsonWriter out, WatchFormat format) {
    visited = 0;
    items = 0;
    boolean more = true;
    while (more && visited < STEP_VISITS && items < STEP_ITEMS && out.size() < STEP_BYTES) {
      more = cursor.step(item -> write(out, format, item));
      visited++;
    }
    if (items > 0) {
      WatchFrameWriter.endItems(out, format);
    }
    return !more;
  }

  private void write(JsonWriter out, WatchFormat format, InitialStateItem item) {
    if (items == 0) {
      WatchFrameWriter.beginItems(out, format, revision);
    }
    items++;
    switch (item) {
      case InitialStateItem.AsEvent(var event) -> WatchFrameWriter.write(out, format, event);
      case InitialStateItem.LiveLease(var lease) ->
          out.begin().field("type", "running").field("lease", lease.toString()).end();
    }
  }

  @Override
  public int costBytes() {
    return visited * VISIT_COST_BYTES;
  }
}

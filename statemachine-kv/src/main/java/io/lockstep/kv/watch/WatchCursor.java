package io.lockstep.kv.watch;

import io.lockstep.kv.watch.WatchStep.Changes;
import io.lockstep.kv.watch.WatchStep.Frame;
import io.lockstep.kv.watch.WatchStep.Gap;
import java.util.ArrayList;
import java.util.List;

/**
 * The position of a watch in the event log. Events are read from the log on demand and not queued,
 * so a slow watch costs no memory. Owned by one thread.
 */
public final class WatchCursor {
  /** The maximum number of revisions that one call of {@link #next} reads. */
  private static final int STEP_REVISIONS_MAX = 4096;

  private final Selection selection;
  private final boolean withPrevious;
  private long position;
  private int examined;

  /**
   * A cursor for the events after revision {@code after}, which may be in the future. A watch with
   * {@code from=R} begins after {@code R - 1}.
   */
  public WatchCursor(Selection selection, long after) {
    this(selection, after, false);
  }

  /**
   * As {@link #WatchCursor(Selection, long)}.
   *
   * @param withPrevious whether the previous values of keys count against the size of a step
   */
  public WatchCursor(Selection selection, long after, boolean withPrevious) {
    this.withPrevious = withPrevious;
    this.selection = selection;
    this.position = after;
  }

  /** The revision up to which all selected events were returned. */
  public long position() {
    return position;
  }

  /**
   * The work of the last {@link #next}, as a number of bytes that take as long to send. A step may
   * examine thousands of events and select none.
   */
  public int costBytes() {
    return (int) Math.min(8L * examined, 1 << 30);
  }

  public Selection selection() {
    return selection;
  }

  /**
   * Advances the cursor to {@code revision}. The caller must know that the skipped revisions have
   * no selected events. Never moves the cursor back.
   */
  public void skipTo(long revision) {
    position = Math.max(position, revision);
  }

  /**
   * Returns the next events. All selected events of one revision are in the same step.
   *
   * @param log the current log; it must not be older than in the previous call
   * @param bytesMax a soft limit: once the events reach this size, the step reads no further
   *     revision
   */
  public WatchStep next(EventLog log, long bytesMax) {
    examined = 0;
    long head = log.latest().number();
    if (position >= head) {
      return new Changes(List.of(), position, false);
    }
    if (position < log.compacted()) {
      return new Gap(log.compacted() + 1);
    }
    List<Frame> frames = new ArrayList<>();
    RevisionCursor revisions = log.from(position + 1);
    long bytes = 0;
    for (int i = 0; i < STEP_REVISIONS_MAX && position < head && bytes < bytesMax; i++) {
      Revision revision = revisions.next();
      if (revision == null) {
        break;
      }
      position = revision.number();
      examined += revision.events().size();
      List<Event> selected = selected(revision);
      if (!selected.isEmpty()) {
        frames.add(new Frame(position, revision.stamp(), selected));
        bytes += weightOf(selected);
      }
    }
    return new Changes(frames, position, position < head);
  }

  private List<Event> selected(Revision revision) {
    List<Event> selected = new ArrayList<>();
    for (Event event : revision.events()) {
      if (selection.selects(event)) {
        selected.add(event);
      }
    }
    return selected;
  }

  private long weightOf(List<Event> events) {
    long sum = 0;
    for (Event event : events) {
      sum += event.weightBytes(withPrevious);
    }
    return sum;
  }
}

package io.lockstep.kv.watch;

import io.lockstep.kv.watch.WatchStep.Changes;
import io.lockstep.kv.watch.WatchStep.Frame;
import io.lockstep.kv.watch.WatchStep.Gap;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The position of a watch in the event log. Events are read from the log on demand and not queued,
 * so a slow watch costs no memory. Owned by one thread.
 */
public final class WatchCursor {
  /** A step skips at most this many blocks. */
  private static final int STEP_BLOCKS_MAX = 1_024;

  private final Selection selection;
  private final boolean withPrevious;
  private final EventBlocks blocks;
  private long position;
  private int examined;

  /** The large revision after {@link #position}, while it is partly read; else null. */
  private @Nullable Revision open;

  private int nextBlock;

  /**
   * Whether the cursor has read a log without a gap. Only then does it cross a raise of the
   * revision: a new watch at a compacted revision may have that number from another store.
   */
  private boolean hasBegun;

  /**
   * A cursor for the events after revision {@code after}, which may be in the future. A watch with
   * {@code from=R} begins after {@code R - 1}.
   */
  public WatchCursor(Selection selection, long after) {
    this(selection, after, false, new EventBlocks());
  }

  /**
   * As {@link #WatchCursor(Selection, long)}.
   *
   * @param withPrevious whether the previous values of keys count against the size of a step
   * @param blocks shared by the cursors of one thread
   */
  public WatchCursor(Selection selection, long after, boolean withPrevious, EventBlocks blocks) {
    this.withPrevious = withPrevious;
    this.selection = selection;
    this.position = after;
    this.blocks = blocks;
  }

  /** An independent cursor at the same event. */
  public WatchCursor copy() {
    WatchCursor copy = new WatchCursor(selection, position, withPrevious, blocks);
    copy.open = open;
    copy.nextBlock = nextBlock;
    copy.hasBegun = hasBegun;
    return copy;
  }

  /** Whether the cursor has read only a part of the revision after its {@link #position}. */
  public boolean isInsideRevision() {
    return open != null;
  }

  /** The revision up to which all selected events were returned. */
  public long position() {
    return position;
  }

  /**
   * The work of the last {@link #next}, as a number of bytes that take as long to send. A step may
   * examine hundreds of events and select none.
   */
  public int costBytes() {
    return 8 * examined;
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
   * Returns the next events. A step reads less than two {@linkplain EventBlocks blocks} of events.
   * A large revision takes several steps, which have no events of other revisions. The cursor
   * finishes such a revision even if it is compacted meanwhile.
   *
   * @param log the current log; it must not be older than in the previous call
   * @param bytesMax a soft limit: once the events reach this size, the step reads no further
   *     revision
   */
  public WatchStep next(EventLog log, long bytesMax) {
    examined = 0;
    long head = log.latest().number();
    if (open != null) {
      return nextPart(open, head);
    }
    long compacted = log.compactedFor(selection);
    if (position < compacted) {
      Revision kept = hasBegun && position < log.compacted() ? log.after(position) : null;
      return kept == null ? new Gap(compacted + 1) : nextPart(kept, head);
    }
    hasBegun = true;
    if (position >= head) {
      return new Changes(List.of(), position, false);
    }
    List<Frame> frames = new ArrayList<>();
    RevisionCursor revisions =
        selection.topic() == null ? log.dataAfter(position) : log.from(position + 1);
    long bytes = 0;
    while (examined < EventBlocks.BLOCK_EVENTS && position < head && bytes < bytesMax) {
      Revision revision = revisions.next();
      position = revision == null ? head : revision.number() - 1;
      if (revision == null) {
        break;
      }
      if (EventBlocks.count(revision) > 1) {
        return frames.isEmpty() ? nextPart(revision, head) : new Changes(frames, position, true);
      }
      position = revision.number();
      List<Event> selected = selected(revision.events());
      if (!selected.isEmpty()) {
        frames.add(new Frame(position, revision.stamp(), selected));
        bytes += weightOf(selected);
      }
    }
    return new Changes(frames, position, position < head);
  }

  private Changes nextPart(Revision revision, long head) {
    int count = EventBlocks.count(revision);
    int end = Math.min(count, nextBlock + STEP_BLOCKS_MAX);
    int block = blocks.seek(revision, selection.names(), nextBlock, end);
    examined += block - nextBlock;
    List<Event> selected = block < end ? selected(EventBlocks.events(revision, block)) : List.of();
    nextBlock = Math.min(block + 1, end);
    open = revision;
    if (nextBlock == count) {
      open = null;
      nextBlock = 0;
      position = revision.number();
    }
    Frame part = new Frame(revision.number(), revision.stamp(), selected);
    return new Changes(selected.isEmpty() ? List.of() : List.of(part), position, position < head);
  }

  private List<Event> selected(List<Event> events) {
    examined += Math.max(1, events.size());
    List<Event> selected = new ArrayList<>();
    for (Event event : events) {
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

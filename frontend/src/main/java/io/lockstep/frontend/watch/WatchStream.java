package io.lockstep.frontend.watch;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.kv.KvView;
import io.lockstep.kv.watch.Selection;
import io.lockstep.kv.watch.WatchCursor;
import io.lockstep.kv.watch.WatchStep;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One watch that sends its changes to a client. It stores no events, only a position in the
 * history. If the client reads too slowly, the watch pauses and falls behind. Use it only on the
 * event loop of its hub.
 */
public final class WatchStream implements Watcher, ProgressStream {
  private static final int STEP_BYTES = 64 << 10;

  enum Phase {
    /** The initial state is being sent. */
    STATE,
    /** Every change up to the hub's position was sent. */
    IDLE,
    /** There may be more changes to send. */
    READY,
    /** The client must read before more can be sent. */
    PAUSED,
    /** The watch is over. */
    ENDED
  }

  private final WatchHub hub;
  private final WatchQueue queue;
  private final WatchFormat format;
  private final WatchCursor cursor;
  private final WatchOutput out;

  /** The group of watches on the same stream; null if this watch has the stream to itself. */
  private final @Nullable WatchGroup group;

  private @Nullable WatchInitialState state;

  /** A long frame that is not completely sent yet; null for none. */
  private @Nullable ChunkedFrame openFrame;

  private Phase phase;

  /** Whether the client must read before more of the initial state can be sent. */
  private boolean stateBlocked;

  /** Whether the client lacks a part of the initial state, and so has no complete revision. */
  private boolean stateIncomplete;

  /** The time of the last progress message. */
  private long lastProgressNanos;

  WatchStream(
      WatchHub hub,
      WatchOutput out,
      WatchFormat format,
      Selection selection,
      long after,
      @Nullable WatchInitialState state,
      @Nullable WatchGroup group) {
    this.hub = hub;
    this.format = format;
    this.cursor = hub.cursor(selection, after, format.previous());
    this.queue = group == null ? new WatchQueue(hub) : group.queue();
    this.out = out;
    this.group = group;
    this.state = state;
    this.stateIncomplete = state != null;
    this.phase = state == null ? Phase.READY : Phase.STATE;
  }

  @Override
  public WatchQueue queue() {
    return queue;
  }

  @Override
  public Selection selection() {
    return cursor.selection();
  }

  /**
   * Returns whether the initial state is no longer needed. If the changes that follow the initial
   * state have been compacted, the watch cannot continue from it. This method then drops the state,
   * and the watch sends a gap event.
   */
  boolean releaseStateIfUnneeded(long compactedRevision) {
    if (phase == Phase.STATE && cursor.position() < compactedRevision) {
      state = null;
      stateBlocked = false;
      phase = Phase.READY;
      hub.ready(this);
    }
    return phase != Phase.STATE;
  }

  boolean isOver() {
    return phase == Phase.ENDED;
  }

  /** Sends the headers, and begins to send data. */
  void start(KvView view) {
    out.attach(this::drained, this::leaveHub);
    out.begin(format, view.revision());
    lastProgressNanos = out.nanoTime();
    if (state == null && group == null && hub.isCurrent()) {
      writeProgress(cursor.position());
    }
    hub.ready(this);
  }

  @Override
  public void wake(long hubPosition) {
    if (phase == Phase.IDLE) {
      cursor.skipTo(hubPosition);
      phase = Phase.READY;
      hub.ready(this);
    }
  }

  @Override
  public int serve(KvView view) {
    WatchInitialState remaining = state;
    if (phase == Phase.STATE && remaining != null) {
      return serveState(remaining);
    }
    if (phase != Phase.READY) {
      return 0;
    }
    if (out.full()) {
      phase = Phase.PAUSED;
      return 0;
    }
    ChunkedFrame frame = openFrame;
    if (frame != null) {
      out.hold(frame.revision());
      return servePiece(frame, view);
    }
    return switch (cursor.next(view.events(), STEP_BYTES)) {
      case WatchStep.Gap(long oldest) -> {
        JsonWriter text = out.json();
        WatchFrameWriter.gap(text, format, oldest);
        finish(text);
        yield text.size();
      }
      case WatchStep.Changes changes -> cursor.costBytes() + serveChanges(changes);
    };
  }

  private int serveChanges(WatchStep.Changes changes) {
    List<WatchStep.Frame> frames = changes.frames();
    // The cursor stops after the frame that reaches STEP_BYTES, so a long frame is always last.
    if (!frames.isEmpty()
        && (cursor.isInsideRevision() || ChunkedFrame.isLong(frames.getLast(), format))) {
      openFrame = new ChunkedFrame(frames.getLast(), format, cursor);
      frames = frames.subList(0, frames.size() - 1);
    }
    int sent = hub.frames().write(out, format, selection(), frames);
    if (changes.more() || openFrame != null) {
      hub.ready(this);
    } else {
      phase = Phase.IDLE;
      hub.idle(this, cursor.position());
    }
    return sent;
  }

  private int servePiece(ChunkedFrame remaining, KvView view) {
    int size = remaining.sendPiece(out, hub.frames(), view.events());
    if (remaining.isComplete()) {
      openFrame = null;
      out.release();
    }
    hub.ready(this);
    return size;
  }

  private int serveState(WatchInitialState remaining) {
    stateBlocked = out.full();
    if (stateBlocked) {
      return 0;
    }
    JsonWriter text = out.json();
    boolean complete = remaining.writeSome(text, format);
    if (complete) {
      WatchFrameWriter.synced(text, format, cursor.position());
      stateIncomplete = false;
      state = null;
      phase = Phase.READY;
    }
    out.write(text);
    hub.ready(this);
    return Math.max(text.size(), remaining.costBytes());
  }

  /**
   * Sends a progress message when one is due, even if the watch is also sending changes. Not called
   * for a watch that shares its stream.
   */
  @Override
  public boolean sendProgress(long nowNanos, long hubPosition, long progressNanos) {
    boolean betweenFrames = phase != Phase.ENDED && !stateIncomplete && openFrame == null;
    if (betweenFrames && nowNanos - lastProgressNanos >= progressNanos && !out.full()) {
      writeProgress(completeRevision(hubPosition));
    }
    return phase != Phase.ENDED;
  }

  /** The revision up to which every change was sent; 0 during the initial state. */
  long completeRevision(long hubPosition) {
    if (phase == Phase.IDLE) {
      cursor.skipTo(hubPosition);
    }
    ChunkedFrame frame = openFrame;
    if (frame != null) {
      return frame.revision() - 1;
    }
    return stateIncomplete ? 0 : cursor.position();
  }

  @Override
  public void stopping(long hubPosition) {
    if (!cutOpenFrame()) {
      JsonWriter text = out.json();
      WatchFrameWriter.goodbye(text, format, completeRevision(hubPosition), hub.retryMillis());
      finish(text);
    }
  }

  @Override
  public void diverged() {
    if (!cutOpenFrame()) {
      JsonWriter text = out.json();
      WatchFrameWriter.diverged(text, format, hub.retryMillis());
      finish(text);
    }
  }

  /**
   * Aborts the stream if a frame is incomplete, because the client would mistake a closing message
   * for a part of that frame. Returns whether the watch is over.
   */
  private boolean cutOpenFrame() {
    if (openFrame != null) {
      abort();
    }
    return phase == Phase.ENDED;
  }

  @Override
  public void abort() {
    if (phase != Phase.ENDED) {
      leaveHub();
      out.abort();
    }
  }

  private void writeProgress(long revision) {
    JsonWriter text = out.json();
    WatchFrameWriter.progress(text, format, revision);
    out.write(text);
    lastProgressNanos = out.nanoTime();
  }

  private void finish(JsonWriter last) {
    out.write(last);
    leaveHub();
    out.end();
  }

  private void drained() {
    if (phase == Phase.PAUSED) {
      phase = Phase.READY;
      hub.ready(this);
    } else if (phase == Phase.STATE && stateBlocked) {
      stateBlocked = false;
      hub.ready(this);
    }
  }

  /** Also drops the state, because the other watches of a group or a slow client keep this one. */
  private void leaveHub() {
    phase = Phase.ENDED;
    state = null;
    openFrame = null;
    hub.remove(this);
  }
}

package io.lockstep.frontend.watch;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.EventLog;
import io.lockstep.kv.watch.WatchCursor;
import io.lockstep.kv.watch.WatchStep;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;

/**
 * A frame that is too long to write at once, for example because it reports one large value, or the
 * expiry of a lease with thousands of keys. It is sent in pieces, as fast as the client reads. Each
 * event is encoded just before it is sent.
 */
final class ChunkedFrame {
  private static final int PIECE_BYTES = 64 << 10;

  private final WatchStep.Frame first;
  private final WatchFormat format;
  private final WatchCursor cursor;

  /** The events that the cursor has returned, and that are not completely sent. */
  private final Queue<Event> unsent;

  /** How many bytes of the next event were already sent. Always 0 unless this event is large. */
  private int sent;

  private boolean begun;
  private boolean complete;

  /**
   * Creates a frame with the events of {@code first}, and those that {@code cursor} finds in the
   * rest of that revision.
   */
  ChunkedFrame(WatchStep.Frame first, WatchFormat format, WatchCursor cursor) {
    this.first = first;
    this.format = format;
    this.cursor = cursor;
    this.unsent = new ArrayDeque<>(first.events());
  }

  /** Whether a frame must be sent in pieces. */
  static boolean isLong(WatchStep.Frame frame, WatchFormat format) {
    long bytes = 0;
    for (Event event : frame.events()) {
      bytes += event.weightBytes(format.previous());
      if (bytes > PIECE_BYTES) {
        return true;
      }
    }
    return false;
  }

  /** The revision of the frame. */
  long revision() {
    return first.revision();
  }

  /** Whether the whole frame was sent. */
  boolean isComplete() {
    return complete;
  }

  /**
   * Sends the next piece, or searches for more events. Returns the work as a number of bytes.
   *
   * @param cache shares the encoding of a large event with other watches that send the same event
   */
  int sendPiece(WatchOutput out, FrameCache cache, EventLog log) {
    if (unsent.isEmpty() && cursor.isInsideRevision()) {
      if (cursor.next(log, PIECE_BYTES) instanceof WatchStep.Changes part) {
        part.frames().forEach(frame -> unsent.addAll(frame.events()));
      }
      return cursor.costBytes();
    }
    if (!unsent.isEmpty() && isLarge(unsent.element())) {
      return sendPart(out, cache);
    }
    JsonWriter text = out.json();
    while (!unsent.isEmpty() && !isLarge(unsent.element()) && text.size() < PIECE_BYTES) {
      WatchFrameWriter.write(beforeEvent(text), format, unsent.remove());
    }
    complete = unsent.isEmpty() && !cursor.isInsideRevision();
    if (complete) {
      WatchFrameWriter.endItems(text, format);
    }
    int size = text.size();
    out.write(text);
    return size;
  }

  /** Sends the next part of a large event. */
  private int sendPart(WatchOutput out, FrameCache cache) {
    if (sent == 0) {
      out.write(beforeEvent(out.json()));
    }
    byte[] event = cache.event(out, format, cursor.selection(), unsent.element());
    byte[] part = Arrays.copyOfRange(event, sent, Math.min(event.length, sent + PIECE_BYTES));
    sent += part.length;
    if (sent == event.length) {
      sent = 0;
      unsent.remove();
    }
    out.write(part);
    return part.length;
  }

  private boolean isLarge(Event event) {
    return event.weightBytes(format.previous()) > PIECE_BYTES;
  }

  /** Begins the frame, or separates the next event from the previous one. */
  private JsonWriter beforeEvent(JsonWriter text) {
    if (begun) {
      return text.plain(",");
    }
    begun = true;
    WatchFrameWriter.beginChange(text, format, first);
    return text;
  }
}

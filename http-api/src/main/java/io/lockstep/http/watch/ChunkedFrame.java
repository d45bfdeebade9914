package io.lockstep.http.watch;

import io.lockstep.http.request.JsonWriter;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.Selection;
import io.lockstep.kv.watch.WatchStep;
import java.util.Arrays;

/**
 * A frame that is too long to write at once, for example because it reports one large value, or the
 * expiry of a lease with thousands of keys. It is sent in pieces, as fast as the client reads. Each
 * event is encoded just before it is sent.
 */
final class ChunkedFrame {
  private static final int PIECE_BYTES = 64 << 10;

  private final WatchStep.Frame frame;
  private final WatchFormat format;

  /** The index of the next event to send. */
  private int next;

  /** How many bytes of the next event were already sent. Always 0 unless this event is large. */
  private int sent;

  private ChunkedFrame(WatchStep.Frame frame, WatchFormat format) {
    this.frame = frame;
    this.format = format;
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

  static ChunkedFrame of(WatchStep.Frame frame, WatchFormat format) {
    return new ChunkedFrame(frame, format);
  }

  /** The revision of the frame. */
  long revision() {
    return frame.revision();
  }

  /** Whether the whole frame was sent. */
  boolean isComplete() {
    return next == frame.events().size();
  }

  /**
   * Sends the next piece, and returns its size in bytes.
   *
   * @param cache shares the encoding of a large event with other watches that send the same event
   */
  int sendPiece(WatchOutput out, FrameCache cache, Selection selection) {
    if (isLarge(next)) {
      return sendPart(out, cache.event(out, format, selection, frame, next));
    }
    JsonWriter text = out.json();
    do {
      write(text, format, frame, next);
      next++;
    } while (!isComplete() && !isLarge(next) && text.size() < PIECE_BYTES);
    int size = text.size();
    out.write(text);
    return size;
  }

  /** Sends the next part of a large event. */
  private int sendPart(WatchOutput out, byte[] event) {
    byte[] part = Arrays.copyOfRange(event, sent, Math.min(event.length, sent + PIECE_BYTES));
    sent += part.length;
    if (sent == event.length) {
      sent = 0;
      next++;
    }
    out.write(part);
    return part.length;
  }

  private boolean isLarge(int event) {
    return frame.events().get(event).weightBytes(format.previous()) > PIECE_BYTES;
  }

  /** Writes one event of a frame. The first one also begins the frame, and the last one ends it. */
  static void write(JsonWriter text, WatchFormat format, WatchStep.Frame frame, int event) {
    if (event == 0) {
      WatchFrameWriter.beginChange(text, format, frame);
    } else {
      text.plain(",");
    }
    WatchFrameWriter.write(text, format, frame.events().get(event));
    if (event == frame.events().size() - 1) {
      WatchFrameWriter.endItems(text, format);
    }
  }
}

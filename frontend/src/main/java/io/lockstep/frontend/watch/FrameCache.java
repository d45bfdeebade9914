package io.lockstep.frontend.watch;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.Selection;
import io.lockstep.kv.watch.WatchStep;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Caches the encoded frames that the watches of one event loop are sending. A frame is one message
 * of a watch stream. Watches with the same selection send the same bytes, so they share one
 * encoding. The hub clears the cache when no watch is ready to send more. The size of the cache is
 * limited. Use it only on its event loop.
 */
final class FrameCache {
  private static final int BYTES_MAX = 1 << 20;

  /** The ordinal in a {@link Key} that refers to a whole frame. */
  private static final int ALL = -1;

  private record Key(long revision, WatchFormat format, Selection selection, int event) {}

  private final Map<Key, byte[]> frames = new HashMap<>();
  private int bytes;

  /** Sends frames in one write, and returns their size in bytes. */
  int write(
      WatchOutput out, WatchFormat format, Selection selection, List<WatchStep.Frame> toSend) {
    List<byte[]> texts = new ArrayList<>(toSend.size());
    int totalBytes = 0;
    for (WatchStep.Frame frame : toSend) {
      byte[] text = bytesOf(out, format, selection, frame);
      texts.add(text);
      totalBytes += text.length;
    }
    if (texts.size() == 1) {
      out.write(texts.getFirst());
    } else if (totalBytes > 0) {
      byte[] joined = new byte[totalBytes];
      int position = 0;
      for (byte[] text : texts) {
        System.arraycopy(text, 0, joined, position, text.length);
        position += text.length;
      }
      out.write(joined);
    }
    return totalBytes;
  }

  private byte[] bytesOf(
      WatchOutput out, WatchFormat format, Selection selection, WatchStep.Frame frame) {
    Key key = new Key(frame.revision(), format, selection, ALL);
    byte[] cached = frames.get(key);
    if (cached == null) {
      JsonWriter text = out.json();
      WatchFrameWriter.change(text, format, frame);
      cached = text.toArray();
      if (format.watch() == null && bytes + cached.length <= BYTES_MAX) {
        frames.put(key, cached);
        bytes += cached.length;
      }
    }
    return cached;
  }

  /**
   * Returns the encoding of one large event. If the cache has no room for it, the cache is cleared
   * first.
   */
  byte[] event(WatchOutput out, WatchFormat format, Selection selection, Event event) {
    Key key = new Key(event.revision(), format, selection, event.ordinal());
    byte[] cached = frames.get(key);
    if (cached == null) {
      JsonWriter text = out.json();
      WatchFrameWriter.write(text, format, event);
      cached = text.toArray();
      if (bytes + cached.length > BYTES_MAX) {
        clear();
      }
      frames.put(key, cached);
      bytes += cached.length;
    }
    return cached;
  }

  /** Empties the cache. */
  void clear() {
    if (!frames.isEmpty()) {
      frames.clear();
      bytes = 0;
    }
  }
}

package io.lockstep.frontend.watch;

import io.lockstep.frontend.request.JsonWriter;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Several watches that share the response to one request. The frames of different watches never
 * overlap: while one watch sends a long frame in pieces, the outputs of the other watches report
 * that they are full. The stream ends with the last watch. Use it only on the event loop of its
 * hub.
 */
final class WatchGroup implements ProgressStream {
  private final WatchQueue queue;
  private final WatchOutput out;
  private final WatchFormat format;
  private final Set<Part> parts = new LinkedHashSet<>();

  /** The output of the watch that is sending a frame in pieces; null for none. */
  private @Nullable Part frameOwner;

  private boolean over;

  /**
   * The time of the last progress message. Sending a change does not reset it, because a change in
   * one watch says nothing about the progress of the others.
   */
  private long lastProgressNanos;

  private List<WatchStream> streams = List.of();

  WatchGroup(WatchQueue queue, WatchOutput out, WatchFormat format) {
    this.queue = queue;
    this.out = out;
    this.format = format;
  }

  WatchQueue queue() {
    return queue;
  }

  /** Creates the output of one watch. */
  WatchOutput newPart() {
    Part part = new Part();
    parts.add(part);
    return part;
  }

  /**
   * Sends the headers. If {@code from} is known, also sends a progress message, which flushes the
   * headers to the client.
   *
   * @param all the watches, one for each part
   * @param revision the revision of the state at which the watches begin, for the headers
   * @param from the revision up to which no change is missing at the start; negative if unknown
   */
  void begin(List<WatchStream> all, long revision, long from) {
    streams = List.copyOf(all);
    out.attach(this::drained, this::disconnected);
    out.begin(format, revision);
    lastProgressNanos = out.nanoTime();
    if (from >= 0) {
      writeProgress(from);
    }
  }

  /**
   * Reports the highest revision up to which every watch on the stream has sent all its changes.
   */
  @Override
  public boolean sendProgress(long nowNanos, long hubPosition, long progressNanos) {
    boolean due = nowNanos - lastProgressNanos >= progressNanos;
    if (due && !over && frameOwner == null && !out.full()) {
      long complete = Long.MAX_VALUE;
      for (WatchStream stream : streams) {
        if (!stream.isOver()) {
          complete = Math.min(complete, stream.completeRevision(hubPosition));
        }
      }
      if (complete > 0) {
        writeProgress(complete);
      }
    }
    return !over;
  }

  @Override
  public void abort() {
    if (!over) {
      disconnected();
      out.abort();
    }
  }

  private void writeProgress(long revision) {
    JsonWriter text = out.json();
    WatchFrameWriter.progressOfAll(text, format, revision);
    out.write(text);
    lastProgressNanos = out.nanoTime();
  }

  private void drained() {
    List.copyOf(parts).forEach(part -> part.drained.run());
  }

  private void disconnected() {
    over = true;
    List<Part> all = List.copyOf(parts);
    parts.clear();
    all.forEach(part -> part.disconnected.run());
  }

  /** The output of one watch. */
  private final class Part implements WatchOutput {
    private Runnable drained = () -> {};
    private Runnable disconnected = () -> {};

    @Override
    public void attach(Runnable whenDrained, Runnable onDisconnect) {
      drained = whenDrained;
      disconnected = onDisconnect;
    }

    @Override
    public void begin(WatchFormat ignored, long revision) {}

    @Override
    public boolean full() {
      return over || isInOtherFrame() || out.full();
    }

    private boolean isInOtherFrame() {
      return frameOwner != null && frameOwner != this;
    }

    @Override
    public void hold(long revision) {
      frameOwner = this;
      out.hold(revision);
    }

    @Override
    public void release() {
      frameOwner = null;
      out.release();
      drained();
    }

    @Override
    public JsonWriter json() {
      return out.json();
    }

    @Override
    public void write(JsonWriter text) {
      // Nothing may be written inside the frame of another watch, not even a closing message. If
      // all watches are ending, that other watch aborts the stream, as its frame is incomplete.
      if (!over && !isInOtherFrame()) {
        out.write(text);
      }
    }

    @Override
    public void write(byte[] bytes) {
      if (!over && !isInOtherFrame()) {
        out.write(bytes);
      }
    }

    @Override
    public void end() {
      if (parts.remove(this) && parts.isEmpty() && !over) {
        over = true;
        out.end();
      }
    }

    @Override
    public void abort() {
      if (!over) {
        over = true;
        out.abort();
      }
    }

    @Override
    public long nanoTime() {
      return out.nanoTime();
    }
  }
}

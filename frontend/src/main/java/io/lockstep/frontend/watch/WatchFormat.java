package io.lockstep.frontend.watch;

import org.jspecify.annotations.Nullable;

/**
 * The format of the frames of a watch.
 *
 * @param kind the media type of the stream
 * @param watch the id that the client gave to one of several watches on a stream; null if the
 *     stream has a single watch
 * @param previous whether a change of a key also shows the record that it replaced
 */
public record WatchFormat(Kind kind, @Nullable String watch, boolean previous) {
  /** Server-sent events, on a stream with a single watch. */
  public static final WatchFormat EVENTS = new WatchFormat(Kind.EVENTS, null, false);

  /** One JSON object per line, on a stream with a single watch. */
  public static final WatchFormat LINES = new WatchFormat(Kind.LINES, null, false);

  /** The media type of a stream. */
  public enum Kind {
    /** Server-sent events. */
    EVENTS,
    /** One JSON object per line. */
    LINES
  }

  /** Returns this format for the watch with the id {@code name} on a shared stream. */
  public WatchFormat of(String name) {
    return new WatchFormat(kind, name, previous);
  }

  public WatchFormat withPrevious(boolean wanted) {
    return new WatchFormat(kind, watch, wanted);
  }
}

package io.lockstep.kv.watch;

import io.lockstep.kv.command.Stamp;
import java.util.List;

/** The result of one {@link WatchCursor#next}. */
public sealed interface WatchStep {
  /** The selected events of one revision, or of one part of a large revision. */
  record Frame(long revision, Stamp stamp, List<Event> events) {
    public Frame {
      events = List.copyOf(events);
    }
  }

  /**
   * The remaining selected events up to and including revision {@code through}, or a part of the
   * large revision after it.
   *
   * @param frames one frame for each revision with selected events, in ascending order
   * @param more whether the log has revisions after {@code through}
   */
  record Changes(List<Frame> frames, long through, boolean more) implements WatchStep {
    public Changes {
      frames = List.copyOf(frames);
    }
  }

  /**
   * Events after the cursor's position are compacted. {@code oldestRevision} is the oldest revision
   * that can still be read.
   */
  record Gap(long oldestRevision) implements WatchStep {}
}

package io.lockstep.raft.journal;

import java.io.IOException;

/** Finds and opens the existing segments of one log. */
public interface SegmentSource {
  /** The numbers of all segments, ascending. */
  long[] list() throws IOException;

  /** Opens a segment that an earlier process created. */
  Segment open(long number) throws IOException;

  /** The path of a segment, for messages. */
  String describe(long number);
}

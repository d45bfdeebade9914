package io.lockstep.kv.watch;

import io.lockstep.kv.map.MapCursor;
import org.jspecify.annotations.Nullable;

/**
 * Walks the revisions of one {@link EventLog} in order. Owned by one thread; each step takes O(1).
 */
public final class RevisionCursor {
  private final @Nullable MapCursor<Long, RevisionChunk> closed;
  private final RevisionChunk open;
  private RevisionChunk chunk;
  private int position;

  /**
   * A cursor before revision {@code number}.
   *
   * @param first the chunk with that revision
   * @param closed the chunks between {@code first} and {@code open}; null if {@code first} is the
   *     open chunk
   */
  RevisionCursor(
      RevisionChunk first,
      long number,
      @Nullable MapCursor<Long, RevisionChunk> closed,
      RevisionChunk open) {
    this.closed = closed;
    this.open = open;
    chunk = first;
    position = first.position(number);
  }

  /** The next revision; null after the latest. */
  public @Nullable Revision next() {
    if (position == chunk.size()) {
      if (chunk == open) {
        return null;
      }
      RevisionChunk following = closed == null ? null : closed.nextValue();
      chunk = following == null ? open : following;
      position = 0;
    }
    return chunk.get(position++);
  }
}

package io.lockstep.kv.watch;

import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Walks the revisions of one {@link EventLog} in order, without the compacted ones. Owned by one
 * thread.
 */
public final class RevisionCursor {
  private final Walk data;
  private final Walk grants;

  /** A cursor before revision {@code number}. */
  RevisionCursor(DataSeries data, RevisionSeries grants, long number) {
    this.data = new Walk(data::chunkFrom, number);
    this.grants = new Walk(grants::chunkFrom, number);
  }

  /** The next revision; null after the last. */
  public @Nullable Revision next() {
    return (data.nextNumber() < grants.nextNumber() ? data : grants).next();
  }

  private static final class Walk {
    private final LongFunction<@Nullable RevisionChunk> chunkFrom;
    private @Nullable RevisionChunk chunk;
    private int position;

    Walk(LongFunction<@Nullable RevisionChunk> chunkFrom, long number) {
      this.chunkFrom = chunkFrom;
      chunk = chunkFrom.apply(number);
      position = chunk == null ? 0 : chunk.position(number);
    }

    long nextNumber() {
      return chunk == null ? Long.MAX_VALUE : chunk.get(position).number();
    }

    @Nullable Revision next() {
      if (chunk == null) {
        return null;
      }
      StoredRevision found = chunk.get(position++);
      if (position == chunk.size()) {
        chunk = chunkFrom.apply(found.number() + 1);
        position = 0;
      }
      return found.unpacked();
    }
  }
}

package io.lockstep.raft.spi;

import io.lockstep.raft.Invariant;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import java.io.IOException;

/**
 * Writes a state as a sequence of items, in chunks of about {@link #CHUNK_BYTES_AIM}. An item is
 * its length in four bytes followed by its bytes, and may continue in the next chunk. The same
 * items always give the same chunks. Owned by one thread.
 */
public final class ItemWriter {
  /** After each item, the writer flushes its buffer if the buffer has at least this many bytes. */
  public static final int CHUNK_BYTES_AIM = 128 << 10;

  public static final int ITEM_BYTES_MAX = 256 << 20;

  private static final int LENGTH_BYTES = 4;

  private final ChunkSink sink;
  private ByteWriter buffer = new ByteWriter(CHUNK_BYTES_AIM + (8 << 10));
  private int start = -1;

  public ItemWriter(ChunkSink sink) {
    this.sink = sink;
  }

  /** Begins an item. All bytes written until {@link #end} belong to it. */
  public ByteWriter begin() {
    Invariant.check(start < 0, "only one item is written at a time");
    start = buffer.size();
    return buffer.i32(0);
  }

  public void end() throws IOException {
    int length = buffer.size() - start - LENGTH_BYTES;
    Invariant.check(start >= 0 && length <= ITEM_BYTES_MAX, "item not begun, or too long");
    buffer.patchI32(start, length);
    start = -1;
    if (buffer.size() >= CHUNK_BYTES_AIM) {
      flush();
    }
  }

  /** Passes all complete items to the sink. Must be called after the last item. */
  public void flush() throws IOException {
    Invariant.check(start < 0, "the last item must be ended before a flush");
    int size = buffer.size();
    for (int from = 0; from < size; from += ChunkSink.CHUNK_BYTES_MAX) {
      int toExclusive = Math.min(size, from + ChunkSink.CHUNK_BYTES_MAX);
      sink.put(Bytes.copyOf(buffer.array(), from, toExclusive));
    }
    if (size > 2 * ChunkSink.CHUNK_BYTES_MAX) {
      buffer = new ByteWriter(CHUNK_BYTES_AIM + (8 << 10));
    }
    buffer.clear();
  }
}

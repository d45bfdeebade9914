package io.lockstep.raft.spi;

import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.Bytes;
import java.io.IOException;

/**
 * Reads the items of an {@link ItemWriter}. Allocates memory only for bytes that the source has
 * delivered. It never allocates based on a length field, which may be corrupt. Owned by one thread.
 */
public final class ItemReader {
  private static final int LENGTH_BYTES = 4;

  private final ChunkSource source;
  private byte[] window = new byte[2 * ItemWriter.CHUNK_BYTES_AIM];
  private int from;
  private int to;

  public ItemReader(ChunkSource source) {
    this.source = source;
  }

  /**
   * Returns a reader of the next item, which is valid until the next call.
   *
   * @throws UnreadableSnapshotException if there is no complete item
   */
  public ByteReader next() throws IOException {
    fill(LENGTH_BYTES);
    int length = new ByteReader(window, from, to).i32();
    if (length < 0 || length > ItemWriter.ITEM_BYTES_MAX) {
      throw UnreadableSnapshotException.damaged("an item has " + length + " bytes");
    }
    fill(LENGTH_BYTES + length);
    int start = from + LENGTH_BYTES;
    from = start + length;
    return new ByteReader(window, start, from);
  }

  /** Checks that no bytes are left. */
  public void end() throws IOException {
    if (from != to || source.next() != null) {
      throw UnreadableSnapshotException.damaged("there are bytes after the end of the state");
    }
  }

  private void fill(int length) throws IOException {
    while (to - from < length) {
      Bytes chunk = source.next();
      if (chunk == null) {
        throw UnreadableSnapshotException.damaged("the state is cut short");
      }
      if (chunk.isEmpty() || chunk.length() > ChunkSink.CHUNK_BYTES_MAX) {
        throw UnreadableSnapshotException.damaged("a chunk has " + chunk.length() + " bytes");
      }
      makeRoom(chunk.length());
      chunk.copyTo(window, to);
      to += chunk.length();
    }
  }

  private void makeRoom(int more) {
    if (window.length - to >= more) {
      return;
    }
    int unread = to - from;
    if (window.length - unread >= more) {
      System.arraycopy(window, from, window, 0, unread);
    } else {
      byte[] larger = new byte[2 * (unread + more)];
      System.arraycopy(window, from, larger, 0, unread);
      window = larger;
    }
    from = 0;
    to = unread;
  }
}

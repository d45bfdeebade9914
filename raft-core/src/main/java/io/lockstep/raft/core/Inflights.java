package io.lockstep.raft.core;

/**
 * The batches of entries that were sent and not acknowledged yet, in index order. The window is
 * full when it reaches the maximum number of batches or bytes. An empty window accepts a batch of
 * any size.
 */
final class Inflights {
  private final long[] lasts;
  private final long[] weights;
  private final long bytesMax;
  private int head;
  private int count;
  private long bytes;

  Inflights(int batchesMax, long bytesMax) {
    this.lasts = new long[batchesMax];
    this.weights = new long[batchesMax];
    this.bytesMax = bytesMax;
  }

  boolean full() {
    return count == lasts.length || bytes >= bytesMax;
  }

  long bytes() {
    return bytes;
  }

  /** Adds a batch that ends at {@code lastIndex}. Call it only if there is room. */
  void add(long lastIndex, long weightBytes) {
    int slot = (head + count) % lasts.length;
    lasts[slot] = lastIndex;
    weights[slot] = weightBytes;
    count++;
    bytes += weightBytes;
  }

  /** Removes the batches that end at or before {@code index}. */
  void freeTo(long index) {
    while (count > 0 && lasts[head] <= index) {
      bytes -= weights[head];
      head = (head + 1) % lasts.length;
      count--;
    }
  }
}

package io.lockstep.raft.node;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Reads that wait for the core. The limit also counts reads that the core has not completed. Any
 * thread may add reads; only the raft loop takes them.
 */
final class ReadQueue {
  private final Queue<ReadCompletion> queue = new ConcurrentLinkedQueue<>();
  private final AtomicInteger inflight = new AtomicInteger();
  private final AtomicLong refused = new AtomicLong();
  private final int inflightMax;

  ReadQueue(NodeOptions options) {
    this.inflightMax = options.readsMax();
  }

  /** Queues a read. Returns false instead if too many reads are pending. */
  boolean offer(ReadCompletion reader) {
    if (inflight.incrementAndGet() > inflightMax) {
      inflight.decrementAndGet();
      refused.incrementAndGet();
      return false;
    }
    queue.add(reader);
    return true;
  }

  @SuppressWarnings("MixedMutabilityReturnType") // An empty queue must not allocate.
  List<ReadCompletion> takeAll() {
    ReadCompletion reader = queue.poll();
    if (reader == null) {
      return List.of();
    }
    List<ReadCompletion> readers = new ArrayList<>();
    do {
      readers.add(reader);
      reader = queue.poll();
    } while (reader != null);
    return readers;
  }

  void answered(int readers) {
    inflight.addAndGet(-readers);
  }

  int inflight() {
    return inflight.get();
  }

  long refused() {
    return refused.get();
  }
}

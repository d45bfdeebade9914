package io.lockstep.http.service;

import io.lockstep.kv.KvView;
import io.lockstep.kv.primitive.Latch;
import io.lockstep.raft.bytes.Bytes;
import java.util.function.Supplier;

/**
 * Clients that wait until a latch is open in this node's published state. Each new state causes one
 * check per latch, however many clients wait for it. Thread-safe.
 */
final class LatchWaits {
  private final Supplier<KvView> views;
  private final OrderedWaits<Bytes> waits;

  LatchWaits(Supplier<KvView> views, Sweeper sweeper, CoordinatorOptions options) {
    this.views = views;
    this.waits = new OrderedWaits<>(this::isOpen, sweeper, options.waitsMax());
  }

  private boolean isOpen(Bytes name) {
    Latch latch = views.get().latch(name);
    return latch != null && latch.open();
  }

  /** Calls {@code callback} when the latch is open in the published state. */
  void await(Bytes latch, long deadlineNanos, ReadCallback callback) {
    waits.await(latch, deadlineNanos, callback);
  }

  int outstanding() {
    return waits.outstanding();
  }

  /** The state machine has published a new state. */
  void published() {
    for (Bytes latch = waits.first(); latch != null; latch = waits.after(latch)) {
      if (isOpen(latch)) {
        waits.complete(latch);
      }
    }
  }

  /** Refuses all present and future waits. */
  void shutDown() {
    waits.shutDown();
  }
}

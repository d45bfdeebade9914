package io.lockstep.service;

import io.lockstep.kv.KvView;
import io.lockstep.kv.primitive.Latch;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.node.Loop;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Clients that wait until a latch is open in this node's published state. Each new state causes one
 * check per latch, however many clients wait for it. The apply thread checks a few latches, and
 * leaves further ones to steps on the service loop. Thread-safe.
 */
final class LatchWaits {
  static final int STEP_LATCHES = 64;

  private final Loop service;
  private final Supplier<KvView> views;
  private final OrderedWaits<Bytes> waits;

  /** The number of publishes that wait for a complete pass of the service loop. */
  private final AtomicLong unchecked = new AtomicLong();

  LatchWaits(Loop service, Supplier<KvView> views, Sweeper sweeper, CoordinatorOptions options) {
    this.service = service;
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
    if (checkStep(waits.first()) != null && unchecked.getAndIncrement() == 0) {
      service.execute(this::beginPass);
    }
  }

  private void beginPass() {
    long publishes = unchecked.get();
    continuePass(waits.first(), publishes);
  }

  private void continuePass(@Nullable Bytes from, long publishes) {
    Bytes next = checkStep(from);
    if (next != null) {
      service.execute(() -> continuePass(next, publishes));
    } else if (unchecked.addAndGet(-publishes) > 0) {
      service.execute(this::beginPass);
    }
  }

  /** Returns the first latch after the step; null if there is none. */
  private @Nullable Bytes checkStep(@Nullable Bytes from) {
    Bytes latch = from;
    for (int i = 0; i < STEP_LATCHES && latch != null; i++) {
      if (isOpen(latch)) {
        waits.complete(latch);
      }
      latch = waits.after(latch);
    }
    return latch;
  }

  /** Refuses all present and future waits. */
  void shutDown() {
    waits.shutDown();
  }
}

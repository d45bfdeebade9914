package io.lockstep.service;

import io.lockstep.kv.KvView;
import java.util.function.Supplier;

/**
 * Reads that wait until this node's published state has reached a revision. The cost of a publish
 * depends on the number of reads that it completes, not on the number of reads that continue to
 * wait. Thread-safe.
 */
final class RevisionWaits {
  private final Supplier<KvView> views;
  private final OrderedWaits<Long> waits;

  RevisionWaits(Supplier<KvView> views, Sweeper sweeper, CoordinatorOptions options) {
    this.views = views;
    this.waits = new OrderedWaits<>(this::isReached, sweeper, options.readsMax());
  }

  private boolean isReached(long revision) {
    return views.get().revision() >= revision;
  }

  /** Calls {@code callback} when the published state is at {@code revision} or later. */
  void await(long revision, long deadlineNanos, ReadCallback callback) {
    if (isReached(revision)) {
      callback.current();
    } else {
      waits.await(revision, deadlineNanos, callback);
    }
  }

  int outstanding() {
    return waits.outstanding();
  }

  /** The state machine has published a new state. */
  void published() {
    Long next = waits.first();
    while (next != null && isReached(next)) {
      waits.complete(next);
      next = waits.after(next);
    }
  }

  /** Refuses all present and future waits. */
  void shutDown() {
    waits.shutDown();
  }
}

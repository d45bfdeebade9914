package io.lockstep.client.internal;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Limits the requests that wait at a node, because each needs a connection. A caller beyond the
 * limit asks without waiting, so it keeps its position and still learns of its turn. New waits have
 * further slots, so that long waits do not slow a lock that changes hands often.
 */
final class LongPolls {
  static final Duration SHORT = Duration.ofMillis(1);
  private static final long PAUSE_MAX = Duration.ofSeconds(5).toNanos();

  private final Api api;
  private final Semaphore slots;
  private final Semaphore slotsOfNewWaits;

  LongPolls(Api api, int limit, int forNewWaits) {
    this.api = api;
    this.slots = new Semaphore(limit, true);
    this.slotsOfNewWaits = new Semaphore(forNewWaits, true);
  }

  /**
   * Sends one request, and waits for up to this time, at the node or in the client.
   *
   * @param first the request enters the queue, so the client must not hold it back
   * @param isNew the wait has begun a short time ago
   * @param request makes the request for the time that it may wait at the node
   */
  Response send(Duration wait, boolean first, boolean isNew, Function<Duration, Request> request)
      throws InterruptedException {
    long start = System.nanoTime();
    Duration rest = wait;
    Semaphore used = slots;
    if (!slots.tryAcquire(0, TimeUnit.NANOSECONDS)) {
      used = isNew ? slotsOfNewWaits : slots;
      if (!used.tryAcquire(first ? 0 : Math.min(wait.toNanos(), PAUSE_MAX), TimeUnit.NANOSECONDS)) {
        return api.callInterruptibly(request.apply(SHORT));
      }
      rest = Collections.max(List.of(SHORT, wait.minusNanos(System.nanoTime() - start)));
    }
    try {
      return api.callInterruptibly(request.apply(rest));
    } finally {
      used.release();
    }
  }
}

package io.lockstep.client.internal;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Limits the requests that wait at a node, because each needs a connection. A caller beyond the
 * limit asks without waiting, so it keeps its position and still learns of its turn.
 */
final class LongPolls {
  private static final Duration SHORT = Duration.ofMillis(1);
  private static final long PAUSE_MAX = Duration.ofSeconds(5).toNanos();

  private final Api api;
  private final Semaphore slots;

  LongPolls(Api api, int limit) {
    this.api = api;
    this.slots = new Semaphore(limit, true);
  }

  /**
   * Sends one request, and waits for up to this time, at the node or in the client.
   *
   * @param first the request enters the queue, so the client must not hold it back
   * @param request makes the request for the time that it may wait at the node
   */
  Response send(Duration wait, boolean first, Function<Duration, Request> request)
      throws InterruptedException {
    long start = System.nanoTime();
    Duration rest = wait;
    if (!slots.tryAcquire(0, TimeUnit.NANOSECONDS)) {
      if (first || !slots.tryAcquire(Math.min(wait.toNanos(), PAUSE_MAX), TimeUnit.NANOSECONDS)) {
        return api.callInterruptibly(request.apply(SHORT).ofWait());
      }
      rest = Collections.max(List.of(SHORT, wait.minusNanos(System.nanoTime() - start)));
    }
    try {
      return api.callInterruptibly(request.apply(rest));
    } finally {
      slots.release();
    }
  }
}

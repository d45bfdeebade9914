package io.lockstep.conformance;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;

/** Blocks threads while it is closed. */
final class Gate {
  private final AtomicReference<CountDownLatch> opened =
      new AtomicReference<>(new CountDownLatch(0));

  void close() {
    opened.updateAndGet(latch -> latch.getCount() == 0 ? new CountDownLatch(1) : latch);
  }

  void open() {
    opened.get().countDown();
  }

  void pass() throws InterruptedException {
    opened.get().await();
  }
}

package io.lockstep.system.harness;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Lets time pass, for the length of a fault or the pace of a client. To wait for a condition, use
 * Awaitility.
 */
public final class Pause {
  private static final CountDownLatch NEVER = new CountDownLatch(1);

  private Pause() {}

  public static void of(Duration time) throws InterruptedException {
    ofMillis(time.toMillis());
  }

  public static void ofMillis(long millis) throws InterruptedException {
    var _ = NEVER.await(millis, TimeUnit.MILLISECONDS);
  }
}

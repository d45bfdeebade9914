package io.lockstep.conformance;

import java.io.IOException;
import java.time.Duration;

/** Waits for conditions. The bound is generous, so that a slow machine only takes longer. */
public final class Await {
  static final Duration BOUND = Duration.ofSeconds(60);

  /** A condition that may ask another process. */
  public interface Condition {
    boolean holds() throws IOException, InterruptedException;
  }

  private Await() {}

  public static void until(String expectation, Condition condition)
      throws IOException, InterruptedException {
    until(expectation, BOUND, condition);
  }

  public static void until(String expectation, Duration bound, Condition condition)
      throws IOException, InterruptedException {
    long start = System.nanoTime();
    while (!condition.holds()) {
      if (System.nanoTime() - start > bound.toNanos()) {
        throw new IOException("waited " + bound.toSeconds() + " s in vain for " + expectation);
      }
      Thread.sleep(50);
    }
  }
}

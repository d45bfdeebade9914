package io.lockstep.cli.agent;

import io.lockstep.cli.run.Signals;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Turns SIGTERM, SIGINT and perhaps SIGHUP into a request to stop, until it is closed. */
final class Stop implements AutoCloseable {
  private final CountDownLatch requested = new CountDownLatch(1);
  private final Signals signals = Signals.catching(requested::countDown, "TERM", "INT");
  private final Signals hangup;

  Stop(boolean endsAtHangup) {
    hangup = Signals.catching(endsAtHangup ? requested::countDown : () -> {}, "HUP");
  }

  boolean isRequested() {
    return requested.getCount() == 0;
  }

  /** Waits for the request, and returns whether it has come. */
  boolean await(Duration time) throws InterruptedException {
    return requested.await(time.toNanos(), TimeUnit.NANOSECONDS);
  }

  @Override
  public void close() {
    signals.close();
    hangup.close();
  }
}

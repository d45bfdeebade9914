package io.lockstep.frontend.watch;

import io.lockstep.frontend.server.HttpLoop;
import io.lockstep.frontend.server.LoopTask;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/** Runs a watch hub on an event loop of the HTTP server. */
public final class HttpWatchLoop implements WatchLoop {
  private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private final HttpLoop loop;
  private Runnable hubTurn = () -> {};
  private final LoopTask task =
      new LoopTask() {
        @Override
        protected void run() {
          hubTurn.run();
        }
      };

  public HttpWatchLoop(HttpLoop loop) {
    this.loop = loop;
  }

  @Override
  public void attach(Runnable turn, LongConsumer sweep, Runnable closing) {
    hubTurn = turn;
    loop.onSweep(sweep);
    loop.onClosing(closing);
  }

  /**
   * Schedules a turn of the hub. A call from the event loop itself can mean that the hub has more
   * to send than fits into one turn. In that case the loop handles other requests first.
   */
  @Override
  public void wake() {
    if (loop.isCurrent()) {
      loop.later(hubTurn);
    } else {
      loop.post(task);
    }
  }

  @Override
  public BooleanSupplier beginStep() {
    long started = System.nanoTime();
    return () -> System.nanoTime() - started >= STEP_NANOS;
  }

  @Override
  public void failed(RuntimeException cause) {
    loop.failed("serving a watch", cause);
  }
}

package io.lockstep.zookeeper;

import io.lockstep.frontend.server.HttpLoop;
import io.lockstep.frontend.server.LoopTask;
import io.lockstep.raft.vertx.VertxInternals;
import io.lockstep.zookeeper.session.ClientLoop;
import java.util.concurrent.TimeUnit;

/** Runs connections on an event loop of the HTTP API, within its budgets of time. */
record VertxLoop(HttpLoop loop) implements ClientLoop {
  @Override
  public void execute(Runnable task) {
    loop.post(
        new LoopTask() {
          @Override
          protected void run() {
            task.run();
          }
        });
  }

  @Override
  public Runnable schedule(long delayNanos, Runnable task) {
    var timer =
        VertxInternals.eventLoop(loop.context())
            .schedule(() -> attempt(task), delayNanos, TimeUnit.NANOSECONDS);
    return () -> timer.cancel(false);
  }

  @Override
  public void later(Runnable step) {
    loop.later(step);
  }

  @Override
  public void fairly(Object owner, Runnable step) {
    loop.runFairly(owner, () -> attempt(step));
  }

  @Override
  public void log(String address, String text) {
    loop.log().client(address, text, loop.sweptNanos());
  }

  /** Runs a task, and logs an unexpected exception. */
  void attempt(Runnable task) {
    loop.attempt("a step of ZooKeeper's protocol", task);
  }
}

package io.lockstep.bench.load;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.concurrent.Executor;

/** Work that must not run on the event loop. */
@FunctionalInterface
public interface BlockingWork {
  void run() throws Exception;

  /** Runs the work on one of the {@code threads}. The result completes on {@code loop}. */
  static Future<Void> start(Executor threads, Context loop, BlockingWork work) {
    Promise<Void> done = Promise.promise();
    threads.execute(() -> {
      try {
        work.run();
        loop.runOnContext(ignored -> done.tryComplete());
      } catch (Exception e) {
        loop.runOnContext(ignored -> done.tryFail(e));
      }
    });
    return done.future();
  }
}

package io.lockstep.raft.vertx;

import io.lockstep.raft.node.Loop;
import io.vertx.core.Context;
import java.util.concurrent.TimeUnit;

/** Runs tasks on the event loop of a Vert.x context. */
public record ContextLoop(Context context) implements Loop {
  @Override
  public void execute(Runnable task) {
    context.runOnContext(_ -> task.run());
  }

  @Override
  public void executeAfter(long delayNanos, Runnable task) {
    context.owner().setTimer(TimeUnit.NANOSECONDS.toMillis(delayNanos) + 1, _ -> execute(task));
  }
}

package io.lockstep.ops.stall;

import io.lockstep.raft.node.Loop;

/** Makes each task of a loop a turn. */
public final class CountingLoop implements Loop {
  private final Loop loop;
  private final TurnCounter turns;

  public CountingLoop(Loop loop, TurnCounter turns) {
    this.loop = loop;
    this.turns = turns;
    loop.execute(turns::attach);
  }

  @Override
  public void execute(Runnable task) {
    loop.execute(() -> run(task));
  }

  @Override
  public void executeAfter(long delayNanos, Runnable task) {
    loop.executeAfter(delayNanos, () -> run(task));
  }

  private void run(Runnable task) {
    task.run();
    turns.next();
  }
}

package io.lockstep.raft.node;

import java.util.concurrent.Executor;

/**
 * Runs tasks one after the other on one thread, or in the simulator. Tasks must not block, except
 * on the log loop and the snapshot loop.
 */
public interface Loop extends Executor {
  /** Runs {@code task} after all earlier ones. Callable from any thread. */
  @Override
  void execute(Runnable task);

  /** Runs {@code task} after at least {@code delayNanos}. Callable from any thread. */
  void executeAfter(long delayNanos, Runnable task);
}

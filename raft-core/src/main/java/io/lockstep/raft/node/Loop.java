package io.lockstep.raft.node;

/**
 * Runs tasks one after the other on one thread, or in the simulator. Tasks must not block, except
 * on the log loop and the snapshot loop.
 */
public interface Loop {
  /** Runs {@code task} after all earlier ones. Callable from any thread. */
  void execute(Runnable task);

  /** Runs {@code task} after at least {@code delayNanos}. Callable from any thread. */
  void executeAfter(long delayNanos, Runnable task);
}

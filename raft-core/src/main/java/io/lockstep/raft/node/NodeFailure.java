package io.lockstep.raft.node;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Stops the node when one of its parts fails: nothing is acknowledged from then on, and no failed
 * operation is tried again. Only the first failure is reported, since others may follow from it.
 * Callable from any thread.
 */
final class NodeFailure {
  private final FatalHandler handler;
  private final Runnable afterwards;
  private final AtomicBoolean failed = new AtomicBoolean();

  @FunctionalInterface
  interface Task {
    void run() throws IOException;
  }

  /**
   * Creates an instance with no failure recorded.
   *
   * @param afterwards called once, after the handler has returned
   */
  NodeFailure(FatalHandler handler, Runnable afterwards) {
    this.handler = handler;
    this.afterwards = afterwards;
  }

  /** Reports that {@code part} of the node failed. */
  void fail(String part, Throwable cause) {
    if (failed.compareAndSet(false, true)) {
      handler.fatal(part, cause);
      afterwards.run();
    }
  }

  boolean hasFailed() {
    return failed.get();
  }

  /** Runs {@code task} unless the node has failed. Whatever the task throws fails the node. */
  void guard(String part, Task task) {
    if (hasFailed()) {
      return;
    }
    try {
      task.run();
    } catch (Throwable cause) {
      fail(part, cause);
    }
  }
}

package io.lockstep.frontend.server;

import org.jspecify.annotations.Nullable;

/**
 * A task for an {@link HttpLoop}. The loop's inbox is a linked list of the tasks themselves, so do
 * not post a task again before it has begun to run.
 */
public abstract class LoopTask {
  @Nullable LoopTask next;

  /** Runs on the loop. */
  protected abstract void run();
}

package io.lockstep.client.internal;

import io.lockstep.client.LockstepException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Work under a grant. It runs on a thread of its own, so that an interrupt for doubt is never
 * mistaken for an interrupt of the caller.
 */
final class GuardedTask<T extends @Nullable Object> {
  private @Nullable T result;
  private @Nullable Throwable failure;
  private boolean doubted;

  private GuardedTask() {}

  /**
   * Runs the work to its end, and releases the grant.
   *
   * @throws InterruptedException if the caller was interrupted; the work has ended by then
   */
  static <T extends @Nullable Object> GuardedTask<T> run(
      String threadName, HeldGrant grant, Callable<T> work) throws InterruptedException {
    GuardedTask<T> task = new GuardedTask<>();
    boolean interrupted;
    try {
      Thread thread = Threads.daemon(threadName, () -> task.call(work));
      thread.start();
      grant.onDoubt(thread::interrupt);
      interrupted = join(thread);
      task.doubted = grant.timer.wasDoubted();
    } finally {
      release(grant);
    }
    if (interrupted) {
      throw new InterruptedException("The work under '" + grant.name() + "' was interrupted.");
    }
    return task;
  }

  /** Returns whether the grant came into doubt while the work ran. */
  boolean wasDoubted() {
    return doubted;
  }

  /** Returns the exception of the work, or null if it has returned. */
  @Nullable Throwable failure() {
    return failure;
  }

  /** Returns the result of the work, or throws its exception. */
  @Nullable T result() {
    if (failure instanceof RuntimeException exception) {
      throw exception;
    } else if (failure instanceof Error error) {
      throw error;
    } else if (failure != null) {
      throw new CompletionException(failure);
    }
    return result;
  }

  private void call(Callable<T> work) {
    try {
      result = work.call();
    } catch (Throwable e) {
      failure = e;
    }
  }

  /** Passes interrupts on to the work. Returns whether there was one. */
  private static boolean join(Thread thread) {
    boolean interrupted = false;
    while (true) {
      try {
        thread.join();
        return interrupted;
      } catch (InterruptedException e) {
        interrupted = true;
        thread.interrupt();
      }
    }
  }

  static void release(HeldGrant grant) {
    try {
      grant.close();
    } catch (LockstepException ignored) {
      // The grant's state shows a loss, and another failed release continues in the background.
    }
  }
}

package io.lockstep.client.internal;

import io.lockstep.client.Election;
import io.lockstep.client.LockstepException;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Runs a leader's task on a thread of its own, so that an interrupt for doubt is never mistaken for
 * an interrupt of the caller.
 */
final class LeaderTask {
  private @Nullable Throwable failure;

  private LeaderTask() {}

  /** Runs the task to its end and resigns. Returns false if the leadership failed first. */
  static boolean run(Election.Task task, HeldLeadership leadership) throws InterruptedException {
    LeaderTask run = new LeaderTask();
    Thread thread = Threads.daemon("leader", () -> run.lead(task, leadership));
    boolean interrupted;
    boolean doubted;
    try {
      thread.start();
      leadership.onDoubt(thread::interrupt);
      interrupted = join(thread);
      doubted = leadership.timer.wasDoubted();
    } finally {
      resign(leadership);
    }
    if (interrupted) {
      throw new InterruptedException("The leader of '" + leadership.name() + "' was interrupted.");
    }
    // A guarded write can fail before a renewal shows the loss. The resignation then shows it.
    if (doubted || (run.failure != null && leadership.timer.wasDoubted())) {
      return false;
    }
    if (run.failure instanceof RuntimeException exception) {
      throw exception;
    } else if (run.failure instanceof Error error) {
      throw error;
    } else if (run.failure != null) {
      throw new CompletionException(run.failure);
    }
    return true;
  }

  private void lead(Election.Task task, HeldLeadership leadership) {
    try {
      task.lead(leadership);
    } catch (Throwable e) {
      failure = e;
    }
  }

  /** Passes interrupts on to the task. Returns whether there was one. */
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

  private static void resign(HeldLeadership leadership) {
    try {
      leadership.close();
    } catch (LockstepException ignored) {
      // The task has ended, and the leadership is lost or expires after its ttl.
    }
  }
}

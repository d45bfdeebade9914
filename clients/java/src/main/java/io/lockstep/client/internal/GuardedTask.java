package io.lockstep.client.internal;

import io.lockstep.client.Grant;
import io.lockstep.client.GrantLostException;
import io.lockstep.client.LockBuilder;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Work under a grant. It runs on a thread of its own, so that an interrupt for doubt is never
 * mistaken for an interrupt of the caller.
 */
final class GuardedTask<T extends @Nullable Object> {
  /** The time between interrupts of work that goes on after a loss. */
  static final Duration REMINDER_INTERVAL = Duration.ofMillis(100);

  private final BlockingQueue<Runnable> events = new LinkedBlockingQueue<>();
  private @Nullable T result;
  private @Nullable Throwable failure;
  private boolean doubted;
  private boolean lost;
  private boolean ended;

  /** The time of the last interrupt for doubt. */
  private volatile long toldAt;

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
      Thread thread =
          TaskThreads.likeCaller(threadName, EnclosingGrants.inside(grant, () -> task.call(work)));
      grant.leases.work.begin(grant, thread);
      task.listen(thread, grant);
      grant.leases.api.threads.start(thread);
      interrupted = task.supervise(thread, grant);
      grant.workEnded(interrupted, task.failure);
      task.doubted = grant.timer.wasDoubted();
    } finally {
      release(grant);
    }
    if (interrupted) {
      throw new InterruptedException("The work under '" + grant.name() + "' was interrupted.");
    }
    return task;
  }

  /** Like {@link #run}, and throws unless the task has returned under a grant without doubt. */
  @SuppressWarnings("NullAway") // The result is null only if the task has returned null.
  static <T> T compute(HeldGrant grant, LockBuilder.Computation<T> task)
      throws InterruptedException {
    GuardedTask<T> run = run("lock", grant, () -> task.call(grant));
    if (run.failure() instanceof Error error) {
      throw error;
    } else if (grant.state() == Grant.State.LOST) {
      String message = grant.timer.lostError().getMessage();
      throw new GrantLostException("grant-lost", Outcome.UNKNOWN, 0, message, run.failure());
    } else if (run.wasDoubted()) {
      String message =
          grant.id.subject()
              + " was in doubt, because "
              + grant.timer.doubtReason()
              + ". The client interrupted the task. Check its work.";
      throw new GrantLostException("grant-in-doubt", Outcome.UNKNOWN, 0, message, run.failure());
    }
    return run.result();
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
    } finally {
      events.add(() -> ended = true);
    }
  }

  /** Interrupts the work once in doubt. A thread that has not started yet keeps that interrupt. */
  private void listen(Thread thread, HeldGrant grant) {
    Clock clock = grant.leases.api.settings().clock();
    Executor stops = TaskThreads.forStops(events::add, grant.leases.api.threads);
    Runnable stop =
        () -> {
          toldAt = clock.nanos();
          thread.interrupt();
        };
    toldAt = clock.nanos();
    grant.timer.onDoubt(grant.timer.signals, () -> stops.execute(stop));
    grant.timer.onLost(grant.timer.signals, () -> events.add(() -> lost = true));
  }

  /**
   * Handles the events until the work ends. After a loss it interrupts the work repeatedly, once
   * that has had time to clean up. It also passes the caller's interrupts on, and returns whether
   * there was one.
   */
  private boolean supervise(Thread thread, HeldGrant grant) {
    boolean interrupted = false;
    int reminders = 0;
    Clock clock = grant.leases.api.settings().clock();
    while (!ended) {
      try {
        Runnable event =
            events.poll(lost ? REMINDER_INTERVAL.toNanos() : Long.MAX_VALUE, TimeUnit.NANOSECONDS);
        if (event != null) {
          event.run();
        } else if (clock.nanos() - toldAt >= grant.timer.expiry().timeToStop()) {
          if (reminders++ == 0) {
            grant.leases.api.log.warn(goesOn(grant.id.subject()));
          }
          thread.interrupt();
        }
      } catch (InterruptedException e) {
        interrupted = true;
        thread.interrupt();
      }
    }
    return interrupted;
  }

  /** Returns the warning for work that has not ended after a loss. */
  static String goesOn(String subject) {
    return subject + " is lost, but its work goes on. The client interrupts it until it ends.";
  }

  static void release(HeldGrant grant) {
    // From here on, closing the client waits only as long as for any other release.
    grant.cleanups.beginCall();
    grant.leases.work.markEnded(grant);
    try {
      grant.close();
    } catch (LockstepException ignored) {
      // The grant's state shows a loss, and another failed release continues in the background.
    } finally {
      grant.leases.work.remove(grant);
      grant.cleanups.endCall();
    }
  }
}

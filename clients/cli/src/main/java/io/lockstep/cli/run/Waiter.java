package io.lockstep.cli.run;

import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Output;
import io.lockstep.cli.common.Progress;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Waits for a grant until a report of the launcher cancels the wait. After the wait, it queues the
 * reports for the supervisor. All methods are thread-safe.
 */
final class Waiter {
  /** A call that waits for a grant. */
  interface Acquisition<G> {
    G acquire() throws InterruptedException;
  }

  private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();
  private final ReentrantLock lock = new ReentrantLock();
  private final Output output;
  private final String subject;
  private @Nullable Thread thread;
  private @Nullable Progress progress;
  private @Nullable Integer cancellation;
  private boolean finished;

  /**
   * Prepares a wait.
   *
   * @param subject names the grant in messages
   */
  Waiter(Output output, String subject) {
    this.output = output;
    this.subject = subject;
  }

  /** Makes the call on this thread, which a cancellation interrupts. */
  <G> G acquire(Acquisition<G> acquisition) throws InterruptedException {
    begin();
    try {
      return acquisition.acquire();
    } finally {
      finish();
    }
  }

  private void begin() throws InterruptedException {
    lock.lock();
    try {
      if (cancellation != null) {
        throw new InterruptedException();
      }
      thread = Thread.currentThread();
    } finally {
      lock.unlock();
    }
  }

  private void finish() {
    lock.lock();
    try {
      finished = true;
      Thread.interrupted(); // `cancellation` keeps the reason.
      if (progress != null) {
        progress.close();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Tells the user about a long wait. Call it only if others hold the grant. */
  void showProgress() {
    lock.lock();
    try {
      if (progress == null && !finished) {
        progress = output.progress(() -> "waiting for " + subject);
      }
    } finally {
      lock.unlock();
    }
  }

  void receive(Event event) {
    lock.lock();
    try {
      if (finished) {
        events.add(event);
      } else if (event instanceof Event.Signal signal) {
        if (signal.isFatal()) {
          cancel(signal.exitStatus());
        } else if (signal.name().equals("TSTP")) {
          output.note("cannot suspend while it waits for " + subject + ": end it with Ctrl-C");
        }
      } else if (event instanceof Event.Exited exit) {
        cancel(exit.status());
      } else if (cancellation == null) {
        output.note("was killed while it waited for " + subject + ", so the command did not run");
        cancel(ExitStatus.LOST);
      }
    } finally {
      lock.unlock();
    }
  }

  private void cancel(int status) {
    if (cancellation == null) {
      cancellation = status;
      if (thread != null) {
        thread.interrupt();
      }
    }
  }

  /** The exit status if the wait was cancelled, even if the call has returned a grant. */
  @Nullable Integer cancellation() {
    lock.lock();
    try {
      return cancellation;
    } finally {
      lock.unlock();
    }
  }

  /** The queue for the supervisor. It gets the reports of the launcher after the wait. */
  BlockingQueue<Event> events() {
    return events;
  }
}

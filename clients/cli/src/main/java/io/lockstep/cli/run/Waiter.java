package io.lockstep.cli.run;

import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Output;
import io.lockstep.cli.common.Progress;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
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

  private synchronized void begin() throws InterruptedException {
    if (cancellation != null) {
      throw new InterruptedException();
    }
    thread = Thread.currentThread();
  }

  private synchronized void finish() {
    finished = true;
    Thread.interrupted(); // `cancellation` keeps the reason.
    if (progress != null) {
      progress.close();
    }
  }

  /** Tells the user about a long wait. Call it only if others hold the grant. */
  synchronized void showProgress() {
    if (progress == null && !finished) {
      progress = output.progress(() -> "waiting for " + subject);
    }
  }

  synchronized void receive(Event event) {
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
  synchronized @Nullable Integer cancellation() {
    return cancellation;
  }

  /** The reports of the launcher after the wait. */
  BlockingQueue<Event> events() {
    return events;
  }
}

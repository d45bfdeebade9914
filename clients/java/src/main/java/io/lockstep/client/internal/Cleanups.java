package io.lockstep.client.internal;

import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Ends grants and leases that the program does not have, or no longer has. If the cluster does not
 * respond, background threads repeat the request: otherwise a lock would stay held for its whole
 * ttl. Each request names a lease that is never used again, so a late one does no harm.
 */
final class Cleanups {
  /** The time for which a clean-up delays its caller, or the closing of the client. */
  private static final Duration DELAY_MAX = Duration.ofSeconds(2);

  /**
   * The longest ttl. Time without a leader does not count against a lease, so the ttl itself is too
   * short.
   */
  private static final Duration AGE_MAX = Duration.ofHours(24);

  private static final Duration TURN_MAX = Duration.ofSeconds(10);
  private static final Duration RETRY_PAUSE = Duration.ofMillis(500);
  private static final String CLOSED = "The client is closed.";
  private static final int TASKS_MAX = 10_000;

  /** Makes one call, and throws a LockstepException if it fails. */
  @FunctionalInterface
  interface Sender {
    Response send(Request request);
  }

  @FunctionalInterface
  interface Work {
    /** Returns false if a later attempt is necessary. */
    boolean attempt(Sender sender);
  }

  /** The subject begins a sentence, such as "The lock 'backup'". Tasks compare by identity. */
  private static final class Task {
    final String subject;
    final Work work;
    final long startedAt = System.nanoTime();

    Task(String subject, Work work) {
      this.subject = subject;
      this.work = work;
    }
  }

  private final Api api;
  private final Set<Task> tasks = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  /** The calls that would need a clean-up if the client closed now. */
  private final AtomicInteger openCalls = new AtomicInteger();

  Cleanups(Api api) {
    this.api = api;
  }

  /** Marks the start of a call that can leave something behind. {@link #close} waits for it. */
  void beginCall() {
    openCalls.incrementAndGet();
  }

  void endCall() {
    openCalls.decrementAndGet();
  }

  /**
   * Sends a release that the program has asked for. An interrupt does not end the call, and stays
   * set. If no node decides the request, this throws, and the release continues in the background.
   */
  void release(String subject, Supplier<Request> request) {
    beginCall();
    try {
      api.callUninterruptibly(request.get().asCleanup());
    } catch (LockstepException e) {
      if (!canSucceedLater(e)) {
        throw e;
      }
      boolean continues = releaseInBackground(subject, sending(request), e.getMessage());
      throw continues ? Failures.withOutcome(e, Outcome.UNKNOWN) : e;
    } finally {
      endCall();
    }
  }

  /** Like {@link #release}, but it waits only briefly, and it logs a failure. */
  void releaseOrLog(String subject, Request request) {
    try {
      release(subject, () -> request.asOwnCleanup().timeout(DELAY_MAX));
    } catch (LockstepException e) {
      if (!canSucceedLater(e) && !LeaseClient.hasEnded(e)) {
        warnMayStayHeld(subject, e.getMessage());
      }
    }
  }

  /** Returns at once, and logs only a final failure. */
  void releaseInBackground(String subject, Request request) {
    start(new Task(subject, sending(() -> request)));
  }

  /**
   * Returns at once, and logs that the subject may still be held, with the cause. Returns false if
   * the client takes no more tasks.
   */
  boolean releaseInBackground(String subject, Work work, String cause) {
    boolean queued = start(new Task(subject, work));
    if (queued) {
      api.log.info(subject + " may be held. The client ends it in the background. " + cause);
    }
    return queued;
  }

  /** Gives the open calls and clean-ups a short time to finish, and then stops the clean-ups. */
  void close(BooleanSupplier isUrgent) {
    new CloseWait(DELAY_MAX, isUrgent).until(() -> openCalls.get() == 0 && tasks.isEmpty());
    closed = true;
    api.threads.cleanups.cancelAll();
    tasks.forEach(task -> giveUp(task, CLOSED));
  }

  /** Returns false if the client takes no more tasks. */
  private boolean start(Task task) {
    if (tasks.size() >= TASKS_MAX) {
      warnMayStayHeld(task.subject, "The client has " + TASKS_MAX + " open clean-ups.");
      return false;
    }
    tasks.add(task);
    return enqueue(task);
  }

  private boolean enqueue(Task task) {
    if (closed) {
      giveUp(task, CLOSED);
      return false;
    }
    api.threads.cleanups.execute(() -> takeTurn(task));
    return true;
  }

  /** Makes one attempt. Then an unfinished task queues again, so that all tasks get their turn. */
  private void takeTurn(Task task) {
    try {
      if (task.work.attempt(this::send)) {
        tasks.remove(task);
      } else {
        retry(task);
      }
    } catch (LockstepException e) {
      if (LeaseClient.hasEnded(e)) {
        tasks.remove(task);
      } else if (canSucceedLater(e) && System.nanoTime() - task.startedAt < AGE_MAX.toNanos()) {
        retry(task);
      } else {
        giveUp(task, closed ? CLOSED : e.getMessage());
      }
    } catch (RuntimeException e) {
      giveUp(task, e.toString());
    } catch (OutOfMemoryError e) {
      retry(task);
    }
  }

  private Response send(Request request) {
    Duration timeout = api.settings().timeout();
    return api.call(
        request.asOwnCleanup().timeout(timeout.compareTo(TURN_MAX) < 0 ? timeout : TURN_MAX));
  }

  private void retry(Task task) {
    try {
      TimeUnit.MILLISECONDS.sleep(RETRY_PAUSE.toMillis());
      enqueue(task);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // The client is closed, and has reported the task.
    }
  }

  static Work sending(Supplier<Request> request) {
    return sender -> {
      sender.send(request.get());
      return true;
    };
  }

  boolean canSucceedLater(LockstepException failure) {
    return Failures.isTemporary(failure)
        || (failure.status() == 401 && api.credentials.areRenewable());
  }

  private void giveUp(Task task, String reason) {
    if (tasks.remove(task)) {
      warnMayStayHeld(task.subject, reason);
    }
  }

  private void warnMayStayHeld(String subject, String reason) {
    api.log.warn(
        subject + " may stay held until its ttl ends, because the clean-up failed. " + reason);
  }
}

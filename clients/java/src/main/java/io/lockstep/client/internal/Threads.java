package io.lockstep.client.internal;

import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import java.util.List;

/**
 * The threads of a client. They are daemons, so they never keep a program running. Each job that a
 * grant needs has a pool of its own, so neither the program nor another job can use it up.
 */
final class Threads {
  final Workers deadlines;
  final Workers timeouts;
  final Workers renewals;
  final Workers cleanups;

  /** Runs the listeners for doubt and loss, and stops the tasks of virtual threads. */
  final Workers warnings;

  final Workers renewalListeners;
  final Workers log;
  final Workers calls;

  /** Runs work that may block, and that no grant needs. */
  final Workers tasks;

  private final Resources resources;
  private final List<Workers> forGrants;

  Threads(Resources resources) {
    this.resources = resources;
    deadlines = new Workers(resources, "deadlines", 1);
    timeouts = new Workers(resources, "timeouts", 1);
    renewals = new Workers(resources, "renewal", 64);
    cleanups = new Workers(resources, "cleanup", 16);
    warnings = new Workers(resources, "warnings", Integer.MAX_VALUE);
    renewalListeners = new Workers(resources, "renewed", Integer.MAX_VALUE);
    log = new Workers(resources, "log", 1);
    calls = new Workers(resources, "call", 64);
    tasks = new Workers(resources, "task", Integer.MAX_VALUE);
    // The thread for deadlines comes first, because it ends the reserve.
    forGrants = List.of(deadlines, timeouts, renewals, cleanups, warnings, renewalListeners);
  }

  /** Returns a thread named {@code lockstep-NAME} that has not started. */
  static Thread daemon(String name, Runnable task) {
    Thread thread = new Thread(task, "lockstep-" + name);
    thread.setDaemon(true);
    return thread;
  }

  /** Passes a failure to the handler of uncaught exceptions. The thread goes on. */
  static void report(Throwable failure) {
    try {
      Thread current = Thread.currentThread();
      current.getUncaughtExceptionHandler().uncaughtException(current, failure);
    } catch (Throwable ignored) {
      // The JVM also ignores a failure of the handler.
    }
  }

  /** Returns the error of a call that could not begin. The argument is the failed action. */
  static LockstepException noResources(String action) {
    String message =
        "The client cannot " + action + ". Raise the limits of the process, or do less at once.";
    return LockstepException.of("no-resources", Outcome.NOT_APPLIED, 0, message, null);
  }

  /** Starts a thread outside the pools, or throws {@link #noResources}. */
  void start(Thread thread) {
    try {
      resources.start(thread);
    } catch (OutOfMemoryError e) {
      throw noResources("start a thread");
    }
  }

  /** Keeps a thread for each job of a grant. Returns false if one cannot start. */
  boolean reserve() {
    return forGrants.stream().allMatch(Workers::reserve);
  }

  /** Starts the threads that could not start earlier. */
  void catchUp() {
    forGrants.forEach(Workers::catchUp);
    log.catchUp();
  }

  void endReserve() {
    forGrants.forEach(Workers::endReserve);
  }
}

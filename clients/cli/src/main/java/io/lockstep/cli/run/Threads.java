package io.lockstep.cli.run;

/** Starts the threads on which the supervision of a command depends. */
final class Threads {
  private Threads() {}

  /** Starts a daemon thread. If the work throws, {@code onFailure} runs, and the JVM prints why. */
  static void start(String name, Runnable work, Runnable onFailure) {
    Thread thread = new Thread(work, name);
    thread.setDaemon(true);
    Thread.UncaughtExceptionHandler printer = thread.getUncaughtExceptionHandler();
    thread.setUncaughtExceptionHandler((ended, cause) -> {
      onFailure.run();
      printer.uncaughtException(ended, cause);
    });
    thread.start();
  }
}

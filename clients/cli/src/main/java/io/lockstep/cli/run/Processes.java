package io.lockstep.cli.run;

import java.io.IOException;

/** Signals processes without the guard. */
final class Processes {
  private Processes() {}

  /** Sends SIGCONT. Java cannot do that itself, so this needs a new process and a new thread. */
  static void resume(long pid) {
    try {
      new ProcessBuilder("bash", "-p", "-c", "kill -CONT " + pid).start();
    } catch (IOException | OutOfMemoryError ignored) {
      // The next check finds that the process is still stopped.
    }
  }

  static void killTree(long pid) {
    ProcessHandle.of(pid)
        .ifPresent(
            process -> {
              process.descendants().forEach(ProcessHandle::destroyForcibly);
              process.destroyForcibly();
            });
  }
}

package io.lockstep.cli.run;

import java.io.IOException;
import java.util.List;

/** Signals processes without the guard. */
public final class Processes {
  private Processes() {}

  /** Sends SIGCONT. Java cannot do that itself, so this needs a new process and a new thread. */
  static void resume(long pid) {
    try {
      new ProcessBuilder("bash", "-p", "-c", "kill -CONT " + pid).start();
    } catch (IOException | OutOfMemoryError ignored) {
      // The next check finds that the process is still stopped.
    }
  }

  /** Java sends only SIGTERM and SIGKILL itself. Without a shell, others become SIGTERM. */
  static void signal(ProcessHandle process, String name) {
    try {
      switch (name) {
        case "KILL" -> process.destroyForcibly();
        case "TERM" -> process.destroy();
        default ->
            new ProcessBuilder("/bin/sh", "-c", "kill -s " + name + " " + process.pid()).start();
      }
    } catch (IOException noShell) {
      process.destroy();
    }
  }

  /** Kills a shell first, or it would go on with its next command, and then its descendants. */
  public static void killWithChildren(Process shell) {
    List<ProcessHandle> children = shell.descendants().toList();
    shell.destroyForcibly();
    children.forEach(ProcessHandle::destroyForcibly);
  }

  static void killTree(long pid) {
    ProcessHandle.of(pid)
        .ifPresent(process -> {
          process.descendants().forEach(ProcessHandle::destroyForcibly);
          process.destroyForcibly();
        });
  }
}

package io.lockstep.cli.run;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Inspects and signals processes without the guard. */
final class Processes {
  private Processes() {}

  static void continueIfStopped(long pid) throws IOException {
    if (isStopped(pid)) {
      new ProcessBuilder("bash", "-p", "-c", "kill -CONT " + pid).start();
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

  /** Whether a signal has stopped the process. One that has exited is not stopped. */
  static boolean isStopped(long pid) {
    try {
      String stat = Files.readString(Path.of("/proc/" + pid + "/stat"), ISO_8859_1);
      return stat.startsWith(") T", stat.lastIndexOf(')'));
    } catch (IOException exited) {
      return false;
    }
  }
}

package io.lockstep.cli.admin;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Durations;
import io.lockstep.cli.common.ShellCommand;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The user's command that carries a backup away. Its words and its output may contain secrets, so
 * no message repeats them.
 *
 * @param words empty if there is no command
 */
record BackupUpload(List<String> words, Duration timeout) {
  private static final long CHECK_MILLIS = 100;
  private static final long STOP_SECONDS = 5;
  private static final int NOT_FOUND = 127;

  /**
   * Runs the command for a file, and throws {@link CommandException} unless it succeeds.
   *
   * @param check throws if the command must stop
   */
  void run(String file, Runnable check) throws IOException, InterruptedException {
    if (words.isEmpty()) {
      return;
    }
    StringBuilder script = new StringBuilder("exec");
    for (String word : words) {
      script.append(" '").append(word.replace("{}", file).replace("'", "'\\''")).append('\'');
    }
    Process process =
        ShellCommand.of(script.toString(), Map.of("LOCKSTEP_BACKUP_FILE", file))
            .inheritIO()
            .redirectInput(Redirect.from(new File("/dev/null")))
            .start();
    long start = System.nanoTime();
    try {
      while (!process.waitFor(CHECK_MILLIS, TimeUnit.MILLISECONDS)) {
        check.run();
        if (System.nanoTime() - start > timeout.toNanos()) {
          throw CommandException.refused(
              "the upload command has not ended within "
                  + Durations.format(timeout)
                  + ": check it, or raise --upload-timeout");
        }
      }
    } finally {
      stop(process);
    }
    if (process.exitValue() != 0) {
      throw CommandException.refused(
          "the upload command has exited with status "
              + process.exitValue()
              + (process.exitValue() == NOT_FOUND
                  ? ": check that its program is installed"
                  : ": look at the scheduler's log"));
    }
  }

  private static void stop(Process process) throws InterruptedException {
    if (!process.isAlive()) {
      return;
    }
    List<ProcessHandle> tree = new ArrayList<>(List.of(process.toHandle()));
    process.descendants().forEach(tree::add);
    tree.forEach(ProcessHandle::destroy);
    try {
      if (!process.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
        process.descendants().forEach(tree::add);
      }
    } finally {
      tree.forEach(ProcessHandle::destroyForcibly);
    }
  }
}

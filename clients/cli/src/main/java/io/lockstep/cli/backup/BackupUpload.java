package io.lockstep.cli.backup;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Durations;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The user's command that carries a backup away. Its words and its output may contain secrets, so
 * no message repeats them.
 *
 * @param words empty if there is no command
 */
record BackupUpload(List<String> words, Duration timeout) {
  private static final int NOT_FOUND = 127;
  private static final Pattern NO_SUCH_FILE = Pattern.compile("error(=|: )2\\b");

  /**
   * Runs the command for a file, and throws unless it succeeds.
   *
   * @param check throws if the command must stop
   */
  void run(BackupHost host, String file, Runnable check) throws InterruptedException {
    if (words.isEmpty()) {
      return;
    }
    StringBuilder script = new StringBuilder("exec");
    for (String word : words) {
      script.append(" '").append(word.replace("{}", file).replace("'", "'\\''")).append('\'');
    }
    BackupHost.Upload process = start(host, script.toString(), file);
    long start = host.nanos();
    try {
      while (!process.awaitEnd()) {
        check.run();
        if (host.since(start).compareTo(timeout) > 0) {
          throw new BackupObstacle(
              BackupObstacle.Kind.UPLOAD_HANGS,
              "the upload command has not ended within "
                  + Durations.format(timeout)
                  + ": check it, or raise --upload-timeout");
        }
      }
    } finally {
      process.stop();
    }
    if (process.exitStatus() != 0) {
      throw CommandException.refused(
          "the upload command has exited with status "
              + process.exitStatus()
              + (process.exitStatus() == NOT_FOUND
                  ? ": check that its program is installed"
                  : ": look at the scheduler's log"));
    }
  }

  private static BackupHost.Upload start(BackupHost host, String script, String file) {
    try {
      return host.start(script, file);
    } catch (IOException e) {
      String cause = String.valueOf(e.getMessage());
      // Java starts each child through a program in its own folder, which an update replaces.
      if (cause.contains("spawn helper") || NO_SUCH_FILE.matcher(cause).find()) {
        throw new BackupObstacle(
            BackupObstacle.Kind.NEEDS_RESTART,
            "this process cannot start the upload command, because Java was updated or removed,"
                + " or /bin/sh is missing: start the scheduler again");
      }
      throw CommandException.refused(
          "cannot start the upload command, check the limits on processes and memory: " + cause);
    }
  }
}

package io.lockstep.cli.agent;

import io.lockstep.cli.common.Durations;
import io.lockstep.cli.common.Output;
import io.lockstep.cli.common.ShellCommand;
import io.lockstep.cli.run.Processes;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The user's command, which a sync runs after an update. */
record ReloadCommand(String script, Stop stop, Output output) {
  /** Less than the 10 s after which Docker kills a container. */
  private static final Duration GRACE = Duration.ofSeconds(5);

  private static final Duration SLOW = Duration.ofMinutes(1);
  private static final int POLL_MILLIS = 100;

  /** Returns the exit status. After a request to stop, the command has a short time to finish. */
  int run() throws IOException, InterruptedException {
    Process process =
        ShellCommand.of(script, Map.of()).inheritIO().redirectInput(new File("/dev/null")).start();
    long warnAt = System.nanoTime() + SLOW.toNanos();
    while (!process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
      if (stop.isRequested() && !process.waitFor(GRACE.toSeconds(), TimeUnit.SECONDS)) {
        output.warn("the command has not ended in " + Durations.format(GRACE) + ": killing it");
        Processes.killWithChildren(process);
        return process.waitFor();
      } else if (System.nanoTime() - warnAt >= 0) {
        warnAt += SLOW.toNanos();
        output.warn("the command still runs, and the files get no updates until it ends");
      }
    }
    return process.exitValue();
  }
}

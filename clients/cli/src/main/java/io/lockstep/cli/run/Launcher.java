package io.lockstep.cli.run;

import java.io.Closeable;
import java.io.IOException;
import java.util.function.Consumer;

/** Creates the processes of the user's command, and reports their exits and the user's signals. */
abstract sealed class Launcher permits ScriptLauncher, JvmLauncher {
  /** Starts the guard for the commands of this launcher, and waits until it is ready. */
  abstract Guard startGuard() throws IOException;

  /** The process that waits for the guard and then becomes the command; for shards, the parent. */
  abstract long commandPid();

  abstract boolean isStopped();

  /** Has the launcher send SIGCONT if it can, because that needs no new process. */
  abstract void continueIfStopped(WatchedProcess other);

  abstract void continueParentIfStopped();

  /**
   * Passes on the reports of the launcher and of the parent, and the death of each. Close the
   * result before the exit, which a thread that reads a pipe delays by 300 ms.
   */
  abstract Closeable listen(Consumer<Event> listener) throws IOException;

  /** Asks the parent for the process of a shard's command. A {@code Ready} event follows. */
  abstract void requestProcess(long command);

  /** Passes on a {@code Cancelled} event after all reports that the command's parent has sent. */
  abstract void cancelAfterReports(long command, Consumer<Event> listener);

  /** From now on, the launcher takes the death of this process for a loss of the grant. */
  abstract void reportStarted();

  /** Tells the launcher that the exit status of this process is the result of the run. */
  abstract void reportDone();
}

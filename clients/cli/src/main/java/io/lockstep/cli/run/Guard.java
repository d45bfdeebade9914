package io.lockstep.cli.run;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Ends commands before their lease ends. Each command has a number. */
abstract sealed class Guard implements AutoCloseable permits ScriptGuard, JvmGuard {
  /** The number of a command that has the guard to itself. */
  static final long ONLY_COMMAND = 0;

  /** The time between SIGTERM and SIGKILL for processes that outlive an interrupted command. */
  private static final int GRACE_SECONDS = 5;

  /** The time between SIGKILL and the end of the grant. */
  static final long KILL_MARGIN_MILLIS = 500;

  /** The least time between SIGTERM and the end of the grant. */
  private static final long TERM_MARGIN_MILLIS = 600;

  /** The {@link System#nanoTime} at which the grace of each terminated command ends. */
  private final Map<Long, Long> graceEnds = new HashMap<>();

  static long termMarginMillis(Duration ttl) {
    return Math.max(ttl.toMillis() / 4, TERM_MARGIN_MILLIS);
  }

  /** Sends SIGTERM to all processes of the command, and begins their grace. */
  final void terminate(long command) {
    sendTerm(command);
    graceEnds.put(command, System.nanoTime() + TimeUnit.SECONDS.toNanos(GRACE_SECONDS));
  }

  /** Gives the listener a {@code GraceOver} for each grace that has ended since the last call. */
  final void checkGraces(Consumer<Event> listener) {
    long now = System.nanoTime();
    for (var graces = graceEnds.entrySet().iterator(); graces.hasNext(); ) {
      Map.Entry<Long, Long> grace = graces.next();
      if (now - grace.getValue() >= 0) {
        listener.accept(new Event.GraceOver(grace.getKey()));
        graces.remove();
      }
    }
  }

  /** Starts another guard for the same commands, also if an upgrade has removed the jar. */
  abstract Guard replace() throws IOException;

  /** Passes on the reports of the guard, and its death. */
  abstract void listen(Consumer<Event> listener);

  /** Makes the guard send SIGTERM when a quarter of the ttl is left, and SIGKILL before the end. */
  abstract void setDeadline(Supplier<Duration> remaining, Duration ttl) throws IOException;

  /** Makes the daemons of each command that begins after this call stay with that command. */
  abstract void keepDaemons();

  /** Adopts the {@link #ONLY_COMMAND}. No further command follows. */
  abstract void adoptCommand();

  abstract void adopt(long command, long pid);

  /** Lets the {@link #ONLY_COMMAND} begin, unless the grant is in doubt. */
  abstract void startCommand(String name, long token, String variables);

  /**
   * Lets a command begin, unless the grant is in doubt.
   *
   * @param variables further variables as {@code NAME=VALUE}, separated by spaces
   */
  abstract void startCommand(long command, Path pipe, String name, long token, String variables);

  /** Sends a signal only to the first process of the command. */
  abstract void notifyCommand(long command, String signal);

  /** Sends a signal to the process group of the command. */
  abstract void forward(long command, String signal);

  /** Sends SIGTERM to all processes of the command. */
  abstract void sendTerm(long command);

  /** Sends SIGTERM to all processes of the command, in place of the one at the deadline. */
  abstract void cancel(long command);

  abstract void killCommand(long command);

  /** Tells the guard of an exit. After a signal, the orphans stay with the command. */
  abstract void drain(Event.Exited exit);

  /** A stopped guard would miss its deadlines. */
  abstract void continueIfStopped();

  /** Makes the guard kill all processes that are left, and exit. */
  abstract void kill();

  /** Kills the processes that are left. Returns false if the guard has died before their end. */
  abstract boolean killAndWait() throws InterruptedException;

  /** Kills the processes that are left and waits for their end, so that a release is safe. */
  @Override
  public abstract void close();
}

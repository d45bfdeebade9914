package io.lockstep.cli.run;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.lockstep.cli.common.CommandException;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.Consumer;

/**
 * The parent of this process and of the user's command. It reports its signals and the exit status
 * of the command. {@code bin/include/run.bash} describes the pipes.
 *
 * @param commandPid the process that waits for the guard and then becomes the command
 */
record Launcher(long pid, long commandPid, Path eventPipe, Path startPipe, Path resultPipe) {
  static Launcher ofProcess() {
    String variable = System.getenv("LOCKSTEP_LAUNCHER");
    if (variable == null) {
      throw CommandException.usage("only the script bin/lockstep can run a command: start that");
    }
    return parse(variable);
  }

  static Launcher parse(String variable) {
    String[] words = variable.split(" ", -1);
    return new Launcher(
        Long.parseLong(words[0]),
        Long.parseLong(words[1]),
        Path.of("/proc/self/fd", words[2]),
        Path.of("/proc", words[1], "fd", words[3]),
        Path.of("/proc", words[0], "fd", words[4]));
  }

  /** Passes on the reports of the launcher. The last one is {@code LauncherDied}. */
  void listen(Consumer<Event> listener) throws IOException {
    BufferedReader reports = Files.newBufferedReader(eventPipe, US_ASCII);
    Thread thread = new Thread(() -> listener.accept(relay(reports, listener)), "lockstep-events");
    thread.setDaemon(true);
    thread.start();
  }

  private static Event relay(BufferedReader reports, Consumer<Event> listener) {
    try (reports) {
      for (String line = reports.readLine(); line != null; line = reports.readLine()) {
        String[] words = line.split(" ", -1);
        int number = Integer.parseInt(words[1]);
        listener.accept(
            words[0].equals("exit")
                ? new Event.Exited(number)
                : new Event.Signal(words[2], number));
      }
      return new Event.LauncherDied();
    } catch (IOException e) {
      return new Event.LauncherDied();
    }
  }

  /** From now on, the launcher takes the death of this process for a loss of the grant. */
  void reportStarted() {
    report("started");
  }

  /** Tells the launcher that the exit status of this process is the result of the run. */
  void reportDone() {
    report("done");
  }

  private void report(String line) {
    try {
      Files.writeString(resultPipe, line + "\n", US_ASCII, StandardOpenOption.WRITE);
    } catch (IOException ignored) {
      // The launcher has died, and the listener learns that.
    }
  }

  /** The owner of the grant, with the process id that the user knows and can signal. */
  String owner() throws IOException {
    return pid + "@" + Files.readAllLines(Path.of("/proc/sys/kernel/hostname")).get(0);
  }
}

package io.lockstep.cli.run;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.lockstep.cli.common.CommandException;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The script that has started this process and the user's command. It reports its signals and the
 * exit status of the command. {@code bin/include/run.bash} describes its processes and pipes.
 *
 * @param parentPid the subshell that waits for the command
 * @param resultPipe a descriptor of the parent, which this process has inherited
 * @param commandPid the process that waits for the guard and then becomes the command; for shards,
 *     the parent
 */
record Launcher(
    long pid,
    long parentPid,
    long commandPid,
    List<Path> reportPipes,
    Path startPipe,
    Path resultPipe) {
  private static final long WAKE_MILLIS = 100;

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
        Long.parseLong(words[2]),
        List.of(Path.of("/proc/self/fd", words[3]), Path.of("/proc/self/fd", words[4])),
        Path.of("/proc", words[2], "fd", words[5]),
        Path.of("/proc", words[1], "fd", words[6]));
  }

  /**
   * Passes on the reports of the launcher and of the parent, and the death of each. Close the
   * result before the exit, which a thread that reads a pipe delays by 300 ms.
   */
  Closeable listen(Consumer<Event> listener) throws IOException {
    List<InputStream> streams = new ArrayList<>();
    for (Path pipe : reportPipes) {
      InputStream stream = Files.newInputStream(pipe);
      streams.add(stream);
      start(() -> relay(stream, listener));
    }
    start(this::keepAwake);
    return () -> {
      for (InputStream stream : streams) {
        stream.close();
      }
    };
  }

  private static void start(Runnable work) {
    Thread thread = new Thread(work, "lockstep-launcher");
    thread.setDaemon(true);
    thread.start();
  }

  /** Bash can delay the report of a signal until the launcher gets a line. */
  private void keepAwake() {
    try {
      while (true) {
        Thread.sleep(WAKE_MILLIS);
        report("");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void relay(InputStream pipe, Consumer<Event> listener) {
    try (BufferedReader reports = new BufferedReader(new InputStreamReader(pipe, US_ASCII))) {
      for (String line = reports.readLine(); line != null; line = reports.readLine()) {
        listener.accept(parseReport(line));
      }
      listener.accept(new Event.LauncherDied());
    } catch (ClosedChannelException ignored) {
      // The run has ended.
    } catch (IOException e) {
      listener.accept(new Event.LauncherDied());
    }
  }

  private static Event parseReport(String line) {
    String[] words = line.split(" ", -1);
    long number = Long.parseLong(words[1]);
    return switch (words[0]) {
      case "exit" -> new Event.Exited(number, Integer.parseInt(words[2]));
      case "ready" ->
          new Event.Ready(
              number,
              Long.parseLong(words[2]),
              Long.parseLong(words[3]),
              Path.of("/proc", words[2], "fd", words[4]));
      default -> new Event.Signal(words[2], (int) number);
    };
  }

  /** Asks the parent for the process of a shard's command. A {@code Ready} event follows. */
  void requestProcess(long command) {
    write(startPipe, Long.toString(command));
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
    write(Path.of("/proc/self/fd").resolve(resultPipe.getFileName()), line);
  }

  private static void write(Path pipe, String line) {
    try {
      Files.writeString(pipe, line + "\n", US_ASCII, StandardOpenOption.WRITE);
    } catch (IOException ignored) {
      // The launcher has died, and the listener learns that.
    }
  }

  /** The owner of the grant, with the process id that the user knows and can signal. */
  String owner() throws IOException {
    return pid + "@" + Files.readAllLines(Path.of("/proc/sys/kernel/hostname")).get(0);
  }
}

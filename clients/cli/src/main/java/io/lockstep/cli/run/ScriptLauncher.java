package io.lockstep.cli.run;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.lockstep.cli.common.CommandException;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * The script that has started this process and the user's command. It reports its signals and the
 * exit status of the command. {@code bin/include/README.md} shows its processes and pipes.
 */
final class ScriptLauncher extends Launcher {
  private static final long WAKE_MILLIS = 100;

  private final WatchedProcess process;

  /** The subshell that waits for the command. */
  private final WatchedProcess parent;

  private final long commandPid;
  private final Path signalPipe;
  private final Path exitPipe;
  private final Path startPipe;
  private final Path resultPipe;

  /** Open from {@link #listen} until the exit, so that a report needs no free descriptor. */
  private volatile OutputStream results = OutputStream.nullOutputStream();

  private ScriptLauncher(String[] words) {
    process = new WatchedProcess(Long.parseLong(words[0]));
    parent = new WatchedProcess(Long.parseLong(words[1]));
    commandPid = Long.parseLong(words[2]);
    signalPipe = Path.of("/proc/self/fd").resolve(words[3]);
    exitPipe = Path.of("/proc/self/fd").resolve(words[4]);
    startPipe = Path.of("/proc", words[2], "fd", words[5]);
    resultPipe = Path.of("/proc", words[1], "fd", words[6]);
  }

  static ScriptLauncher ofProcess() {
    String variable = System.getenv("LOCKSTEP_LAUNCHER");
    if (variable == null) {
      throw CommandException.usage("only the script bin/lockstep can run a command: start that");
    }
    return parse(variable);
  }

  static ScriptLauncher parse(String variable) {
    return new ScriptLauncher(variable.split(" ", -1));
  }

  @Override
  long commandPid() {
    return commandPid;
  }

  @Override
  Guard startGuard() throws IOException {
    return ScriptGuard.start(UUID.randomUUID().toString(), this);
  }

  Path startPipe() {
    return startPipe;
  }

  /** A descriptor of the parent, which this process has inherited. */
  Path resultPipe() {
    return resultPipe;
  }

  @Override
  boolean isStopped() {
    return process.isStopped();
  }

  @Override
  void continueIfStopped(WatchedProcess other) {
    if (!other.isStopped()) {
      return;
    }
    if (process.isActive()) {
      report("continue " + other.pid());
    } else {
      Processes.resume(other.pid());
    }
  }

  @Override
  void continueParentIfStopped() {
    continueIfStopped(parent);
  }

  @Override
  Closeable listen(Consumer<Event> listener) throws IOException {
    results = new FileOutputStream("/proc/self/fd/" + resultPipe.getFileName());
    Runnable onFailure = () -> listener.accept(new Event.LauncherDied());
    List<InputStream> streams = new ArrayList<>();
    for (Path pipe : List.of(signalPipe, exitPipe)) {
      InputStream stream = Files.newInputStream(pipe);
      streams.add(stream);
      Threads.start("lockstep-launcher", () -> relay(stream, listener), onFailure);
    }
    Threads.start("lockstep-launcher", this::keepAwake, onFailure);
    return () -> {
      for (InputStream stream : streams) {
        stream.close();
      }
    };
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

  static void relay(InputStream pipe, Consumer<Event> listener) {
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
      case "exit" -> new Event.Exited(number, Integer.parseInt(words[2]), line.endsWith(" signal"));
      case "cancel" -> new Event.Cancelled(number);
      case "ready" ->
          new Event.Ready(
              number,
              Long.parseLong(words[2]),
              Long.parseLong(words[3]),
              Path.of("/proc", words[2], "fd", words[4]));
      default -> new Event.Signal(words[2], (int) number);
    };
  }

  @Override
  void requestProcess(long command) {
    try {
      Files.writeString(startPipe, command + "\n", US_ASCII, StandardOpenOption.WRITE);
    } catch (IOException ignored) {
      // The listener learns of the parent's death, and the start queue of a missing process.
    }
  }

  /** The event goes through the exit pipe, which may still hold the command's status. */
  @Override
  void cancelAfterReports(long command, Consumer<Event> listener) {
    try {
      Files.writeString(exitPipe, "cancel " + command + "\n", US_ASCII, StandardOpenOption.WRITE);
    } catch (IOException noFreeDescriptor) {
      listener.accept(new Event.Cancelled(command));
    }
  }

  @Override
  void reportStarted() {
    report("started");
  }

  @Override
  void reportDone() {
    report("done");
  }

  private void report(String line) {
    try {
      results.write((line + "\n").getBytes(US_ASCII));
    } catch (IOException ignored) {
      // The launcher has died, and the listener learns that.
    }
  }

  /** The owner of the grant, with the process id that the user knows and can signal. */
  String owner() throws IOException {
    Path file = Path.of("/proc/sys/kernel/hostname"); // systemd's ProcSubset=pid hides it.
    try (var name =
        Files.exists(file)
            ? Files.newBufferedReader(file)
            : new ProcessBuilder("uname", "-n").start().inputReader()) {
      return process.pid() + "@" + name.readLine();
    }
  }
}

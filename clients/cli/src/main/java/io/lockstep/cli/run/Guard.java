package io.lockstep.cli.run;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.cli.common.CommandException;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The process that ends a command before its grant ends. It has a session of its own, so it acts
 * also if this process is stopped or killed. {@code guard.bash} describes the messages.
 */
final class Guard implements AutoCloseable {
  /** The time between SIGKILL and the end of the grant. */
  private static final long KILL_MARGIN_MILLIS = 500;

  /** The least time between SIGTERM and the end of the grant. */
  private static final long TERM_MARGIN_MILLIS = 600;

  private final String id;
  private final Launcher launcher;
  private final Process process;
  private final BufferedReader reports;

  private Guard(String id, Launcher launcher, Process process) {
    this.id = id;
    this.launcher = launcher;
    this.process = process;
    this.reports = process.inputReader(US_ASCII);
  }

  /**
   * Starts a guard and waits until it is ready.
   *
   * @param id a random text that the environment of the command will contain
   */
  static Guard start(String id, Launcher launcher) throws IOException {
    String pipe = launcher.resultPipe().toString();
    // The command line avoids the word "lockstep", so that `pkill -f lockstep` spares the guard.
    ProcessBuilder builder =
        new ProcessBuilder("setsid", "bash", "--norc", "-c", "eval \"$GUARD\"", "guard", id, pipe)
            .directory(new File("/"))
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    Map<String, String> environment = builder.environment();
    environment.keySet().removeIf(name -> !name.equals("PATH"));
    try (InputStream script = Guard.class.getResourceAsStream("guard.bash")) {
      environment.put("GUARD", new String(Objects.requireNonNull(script).readAllBytes(), US_ASCII));
    }
    Guard guard;
    try {
      guard = new Guard(id, launcher, builder.start());
    } catch (IOException e) {
      throw cannotStart();
    }
    if (!"ready".equals(guard.reports.readLine())) {
      guard.close();
      throw cannotStart();
    }
    return guard;
  }

  private static CommandException cannotStart() {
    return CommandException.refused(
        "cannot start the process that guards the command: it needs Linux with /proc, and setsid,"
            + " bash, awk, grep, cat and sleep on the PATH");
  }

  /** Starts another guard for the same command. */
  Guard replace() throws IOException {
    return start(id, launcher);
  }

  /** Passes on the reports of the guard. The last one is {@code Empty} or {@code GuardDied}. */
  void listen(Consumer<Event> listener) {
    Thread thread = new Thread(() -> listener.accept(relay(listener)), "lockstep-guard");
    thread.setDaemon(true);
    thread.start();
  }

  private Event relay(Consumer<Event> listener) {
    try (reports) {
      for (String line = reports.readLine(); line != null; line = reports.readLine()) {
        String[] words = line.split(" ", 2);
        switch (words[0]) {
          case "expired" -> listener.accept(new Event.Expired());
          case "waiting" -> listener.accept(new Event.Waiting(words[1]));
          case "empty" -> {
            return new Event.Empty();
          }
          default -> throw new IOException("unknown report of the guard: " + line);
        }
      }
      return new Event.GuardDied();
    } catch (IOException e) {
      return new Event.GuardDied();
    }
  }

  /** Makes the guard send SIGTERM when a quarter of the ttl is left, and SIGKILL before the end. */
  void setDeadline(Supplier<Duration> remaining, Duration ttl) throws IOException {
    // The clock comes first: a pause between the two readings then makes the deadline earlier.
    long end = uptimeMillis() + remaining.get().toMillis();
    long term = end - Math.max(ttl.toMillis() / 4, TERM_MARGIN_MILLIS);
    send("deadline " + term / 10 + " " + (end - KILL_MARGIN_MILLIS) / 10);
  }

  private static long uptimeMillis() throws IOException {
    String text = Files.readString(Path.of("/proc/uptime"), US_ASCII);
    return Long.parseLong(text.substring(0, text.indexOf(' ')).replace(".", "")) * 10;
  }

  void adoptCommand() {
    send("adopt " + launcher.commandPid());
  }

  /** Lets the command begin, unless the grant is in doubt. */
  void startCommand(String name, long token) {
    String escapedName = HexFormat.of().withPrefix("\\x").formatHex(name.getBytes(UTF_8));
    send("start " + launcher.startPipe() + " " + token + " " + id + " " + escapedName);
  }

  /** Sends a signal only to the first process of the command. */
  void notifyCommand(String signal) {
    send("notify " + signal);
  }

  /** Sends a signal to the process group of the command. */
  void forward(String signal) {
    send("forward " + signal);
  }

  /** Sends SIGTERM to all processes of the command. */
  void terminate() {
    send("terminate");
  }

  /** Makes the guard report when no process is left. */
  void drain() {
    send("drain");
  }

  long pid() {
    return process.pid();
  }

  private void send(String message) {
    try {
      process.getOutputStream().write(("\n" + message + "\n").getBytes(US_ASCII));
      process.getOutputStream().flush();
    } catch (IOException ignored) {
      // The guard is closed or has exited. The listener gets its last report.
    }
  }

  /** Makes the guard kill all processes that are left, and exit. */
  void kill() {
    try {
      process.getOutputStream().close();
    } catch (IOException ignored) {
      // The guard has exited.
    }
  }

  /** Kills the processes that are left and waits for their end, so that a release is safe. */
  @Override
  public void close() {
    kill();
    process.onExit().join();
  }
}

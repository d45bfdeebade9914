package io.lockstep.cli.run;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.lockstep.cli.common.CallerBytes;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The process that ends commands before their lease ends. It has a session of its own, so it acts
 * also if this process is stopped or killed. {@code guard.bash} describes the messages.
 */
final class Guard implements AutoCloseable {
  /** The number of a command that has the guard to itself. */
  static final long ONLY_COMMAND = 0;

  /** The time between SIGTERM and SIGKILL for processes that outlive an interrupted command. */
  private static final int GRACE_SECONDS = 5;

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

  /** Starts another guard for the same commands. */
  Guard replace() throws IOException {
    return start(id, launcher);
  }

  /** Passes on the reports of the guard, and its death. */
  void listen(Consumer<Event> listener) {
    Thread thread = new Thread(() -> relay(listener), "lockstep-guard");
    thread.setDaemon(true);
    thread.start();
  }

  private void relay(Consumer<Event> listener) {
    try (reports) {
      for (String line = reports.readLine(); line != null; line = reports.readLine()) {
        String[] words = line.split(" ", 3);
        switch (words[0]) {
          case "expired" -> listener.accept(new Event.Expired(Long.parseLong(words[1])));
          case "waiting" -> listener.accept(new Event.Waiting(Long.parseLong(words[1]), words[2]));
          case "empty" -> listener.accept(new Event.Empty(Long.parseLong(words[1])));
          case "done" -> {
            return;
          }
          default -> throw new IOException("unknown report of the guard: " + line);
        }
      }
      listener.accept(new Event.GuardDied());
    } catch (IOException e) {
      listener.accept(new Event.GuardDied());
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

  /** Adopts the {@link #ONLY_COMMAND}. The guard exits after its end. */
  void adoptCommand() {
    adopt(ONLY_COMMAND, launcher.commandPid());
    send("last");
  }

  void adopt(long command, long pid) {
    send("adopt " + command + " " + pid);
  }

  /** Lets the {@link #ONLY_COMMAND} begin, unless the grant is in doubt. */
  void startCommand(String name, long token) {
    startCommand(ONLY_COMMAND, launcher.startPipe(), name, token, "");
  }

  /**
   * Lets a command begin, unless the grant is in doubt.
   *
   * @param variables further variables as {@code NAME=NUMBER}, separated by spaces
   */
  void startCommand(long command, Path pipe, String name, long token, String variables) {
    String escapedName = HexFormat.of().withPrefix("\\x").formatHex(CallerBytes.original(name));
    String text = token + " " + id + "." + command + " " + escapedName + " " + variables;
    send("start " + command + " " + pipe + " " + text);
  }

  /** Sends a signal only to the first process of the command. */
  void notifyCommand(long command, String signal) {
    send("notify " + command + " " + signal);
  }

  /** Sends a signal to the process group of the command. */
  void forward(long command, String signal) {
    send("forward " + command + " " + signal);
  }

  /** Sends SIGTERM to all processes of the command. The listener later gets {@code GraceOver}. */
  void terminate(long command, Consumer<Event> listener) {
    send("terminate " + command);
    CompletableFuture.delayedExecutor(GRACE_SECONDS, TimeUnit.SECONDS)
        .execute(() -> listener.accept(new Event.GraceOver(command)));
  }

  /** Sends SIGTERM to all processes of the command, in place of the one at the deadline. */
  void cancel(long command) {
    send("cancel " + command);
  }

  void killCommand(long command) {
    send("kill " + command);
  }

  /** Tells the guard that the first process of the command has exited. */
  void drain(long command) {
    send("drain " + command);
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

  /** Kills the processes that are left. Returns false if the guard has died before their end. */
  boolean killAndWait() throws IOException, InterruptedException {
    kill();
    while (!process.waitFor(100, TimeUnit.MILLISECONDS)) {
      Processes.continueIfStopped(pid());
    }
    return process.exitValue() == 0;
  }

  /** Kills the processes that are left and waits for their end, so that a release is safe. */
  @Override
  public void close() {
    kill();
    process.onExit().join();
  }
}

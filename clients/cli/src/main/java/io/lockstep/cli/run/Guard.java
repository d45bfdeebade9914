package io.lockstep.cli.run;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.lockstep.cli.common.CallerBytes;
import io.lockstep.cli.common.CommandException;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The process that ends commands before their lease ends. It has a session of its own, so it acts
 * also if this process is stopped or killed. {@code bin/include/guard.bash} describes the messages.
 *
 * <p>After {@link #listen}, only {@link #replace} needs a new thread, process or file.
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
  private final Map<String, String> scripts;
  private final Process process;
  private final WatchedProcess watched;
  private final BufferedReader reports;
  private final ProcFile uptime;

  /** The {@link System#nanoTime} at which the grace of each terminated command ends. */
  private final Map<Long, Long> graceEnds = new HashMap<>();

  private Guard(String id, Launcher launcher, Map<String, String> scripts, Process process)
      throws IOException {
    this.id = id;
    this.launcher = launcher;
    this.scripts = scripts;
    this.process = process;
    this.watched = new WatchedProcess(process.pid());
    this.reports = process.inputReader(US_ASCII);
    this.uptime = new ProcFile("/proc/uptime");
  }

  /**
   * Starts a guard and waits until it is ready.
   *
   * @param id a random text that the environment of the command will contain
   */
  static Guard start(String id, Launcher launcher) throws IOException {
    return start(
        id,
        launcher,
        Map.of("GUARD", script("guard.bash"), "SELECT_PROCESSES", script("select-processes.awk")));
  }

  private static Guard start(String id, Launcher launcher, Map<String, String> scripts)
      throws IOException {
    String pipe = launcher.resultPipe().toString();
    // The command line avoids the word "lockstep", so that `pkill -f lockstep` spares the guard.
    ProcessBuilder builder =
        new ProcessBuilder("setsid", "bash", "--norc", "-c", "eval \"$GUARD\"", "guard", id, pipe)
            .directory(new File("/"))
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    Map<String, String> environment = builder.environment();
    environment.keySet().removeIf(name -> !name.equals("PATH"));
    environment.putAll(scripts);
    Guard guard;
    try {
      guard = new Guard(id, launcher, scripts, builder.start());
    } catch (IOException e) {
      throw cannotStart();
    }
    if (!"ready".equals(guard.reports.readLine())) {
      guard.close();
      throw cannotStart();
    }
    return guard;
  }

  /** Reads the jar's copy of a file in {@code bin/include}. */
  static String script(String name) throws IOException {
    try (InputStream script = Guard.class.getResourceAsStream("scripts/" + name)) {
      return new String(Objects.requireNonNull(script, name).readAllBytes(), US_ASCII);
    }
  }

  private static CommandException cannotStart() {
    return CommandException.refused(
        "cannot start the process that guards the command: it needs Linux with /proc, and setsid,"
            + " bash, awk, grep, cat and sleep on the PATH");
  }

  /** Starts another guard for the same commands, also if an upgrade has removed the jar. */
  Guard replace() throws IOException {
    return start(id, launcher, scripts);
  }

  /** Passes on the reports of the guard, and its death. */
  void listen(Consumer<Event> listener) {
    Threads.start(
        "lockstep-guard", () -> relay(listener), () -> listener.accept(new Event.GuardDied()));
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

  private long uptimeMillis() throws IOException {
    String text = uptime.read();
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
  void startCommand(String name, long token, String variables) {
    startCommand(ONLY_COMMAND, launcher.startPipe(), name, token, variables);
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

  /** Sends SIGTERM to all processes of the command, and begins their grace. */
  void terminate(long command) {
    send("terminate " + command);
    graceEnds.put(command, System.nanoTime() + TimeUnit.SECONDS.toNanos(GRACE_SECONDS));
  }

  /** Gives the listener a {@code GraceOver} for each grace that has ended since the last call. */
  void checkGraces(Consumer<Event> listener) {
    long now = System.nanoTime();
    for (var graces = graceEnds.entrySet().iterator(); graces.hasNext(); ) {
      Map.Entry<Long, Long> grace = graces.next();
      if (now - grace.getValue() >= 0) {
        listener.accept(new Event.GraceOver(grace.getKey()));
        graces.remove();
      }
    }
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

  /** A stopped guard would miss its deadlines. */
  void continueIfStopped() {
    launcher.continueIfStopped(watched);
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
  boolean killAndWait() throws InterruptedException {
    kill();
    while (!process.waitFor(100, TimeUnit.MILLISECONDS)) {
      continueIfStopped();
    }
    return process.exitValue() == 0;
  }

  /** Kills the processes that are left and waits for their end, so that a release is safe. */
  @Override
  public void close() {
    boolean interrupted = false;
    do {
      try {
        killAndWait();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    } while (process.isAlive());
    watched.close();
    uptime.close();
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}

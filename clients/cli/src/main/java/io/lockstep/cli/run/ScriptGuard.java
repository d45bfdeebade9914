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
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The process that ends commands before their lease ends. It has a session of its own, so it acts
 * also if this process is stopped or killed. {@code bin/include/guard.bash} describes the messages.
 *
 * <p>After {@link #listen}, only {@link #replace} needs a new thread, process or file.
 */
final class ScriptGuard extends Guard {
  private final String id;
  private final ScriptLauncher launcher;
  private final Map<String, String> scripts;
  private final Process process;
  private final WatchedProcess watched;
  private final BufferedReader reports;
  private final Uptime uptime;

  /** The message {@code follow} of each command that has processes, for the next guard. */
  private final Map<Long, String> followed = new ConcurrentHashMap<>();

  private boolean keepsDaemons;

  private ScriptGuard(
      String id, ScriptLauncher launcher, Map<String, String> scripts, Process process)
      throws IOException {
    this.id = id;
    this.launcher = launcher;
    this.scripts = scripts;
    this.process = process;
    this.watched = new WatchedProcess(process.pid());
    this.reports = process.inputReader(US_ASCII);
    this.uptime = new Uptime();
  }

  /**
   * Starts a guard and waits until it is ready.
   *
   * @param id a random text that the environment of the command will contain
   */
  static ScriptGuard start(String id, ScriptLauncher launcher) throws IOException {
    return start(
        id,
        launcher,
        Map.of("GUARD", script("guard.bash"), "SELECT_PROCESSES", script("select-processes.awk")));
  }

  private static ScriptGuard start(String id, ScriptLauncher launcher, Map<String, String> scripts)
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
    ScriptGuard guard;
    try {
      guard = new ScriptGuard(id, launcher, scripts, builder.start());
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
    try (InputStream script = ScriptGuard.class.getResourceAsStream("scripts/" + name)) {
      return new String(Objects.requireNonNull(script, name).readAllBytes(), US_ASCII);
    }
  }

  private static CommandException cannotStart() {
    return CommandException.refused(
        "cannot start the process that guards the command: it needs Linux with /proc, and setsid,"
            + " bash, awk, grep, cat, ls and sleep on the PATH");
  }

  @Override
  ScriptGuard replace() throws IOException {
    ScriptGuard next = start(id, launcher, scripts);
    next.followed.putAll(followed);
    return next;
  }

  @Override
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
          case "empty" -> {
            long command = Long.parseLong(words[1]);
            followed.remove(command);
            listener.accept(new Event.Empty(command));
          }
          case "done" -> {
            return;
          }
          default -> throw new IOException("unknown report of the guard process: " + line);
        }
      }
      listener.accept(new Event.GuardDied());
    } catch (IOException e) {
      listener.accept(new Event.GuardDied());
    }
  }

  @Override
  void setDeadline(Supplier<Duration> remaining, Duration ttl) throws IOException {
    // The clock comes first: a pause between the two readings then makes the deadline earlier.
    long end = uptime.millis() + remaining.get().toMillis();
    long term = end - termMarginMillis(ttl);
    send("deadline " + term / 10 + " " + (end - KILL_MARGIN_MILLIS) / 10);
  }

  @Override
  void keepDaemons() {
    keepsDaemons = true;
  }

  @Override
  void adoptCommand() {
    adopt(ONLY_COMMAND, launcher.commandPid());
    send("last");
  }

  @Override
  void adopt(long command, long pid) {
    send("adopt " + command + " " + pid);
    String follow = followed.get(command);
    if (follow != null) {
      send(follow);
    }
  }

  @Override
  void startCommand(String name, long token, String variables) {
    startCommand(ONLY_COMMAND, launcher.startPipe(), name, token, variables);
  }

  @Override
  void startCommand(long command, Path pipe, String name, long token, String variables) {
    String escapedName = HexFormat.of().withPrefix("\\x").formatHex(CallerBytes.original(name));
    String text = token + " " + id + "." + command + " " + escapedName;
    if (keepsDaemons) {
      follow(command, pipe);
      text += " inherit";
    }
    send("start " + command + " " + pipe + " " + text + " " + variables);
  }

  /** A daemon can hide its session, its parent and its environment, but it inherits this pipe. */
  private void follow(long command, Path pipe) {
    try {
      String message =
          "follow " + command + " " + pipe.getFileName() + " " + Files.readSymbolicLink(pipe);
      followed.put(command, message);
      send(message);
    } catch (IOException ignored) {
      // The process has died before it became the command.
    }
  }

  @Override
  void notifyCommand(long command, String signal) {
    send("notify " + command + " " + signal);
  }

  @Override
  void forward(long command, String signal) {
    send("forward " + command + " " + signal);
  }

  @Override
  void cancel(long command) {
    send("cancel " + command);
  }

  @Override
  void sendTerm(long command) {
    send("terminate " + command);
  }

  @Override
  void killCommand(long command) {
    send("kill " + command);
  }

  @Override
  void drain(Event.Exited exit) {
    if (exit.signalled()) {
      send("keep " + exit.command());
    }
    send("drain " + exit.command());
  }

  @Override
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

  @Override
  void kill() {
    try {
      process.getOutputStream().close();
    } catch (IOException ignored) {
      // The guard has exited.
    }
  }

  @Override
  boolean killAndWait() throws InterruptedException {
    kill();
    while (!process.waitFor(100, TimeUnit.MILLISECONDS)) {
      continueIfStopped();
    }
    return process.exitValue() == 0;
  }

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

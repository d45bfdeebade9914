package io.lockstep.cli.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * A thread that starts commands and ends them at their deadline, on any system. Unlike a {@link
 * ScriptGuard}, it cannot act while this JVM is paused. A {@link KillSwitch} acts at its death.
 */
final class JvmGuard extends Guard {
  private static final long TICK_MILLIS = 20;

  private final UUID id = UUID.randomUUID();
  private final List<String> words;
  private final BlockingQueue<Runnable> orders = new LinkedBlockingQueue<>();
  private CompletableFuture<Boolean> ended = CompletableFuture.completedFuture(true);
  private Consumer<Event> listener = event -> {};

  // The guard's thread owns these fields. The times are those of System.nanoTime.
  private final KillSwitch killSwitch;
  private final Map<Long, JvmCommand> commands = new HashMap<>();
  private long termAt = System.nanoTime();
  private long killAt = termAt;
  private boolean closed;

  JvmGuard(List<String> words) throws IOException {
    this.words = words;
    this.killSwitch = new KillSwitch();
  }

  @Override
  Guard replace() throws IOException {
    return new JvmGuard(words);
  }

  @Override
  void listen(Consumer<Event> listener) {
    this.listener = listener;
    CompletableFuture<Boolean> end = new CompletableFuture<>();
    Threads.start("lockstep-guard", () -> work(end), () -> listener.accept(new Event.GuardDied()));
    ended = end;
  }

  private void work(CompletableFuture<Boolean> end) {
    try {
      while (!closed || !commands.isEmpty()) {
        // All orders come first, because one may have a later deadline.
        Runnable order = orders.poll(TICK_MILLIS, TimeUnit.MILLISECONDS);
        for (; order != null; order = orders.poll()) {
          order.run();
        }
        coverProcesses();
        commands.values().removeIf(this::advance);
        coverProcesses();
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException("the guard process was interrupted", e);
    } finally {
      try {
        commands.values().forEach(JvmCommand::kill);
      } finally {
        killSwitch.trigger();
        end.complete(commands.isEmpty());
      }
    }
  }

  private void coverProcesses() {
    if (!killSwitch.cover(commands.values().stream().flatMap(JvmCommand::pids).toList())) {
      throw new IllegalStateException("the shell that guards the command has died");
    }
  }

  private boolean advance(JvmCommand command) {
    long now = System.nanoTime();
    if (command.hasStarted() && !closed && now - termAt >= 0) {
      command.expire();
      if (now - killAt >= 0) {
        command.kill();
      }
    }
    return command.advance(now);
  }

  @Override
  void setDeadline(Supplier<Duration> remaining, Duration ttl) {
    long end = System.nanoTime() + remaining.get().toNanos();
    orders.add(() -> {
      termAt = end - TimeUnit.MILLISECONDS.toNanos(termMarginMillis(ttl));
      killAt = end - TimeUnit.MILLISECONDS.toNanos(KILL_MARGIN_MILLIS);
    });
  }

  /** Java cannot see the descriptors of another process, so this guard misses daemons. */
  @Override
  void keepDaemons() {}

  @Override
  void adoptCommand() {
    add(ONLY_COMMAND);
  }

  @Override
  void adopt(long command, long pid) {
    add(command);
  }

  private void add(long command) {
    orders.add(() -> commands.put(command, new JvmCommand(command, listener)));
  }

  @Override
  void startCommand(String name, long token, String variables) {
    start(ONLY_COMMAND, name, token, variables);
  }

  @Override
  void startCommand(long command, Path pipe, String name, long token, String variables) {
    start(command, name, token, variables);
  }

  private void start(long number, String name, long token, String variables) {
    Map<String, String> environment = new HashMap<>();
    Pattern.compile("(\\w+)=(\\S*)")
        .matcher(variables)
        .results()
        .forEach(pair -> environment.put(pair.group(1), pair.group(2)));
    String outer = System.getenv().getOrDefault("LOCKSTEP_RUN", "");
    environment.put("LOCKSTEP_RUN", (outer.isEmpty() ? "" : outer + ":") + id + "." + number);
    environment.put("LOCKSTEP_LOCK_NAME", name);
    environment.put("LOCKSTEP_LOCK_TOKEN", Long.toString(token));
    order(
        number,
        command -> {
          if (System.nanoTime() - termAt < 0) {
            command.start(words, environment);
          } else {
            command.expire();
          }
        });
  }

  @Override
  void notifyCommand(long number, String signal) {
    order(number, command -> command.signalFirst(signal));
  }

  /** The commands share this JVM's process group, so a terminal has sent them its Ctrl-C. */
  @Override
  void forward(long number, String signal) {
    if (!signal.equals("INT") || !hasTerminal()) {
      order(number, command -> command.signalAll(signal));
    }
  }

  private static boolean hasTerminal() {
    try {
      Files.newInputStream(Path.of("/dev/tty")).close();
      return true;
    } catch (IOException none) {
      return false;
    }
  }

  @Override
  void sendTerm(long number) {
    order(number, command -> command.signalAll("TERM"));
  }

  @Override
  void cancel(long command) {
    order(command, JvmCommand::cancel);
  }

  @Override
  void killCommand(long command) {
    order(command, JvmCommand::kill);
  }

  @Override
  void drain(Event.Exited exit) {
    // This guard has reported the exit itself, and keeps each process that it has seen.
  }

  @Override
  void continueIfStopped() {
    // A signal cannot stop a single thread.
  }

  private void order(long command, Consumer<JvmCommand> action) {
    orders.add(() -> Optional.ofNullable(commands.get(command)).ifPresent(action));
  }

  @Override
  void kill() {
    orders.add(() -> {
      closed = true;
      commands.values().forEach(JvmCommand::kill);
    });
  }

  @Override
  boolean killAndWait() {
    kill();
    return ended.join();
  }

  @Override
  public void close() {
    killAndWait();
  }
}

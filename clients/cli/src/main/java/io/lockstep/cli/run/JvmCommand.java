package io.lockstep.cli.run;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The state of one command of a {@link JvmGuard}. Only the guard's thread may use it. */
final class JvmCommand {
  private static final long SCAN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long WAITING_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final long number;
  private final Consumer<Event> listener;
  private @Nullable ProcessTree tree;
  private long scannedAt = System.nanoTime();
  private @Nullable Long exitedAt;
  private boolean reportedWaiting;
  private boolean cancelled;
  private boolean expired;
  private boolean killed;

  JvmCommand(long number, Consumer<Event> listener) {
    this.number = number;
    this.listener = listener;
  }

  void start(List<String> words, Map<String, String> variables) {
    if (cancelled || killed) {
      return;
    }
    try {
      tree = ProcessTree.start(words, variables, number == Guard.ONLY_COMMAND);
    } catch (IOException e) {
      System.err.println("lockstep: " + e.getMessage());
      listener.accept(new Event.Exited(number, Program.NOT_EXECUTABLE));
      cancelled = true;
    }
  }

  boolean hasStarted() {
    return tree != null;
  }

  /** The processes that the last scan has found. */
  Stream<Long> pids() {
    return tree == null ? Stream.empty() : tree.pids();
  }

  void signalAll(String signal) {
    if (tree != null) {
      tree.signalAll(signal);
    }
  }

  void signalFirst(String signal) {
    if (tree != null && tree.first().isAlive()) {
      Processes.signal(tree.first().toHandle(), signal);
    }
  }

  void cancel() {
    if (!cancelled) {
      cancelled = true;
      signalAll("TERM");
    }
  }

  void expire() {
    if (!expired) {
      expired = true;
      listener.accept(new Event.Expired(number));
      cancel();
    }
  }

  void kill() {
    killed = true;
    signalAll("KILL");
  }

  /** Sends the reports that are due. Returns true after the last one. */
  boolean advance(long now) {
    boolean over = tree == null ? cancelled || killed : follow(tree, now);
    if (over) {
      listener.accept(new Event.Empty(number));
    }
    return over;
  }

  private boolean follow(ProcessTree processes, long now) {
    if (killed) {
      processes.signalAll("KILL");
    } else if (now - scannedAt >= SCAN_NANOS) {
      processes.scan();
      scannedAt = now;
    }
    if (processes.first().isAlive()) {
      return false;
    }
    if (exitedAt == null) {
      exitedAt = now;
      listener.accept(new Event.Exited(number, processes.first().exitValue()));
    }
    List<String> left = processes.alive().stream().map(each -> Long.toString(each.pid())).toList();
    if (!left.isEmpty() && !reportedWaiting && now - exitedAt >= WAITING_NANOS) {
      reportedWaiting = true;
      listener.accept(new Event.Waiting(number, String.join(" ", left)));
    }
    return left.isEmpty();
  }
}

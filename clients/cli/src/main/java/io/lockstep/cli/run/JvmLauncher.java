package io.lockstep.cli.run;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/** The launcher of the runnable jar: this JVM catches the signals, and is the command's parent. */
final class JvmLauncher extends Launcher {
  /** A command has no process before its guard lets it begin. No system gives out this id. */
  private static final long NO_PROCESS = Integer.MAX_VALUE;

  private static final List<Event.Signal> SIGNALS =
      List.of(new Event.Signal("HUP", 1), new Event.Signal("INT", 2), new Event.Signal("TERM", 15));

  private final List<String> words;
  private Consumer<Event> listener = event -> {};

  JvmLauncher(List<String> words) {
    this.words = words;
  }

  @Override
  Guard startGuard() throws IOException {
    return new JvmGuard(words);
  }

  @Override
  Closeable listen(Consumer<Event> listener) {
    this.listener = listener;
    List<Signals> handlers =
        SIGNALS.stream()
            .map(signal -> Signals.catching(() -> listener.accept(signal), signal.name()))
            .toList();
    return () -> handlers.forEach(Signals::close);
  }

  @Override
  void requestProcess(long command) {
    listener.accept(
        new Event.Ready(command, NO_PROCESS, ProcessHandle.current().pid(), Path.of("")));
  }

  @Override
  void cancelAfterReports(long command, Consumer<Event> listener) {
    listener.accept(new Event.Cancelled(command));
  }

  @Override
  long commandPid() {
    return NO_PROCESS;
  }

  // No other process takes part, so none can be stopped, and none needs a report.

  @Override
  boolean isStopped() {
    return false;
  }

  @Override
  void continueIfStopped(WatchedProcess other) {}

  @Override
  void continueParentIfStopped() {}

  @Override
  void reportStarted() {}

  @Override
  void reportDone() {}
}

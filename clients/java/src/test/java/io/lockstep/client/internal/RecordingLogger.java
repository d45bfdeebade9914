package io.lockstep.client.internal;

import java.util.Arrays;
import java.util.List;
import java.util.ResourceBundle;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** Keeps each line as its level, its message and the frames of its stack trace. */
final class RecordingLogger implements System.Logger {
  final List<String> lines = new CopyOnWriteArrayList<>();

  /** Waits for the first line that contains this text. */
  String await(String text) {
    Waits.until(() -> lines.stream().anyMatch(line -> line.contains(text)));
    return lines.stream().filter(line -> line.contains(text)).findFirst().orElseThrow();
  }

  @Override
  public String getName() {
    return "test";
  }

  @Override
  public boolean isLoggable(Level level) {
    return true;
  }

  @Override
  public void log(
      Level level, @Nullable ResourceBundle bundle, String message, @Nullable Throwable trace) {
    lines.add(
        level + " " + message + (trace == null ? "" : Arrays.toString(trace.getStackTrace())));
  }

  @Override
  public void log(Level level, @Nullable ResourceBundle bundle, String format, Object... values) {
    throw new AssertionError("a name in a message must not act as a format: " + format);
  }
}

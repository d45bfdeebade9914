package io.lockstep.client.internal;

import java.lang.System.Logger.Level;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Writes a client's log. Another thread calls the logger, so that a blocked appender delays no
 * renewal. Lines beyond the limit of its queue are dropped.
 */
final class Log {
  static final Log NONE = new Log(null, new Workers(Resources.SYSTEM, "log", 1));

  private static final int QUEUED_LINES_MAX = 1_000;
  private static final int FLUSH_MILLIS_MAX = 500;

  private final System.@Nullable Logger logger;
  private final Workers writer;
  private volatile boolean used;

  Log(System.@Nullable Logger logger, Workers writer) {
    this.writer = writer;
    this.logger = logger;
  }

  boolean isEnabled() {
    return logger != null;
  }

  void info(String message) {
    write(Level.INFO, message, null);
  }

  void warn(String message) {
    write(Level.WARNING, message, null);
  }

  void warn(String message, @Nullable Throwable trace) {
    write(Level.WARNING, message, trace);
  }

  /** Waits briefly for the queued lines, because the program may exit next. */
  void flush() throws InterruptedException {
    CountDownLatch written = new CountDownLatch(1);
    if (used && writer.tryExecute(written::countDown)) {
      written.await(FLUSH_MILLIS_MAX, TimeUnit.MILLISECONDS);
    }
  }

  private void write(Level level, String message, @Nullable Throwable trace) {
    System.Logger target = logger;
    if (target != null && writer.queued() < QUEUED_LINES_MAX) {
      used = true;
      writer.execute(() -> target.log(level, oneLine(message), trace));
    }
  }

  /** Keeps a name with a line end or an escape sequence from forging lines of the log. */
  private static String oneLine(String text) {
    StringBuilder line = new StringBuilder();
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      boolean control = Character.isISOControl(c) || c == 0x2028 || c == 0x2029;
      line.append(control ? "\\u%04x".formatted((int) c) : String.valueOf(c));
    }
    return line.toString();
  }
}

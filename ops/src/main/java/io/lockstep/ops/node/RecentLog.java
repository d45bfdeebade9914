package io.lockstep.ops.node;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.StackTraceElementProxy;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;

/** The most recent log lines, for bug reports. Any thread may add and read them. */
final class RecentLog {
  private static final int LINES_MAX = 1_000;
  private static final int CHARACTERS_MAX = 1_000;

  private final AtomicReferenceArray<String> lines = new AtomicReferenceArray<>(LINES_MAX);
  private final AtomicLong count = new AtomicLong();

  /** Omits the message of an exception, because that may quote the input of a client. */
  void add(ILoggingEvent event) {
    String message = String.valueOf(event.getFormattedMessage());
    StringBuilder line = new StringBuilder();
    line.append(Instant.ofEpochMilli(event.getTimeStamp())).append(' ').append(event.getLevel());
    line.append(' ').append(event.getThreadName()).append(' ');
    line.append(message, 0, Math.min(message.length(), CHARACTERS_MAX));
    IThrowableProxy failure = event.getThrowableProxy();
    if (failure != null) {
      StackTraceElementProxy[] frames = failure.getStackTraceElementProxyArray();
      line.append(": ").append(failure.getClassName());
      line.append(frames.length == 0 ? "" : " " + frames[0]);
    }
    lines.set((int) (count.getAndIncrement() % LINES_MAX), line.append('\n').toString());
  }

  /** The lines, the oldest first. */
  String text() {
    long end = count.get();
    StringBuilder text = new StringBuilder();
    for (long i = Math.max(0, end - LINES_MAX); i < end; i++) {
      String line = lines.get((int) (i % LINES_MAX));
      text.append(line == null ? "" : line);
    }
    return text.toString();
  }
}

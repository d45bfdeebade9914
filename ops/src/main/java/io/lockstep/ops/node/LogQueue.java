package io.lockstep.ops.node;

import ch.qos.logback.classic.AsyncAppender;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import io.lockstep.systemd.JournalLevel;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Writes log lines on a separate thread, so that no other thread waits for a blocked standard
 * output. A full queue drops lines and counts them. {@link #stop} writes the waiting lines, but
 * gives up soon if the output is blocked.
 */
public final class LogQueue extends AsyncAppender {
  /**
   * The queue that was started last. Null in a command that logs nothing, because such a command
   * never loads the logging configuration.
   */
  private static final AtomicReference<@Nullable LogQueue> STARTED = new AtomicReference<>();

  /** Has one permit for each free slot in the queue. */
  private final Semaphore room = new Semaphore(0);

  private final LongAdder dropped = new LongAdder();
  private final RecentLog recent = new RecentLog();

  public LogQueue() {
    setNeverBlock(true);
    setDiscardingThreshold(0);
  }

  /** The queue of this process; an empty one if logging has not started. */
  public static LogQueue ofProcess() {
    LogQueue started = STARTED.get();
    return started == null ? new LogQueue() : started;
  }

  @Override
  public void start() {
    room.release(getQueueSize());
    super.start();
    STARTED.set(this);
  }

  /**
   * Sets the appender that writes the lines. A line leaves the queue when the appender begins to
   * write it.
   */
  @Override
  public void addAppender(Appender<ILoggingEvent> out) {
    out.addFilter(
        new Filter<>() {
          @Override
          public FilterReply decide(ILoggingEvent line) {
            room.release();
            return FilterReply.NEUTRAL;
          }
        });
    super.addAppender(out);
  }

  @Override
  protected void append(ILoggingEvent line) {
    recent.add(line);
    if (room.tryAcquire()) {
      super.append(line);
    } else {
      dropped.increment();
    }
  }

  /** How many lines were dropped since the start. */
  public long dropped() {
    return dropped.sum();
  }

  /** The most recent lines, including dropped ones. */
  String recentLines() {
    return recent.text();
  }

  /** Whether at least half of the queue is free. */
  boolean hasRoom() {
    return room.availablePermits() >= getQueueSize() / 2;
  }

  /** Prints why the process ends. Waits one second at most if the output is blocked. */
  public static void printLast(PrintWriter out, String line) throws InterruptedException {
    Thread printing =
        Thread.ofPlatform()
            .daemon()
            .start(() -> {
              out.println(JournalLevel.ofError(line));
              out.flush();
            });
    printing.join(Duration.ofSeconds(1));
  }
}

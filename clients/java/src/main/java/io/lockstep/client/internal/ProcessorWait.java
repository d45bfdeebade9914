package io.lockstep.client.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A clock that starts at zero, and runs only while one thread is ready to run but has no processor.
 * Linux counts that time in {@code schedstat}. Any thread may read the clock.
 *
 * <p>A new JVM needs up to a second of processor time for its first call. If many start at once,
 * that takes longer than the timeout, although the cluster is healthy. So the commands that run a
 * program add this time to the timeouts of their calls.
 */
final class ProcessorWait implements Clock {
  /** These commands set this system property. Without it, a timeout is real time. */
  static final String PROPERTY = "lockstep.timeoutsExcludeProcessorWait";

  static final Clock NONE = () -> 0;

  private static final long FIRST_CALL = System.nanoTime();
  private static final long START_NANOS = TimeUnit.MINUTES.toNanos(2);
  private static final long JVM_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final String RUNNABLE = "procs_running ";

  private final File file;
  private final long start;
  private final AtomicLong waited = new AtomicLong();

  private ProcessorWait(File file) throws IOException {
    this.file = file;
    this.start = read();
  }

  /** Returns the clock of the calling thread. It stands still if the system has no such count. */
  static Clock ofCurrentThread() {
    try {
      Path thread = Files.readSymbolicLink(Path.of("/proc/thread-self"));
      return of(Path.of("/proc").resolve(thread).resolve("schedstat"));
    } catch (IOException e) {
      return NONE;
    }
  }

  /**
   * Estimates how long the JVMs that have started with this one still occupy the processors. A node
   * on the same host is starved until then. A JVM has done about half of its work at its first
   * call, so twice the wait of the calling thread leaves a margin. But one that the scheduler has
   * favoured has hardly waited, so the host's run queue counts too. An older process gets 0.
   */
  static long ofOtherStarts() {
    return System.nanoTime() - FIRST_CALL < START_NANOS
            && ofCurrentThread() instanceof ProcessorWait clock
        ? Math.max(2 * clock.start, ofRunQueue(Path.of("/proc/stat")))
        : 0;
  }

  /** Returns the time that the host's processors need if each waiting thread starts a JVM. */
  static long ofRunQueue(Path stat) {
    long processors = 0;
    long runnable = 0;
    try {
      for (String line : Files.readAllLines(stat, US_ASCII)) {
        if (line.startsWith("cpu") && !line.startsWith("cpu ")) {
          processors++;
        } else if (line.startsWith(RUNNABLE)) {
          runnable = Long.parseLong(line.substring(RUNNABLE.length()));
        }
      }
    } catch (IOException | NumberFormatException e) {
      return 0;
    }
    return processors == 0 ? 0 : Math.max(0, runnable - processors) * JVM_NANOS / processors;
  }

  static Clock of(Path schedstat) throws IOException {
    return new ProcessorWait(schedstat.toFile());
  }

  @Override
  public long nanos() {
    try {
      long present = read() - start;
      return waited.accumulateAndGet(present, Math::max);
    } catch (IOException e) {
      return waited.get(); // The process may have no free file descriptor.
    }
  }

  /** The file has the nanoseconds on a processor, those in its queue, and the number of turns. */
  private long read() throws IOException {
    try (InputStream in = new FileInputStream(file)) {
      String[] fields = new String(in.readNBytes(64), US_ASCII).split(" ", 3);
      return Long.parseLong(fields.length == 3 ? fields[1] : "");
    } catch (NumberFormatException e) {
      throw new IOException(file + " has an unknown format", e);
    }
  }
}

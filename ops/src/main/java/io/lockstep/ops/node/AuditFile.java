package io.lockstep.ops.node;

import io.lockstep.frontend.audit.AuditLog;
import io.lockstep.ops.config.ErrorMessage;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.StartupException;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the audit log to a file, on a thread of its own, so that no request waits for the disk.
 * The file is opened again for each batch of lines, so another program can rename it at any time.
 * If the disk is too slow, lines are dropped, and a later line reports how many.
 */
final class AuditFile implements AuditLog {
  private static final Logger LOG = LoggerFactory.getLogger(AuditFile.class);
  private static final int LINES_MAX = 20_000;

  /** Bounds the memory of the queued lines. One line can name all keys of a large transaction. */
  static final int CHARACTERS_MAX = 16 << 20;

  /** Ends the wait of the thread for a line. It is not written. */
  private static final String WAKE_UP = "";

  private final Path file;
  private final BlockingQueue<String> lines = new ArrayBlockingQueue<>(LINES_MAX);
  private final Semaphore freeCharacters = new Semaphore(CHARACTERS_MAX);
  private final LongAdder dropped = new LongAdder();
  private final Thread writer = Thread.ofPlatform().daemon().name("audit").unstarted(this::run);
  private volatile boolean closing;

  private AuditFile(Path file) {
    this.file = file;
  }

  /** Opens the log. Throws if the file cannot be written. */
  static AuditFile open(Path file) throws StartupException {
    AuditFile log = new AuditFile(file);
    try {
      log.append(List.of());
    } catch (IOException e) {
      throw new StartupException(
          ExitCode.USAGE,
          "cannot write the audit log "
              + file
              + ": "
              + ErrorMessage.of(e)
              + ". Choose another file with --audit",
          e);
    }
    FileModes.closeIfPublic(file);
    log.writer.start();
    return log;
  }

  @Override
  public void write(String line) {
    if (!freeCharacters.tryAcquire(line.length())) {
      dropped.increment();
    } else if (!lines.offer(line)) {
      freeCharacters.release(line.length());
      dropped.increment();
    }
  }

  /**
   * Writes the queued lines and ends the thread. Waits at most {@code timeout} for the disk. Later
   * lines are not written.
   */
  void close(Duration timeout) {
    closing = true;
    // If the queue is full, the thread does not wait for a line and needs no wake-up.
    boolean _ = lines.offer(WAKE_UP);
    try {
      if (!writer.join(timeout)) {
        LOG.warn("the last lines of the audit log {} may be missing: check its disk", file);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void run() {
    try {
      while (!closing) {
        writeBatch(List.of(lines.take()));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    writeBatch(List.of());
  }

  /** Writes {@code first}, then the queued lines, and then the number of dropped lines, if any. */
  void writeBatch(List<String> first) {
    List<String> batch = new ArrayList<>(first);
    lines.drainTo(batch);
    batch.removeIf(WAKE_UP::equals);
    int records = batch.size();
    freeCharacters.release(batch.stream().mapToInt(String::length).sum());
    long missing = dropped.sumThenReset();
    if (missing > 0) {
      batch.add("{\"dropped_lines\":" + missing + "}");
    }
    if (batch.isEmpty()) {
      return;
    }
    try {
      append(batch);
    } catch (IOException e) {
      dropped.add(records + missing);
      LOG.error("cannot write {} lines to the audit log {}", records, file, e);
    }
  }

  private void append(List<String> batch) throws IOException {
    try (BufferedWriter out =
        WaitingDisk.INSTANCE.withDescriptors(
            file,
            () ->
                Files.newBufferedWriter(
                    file, StandardOpenOption.CREATE, StandardOpenOption.APPEND))) {
      for (String line : batch) {
        out.write(line);
        out.write('\n');
      }
    }
  }
}

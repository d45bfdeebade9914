package io.lockstep.ops.node;

import io.lockstep.http.server.AuditLog;
import io.lockstep.ops.config.ErrorMessage;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.StartupException;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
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

  private final Path file;
  private final BlockingQueue<String> lines = new ArrayBlockingQueue<>(LINES_MAX);
  private final LongAdder dropped = new LongAdder();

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
    Thread.ofPlatform().daemon().name("audit").start(log::run);
    return log;
  }

  @Override
  public void write(String line) {
    if (!lines.offer(line)) {
      dropped.increment();
    }
  }

  private void run() {
    boolean interrupted = false;
    while (!interrupted) {
      try {
        List<String> batch = new ArrayList<>();
        batch.add(lines.take());
        lines.drainTo(batch);
        writeBatch(batch);
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
  }

  private void writeBatch(List<String> batch) {
    long missing = dropped.sumThenReset();
    if (missing > 0) {
      batch.add("{\"dropped_lines\":" + missing + "}");
    }
    try {
      append(batch);
    } catch (IOException e) {
      dropped.add(batch.size() + missing);
      LOG.error("cannot write {} lines to the audit log {}", batch.size(), file, e);
    }
  }

  private void append(List<String> batch) throws IOException {
    try (BufferedWriter out =
        Files.newBufferedWriter(
            file, StandardCharsets.UTF_8, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      for (String line : batch) {
        out.write(line);
        out.write('\n');
      }
    }
  }
}

package io.lockstep.ops.node;

import io.lockstep.frontend.audit.AuditLog;
import io.lockstep.ops.config.ErrorMessage;
import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.config.StartupException;
import io.lockstep.service.AuditHealth;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the audit log to a file, on a thread of its own, so that no request waits for the disk.
 * The file is opened again for each batch of lines, so another program can rename it at any time.
 * Lines wait in memory while the disk fails or is slow. If the queue overflows although the node
 * refuses writes, lines are dropped, and a later line reports how many.
 */
final class AuditFile implements AuditLog {
  private static final Logger LOG = LoggerFactory.getLogger(AuditFile.class);
  private static final int LINES_MAX = 100_000;

  /** The node refuses writes from this share of either limit on. */
  private static final int FULL_DIVISOR = 4;

  private static final int WRITE_BYTES_MAX = 64 << 10;
  private static final Duration RETRY_PAUSE = Duration.ofMillis(200);

  /** Bounds the memory of the queued lines. One line can name all keys of a large transaction. */
  static final int CHARACTERS_MAX = 16 << 20;

  /** Ends the wait of the thread for a line. It is not written. */
  private static final String WAKE_UP = "";

  private final Path file;
  private final BlockingQueue<String> lines = new LinkedBlockingQueue<>(LINES_MAX);
  private final Semaphore freeCharacters = new Semaphore(CHARACTERS_MAX);
  private final LongAdder dropped = new LongAdder();
  private final Thread writer = Thread.ofPlatform().daemon().name("audit").unstarted(this::run);
  private final CountDownLatch closing = new CountDownLatch(1);
  private volatile boolean isFailing;

  /** The rest of the batch that the writer has taken from the queue. */
  private ByteBuffer unwritten = ByteBuffer.allocate(0);

  /** The size of the file after the last write. */
  private long sizeBytes;

  private AuditFile(Path file) {
    this.file = file;
  }

  /** Opens the log. Throws if the file cannot be written. */
  static AuditFile open(Path file) throws StartupException {
    AuditFile log = new AuditFile(file);
    try {
      log.append();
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

  /** Callable from any thread. */
  AuditHealth health() {
    int characters = CHARACTERS_MAX - freeCharacters.availablePermits();
    if (lines.size() >= LINES_MAX / FULL_DIVISOR || characters >= CHARACTERS_MAX / FULL_DIVISOR) {
      return AuditHealth.FULL;
    }
    return isFailing ? AuditHealth.FAILING : AuditHealth.WRITING;
  }

  /**
   * Writes the queued lines and ends the thread. Waits at most {@code timeout} for the disk. Later
   * lines are not written.
   */
  void close(Duration timeout) {
    closing.countDown();
    // If the queue is full, the thread does not wait for a line and needs no wake-up.
    boolean _ = lines.offer(WAKE_UP);
    try {
      if (!writer.join(timeout) || isFailing) {
        LOG.warn("the last lines of the audit log {} may be missing: check its disk", file);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void run() {
    try {
      while (closing.getCount() > 0) {
        if (isFailing) {
          boolean _ = closing.await(RETRY_PAUSE.toMillis(), TimeUnit.MILLISECONDS);
          writeBatch(List.of());
        } else {
          writeBatch(List.of(lines.take()));
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    writeBatch(List.of());
  }

  /**
   * Writes the rest of the last batch, {@code first}, the queued lines, and then the number of
   * dropped lines, if any.
   *
   * @param first must be empty after a failure
   */
  void writeBatch(List<String> first) {
    try {
      if (unwritten.hasRemaining()) {
        append();
      }
      unwritten = takeBatch(first);
      if (unwritten.hasRemaining()) {
        append();
      }
      if (isFailing) {
        LOG.info("the audit log {} has all lines that have waited", file);
      }
      isFailing = false;
    } catch (IOException e) {
      if (!isFailing) {
        LOG.error("cannot write lines to the audit log {}. They wait in memory", file, e);
      }
      isFailing = true;
    }
  }

  private ByteBuffer takeBatch(List<String> first) {
    List<String> batch = new ArrayList<>(first);
    lines.drainTo(batch);
    batch.removeIf(WAKE_UP::equals);
    freeCharacters.release(batch.stream().mapToInt(String::length).sum());
    long missing = dropped.sumThenReset();
    if (missing > 0) {
      batch.add("{\"dropped_lines\":" + missing + "}");
    }
    String text = batch.isEmpty() ? "" : String.join("\n", batch) + "\n";
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  /** A full disk can take a part of a line, so this continues where the last write has stopped. */
  private void append() throws IOException {
    try (FileChannel out =
        WaitingDisk.INSTANCE.withDescriptors(
            file,
            () -> FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND))) {
      if (out.size() != sizeBytes) {
        returnToStartOfLine(); // Somebody has rotated or emptied the file.
        sizeBytes = out.size();
      }
      while (unwritten.hasRemaining()) {
        // The JDK keeps a direct buffer of the size of the largest write.
        int length = Math.min(unwritten.remaining(), WRITE_BYTES_MAX);
        int written = out.write(unwritten.slice(unwritten.position(), length));
        unwritten.position(unwritten.position() + written);
        sizeBytes += written;
      }
    }
  }

  private void returnToStartOfLine() {
    while (unwritten.position() > 0 && unwritten.get(unwritten.position() - 1) != '\n') {
      unwritten.position(unwritten.position() - 1);
    }
  }
}

package io.lockstep.raft.journal;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Deletes the directories of segments that are no longer part of the log. Thread-safe.
 *
 * <p>A file system can take 100 ms to free a whole segment, and forces of the log wait meanwhile.
 * So a background thread truncates each file in steps, and leaves the disk idle between them.
 */
final class SegmentRemover {
  static final int STEP_BYTES = 1 << 20;
  private static final long PAUSE_NANOS_MAX = 100_000_000;

  /** Each is run by the first thread that reaches it. Other threads wait for it. */
  private final Queue<FutureTask<Path>> deletions = new ConcurrentLinkedQueue<>();

  /** The number of threads in {@link #finish}. */
  private final AtomicInteger waiting = new AtomicInteger();

  /** Deletes {@code directory} in a task of {@code background}, or in {@link #finish}. */
  void deleteLater(Path directory, Executor background) {
    deletions.add(
        new FutureTask<>(
            () -> {
              delete(directory, true);
              return directory;
            }));
    background.execute(
        () -> {
          try {
            deleteQueued();
          } catch (IOException _) {
            // The deletion stays in the queue, so finish() reports the error.
          }
        });
  }

  /** Deletes the remaining directories at once, without steps. */
  void finish() throws IOException {
    waiting.incrementAndGet();
    try {
      deleteQueued();
    } finally {
      waiting.decrementAndGet();
    }
  }

  private void deleteQueued() throws IOException {
    FutureTask<Path> deletion;
    while ((deletion = deletions.peek()) != null) {
      deletion.run();
      try {
        deletion.get();
      } catch (ExecutionException e) {
        throw new IOException("a segment could not be deleted: " + e.getCause(), e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException("interrupted while a segment was deleted", e);
      }
      deletions.remove(deletion);
    }
  }

  /** Deletes a directory and its files on this thread, if it exists. */
  void deleteNow(Path directory) throws IOException {
    delete(directory, false);
  }

  private void delete(Path directory, boolean inSteps) throws IOException {
    if (!Files.exists(directory)) {
      return;
    }
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
      for (Path file : files) {
        if (inSteps && mayTruncate(file)) {
          truncateInSteps(file);
        }
        Files.delete(file);
      }
    }
    Files.delete(directory);
  }

  /** A file that has another name, for example in an operator's copy, must keep its contents. */
  private static boolean mayTruncate(Path file) throws IOException {
    return Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
        && Files.isWritable(file)
        && Files.getAttribute(file, "unix:nlink").equals(1);
  }

  private void truncateInSteps(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      long size = channel.size();
      while (size > STEP_BYTES && waiting.get() == 0) {
        size -= STEP_BYTES;
        long begin = System.nanoTime();
        channel.truncate(size);
        LockSupport.parkNanos(Math.min(System.nanoTime() - begin, PAUSE_NANOS_MAX));
      }
    } catch (IOException _) {
      // Truncating can fail on a full copy-on-write file system. Deleting the file may still work.
    }
  }
}

package io.lockstep.raft.journal.chronicle;

import io.lockstep.raft.Invariant;
import io.lockstep.raft.journal.AppendableSegment;
import io.lockstep.raft.journal.SegmentFile;
import io.lockstep.raft.storage.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.EnumSet;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import net.openhft.chronicle.bytes.Bytes;
import net.openhft.chronicle.core.Jvm;
import net.openhft.chronicle.queue.ChronicleQueue;
import net.openhft.chronicle.queue.ExcerptAppender;
import net.openhft.chronicle.queue.RollCycles;
import net.openhft.chronicle.wire.DocumentContext;
import net.openhft.posix.MAdviseFlag;
import net.openhft.posix.PosixAPI;
import org.jspecify.annotations.Nullable;

/**
 * A segment in a Chronicle queue. Chronicle writes through a memory mapping of the queue's file.
 * Reads and forces use a separate channel, because Chronicle's own sync flushes only a part of the
 * file and ignores errors.
 *
 * <p>A write to the mapping throws an {@link InternalError} if the disk fails. It is converted to
 * an {@link IOException}.
 */
final class ChronicleSegment extends SegmentFile implements AppendableSegment {
  /**
   * The number of messages for each entry of Chronicle's index. The log does not use that index.
   */
  private static final int INDEX_SPACING = 64;

  /**
   * How many bytes {@link #prefetch} requests at once. Linux may ignore the rest of a larger
   * request.
   */
  private static final int PREFETCH_BYTES = 128 << 10;

  private static final String NOT_CREATED = "Chronicle could not create a queue in ";

  private final ChronicleQueue queue;
  private final ExcerptAppender appender;
  private final int limit;

  /** The most bytes that Chronicle adds to a message: its length, padding and index pages. */
  private final int overhead;

  private int position;

  /** The end of the pages that {@link #prefetch} has requested. */
  private int prefetched;

  private ChronicleSegment(
      ChronicleQueue queue,
      ExcerptAppender appender,
      long number,
      FileChannel channel,
      int blockBytes,
      int position) {
    super(number, channel);
    this.queue = queue;
    this.appender = appender;
    this.limit = blockBytes / 4 * 3;
    this.overhead = 64 + 2 * Long.BYTES * indexCount(blockBytes);
    this.position = position;
  }

  /** Creates a queue, allocates all its disk blocks, and forces it. */
  static ChronicleSegment create(
      Path directory, long number, int blockBytes, Disk disk, BooleanSupplier awaited)
      throws IOException {
    NewQueue created =
        disk.withDescriptors(directory, () -> createQueue(directory, number, blockBytes, disk));
    ChronicleQueue queue = created.queue();
    ExcerptAppender appender = created.appender();
    int end = created.end();
    FileChannel channel = null;
    try {
      disableReadAhead(appender, blockBytes);
      channel = open(directory, "*.cq4", disk);
      int filled = (end + Disk.ZERO_FILL_BYTES) / Disk.ZERO_FILL_BYTES * Disk.ZERO_FILL_BYTES;
      new SegmentFile(number, channel).rewrite(0, Math.min(filled, channel.size()));
      disk.zeroFill(channel, filled, channel.size(), awaited);
      channel.force(true);
      try (FileChannel metadata = open(directory, "metadata.*", disk)) {
        metadata.force(true);
      }
      return new ChronicleSegment(queue, appender, number, channel, blockBytes, end);
    } catch (IOException | RuntimeException | InternalError e) {
      if (channel != null) {
        channel.close();
      }
      queue.close();
      throw e instanceof IOException io ? io : new IOException(NOT_CREATED + directory, e);
    }
  }

  /** A queue whose first message ends at the position {@code end}. */
  private record NewQueue(ChronicleQueue queue, ExcerptAppender appender, int end) {}

  /** Makes Chronicle open all its files. Deletes those of a failed attempt first. */
  private static NewQueue createQueue(Path directory, long number, int blockBytes, Disk disk)
      throws IOException {
    disk.empty(directory);
    // If Chronicle cannot open its metadata, only a warning has the cause.
    StringBuilder warnings = new StringBuilder();
    Jvm.setThreadLocalExceptionHandlers(null, (_, _, thrown) -> addCauses(thrown, warnings), null);
    ChronicleQueue queue = null;
    try {
      queue =
          ChronicleQueue.singleBuilder(directory)
              .rollCycle(RollCycles.FAST_DAILY)
              .timeProvider(() -> 0L)
              .blockSize(blockBytes)
              .indexCount(indexCount(blockBytes))
              .indexSpacing(INDEX_SPACING)
              .build();
      ExcerptAppender appender = queue.createAppender();
      // One thread creates the appender and another, the log thread, uses it.
      appender.singleThreadedCheckDisabled(true);
      byte[] title = ("lockstep log segment " + number).getBytes(StandardCharsets.US_ASCII);
      return new NewQueue(queue, appender, write(appender, title, 0, title.length) + title.length);
    } catch (Exception | InternalError e) { // Chronicle also throws undeclared IOExceptions.
      if (queue != null) {
        queue.close();
      }
      throw new IOException(NOT_CREATED + directory + warnings, e);
    } finally {
      Jvm.setThreadLocalExceptionHandlers(null, null, null);
    }
  }

  private static void addCauses(@Nullable Throwable thrown, StringBuilder text) {
    for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
      text.append(": ").append(cause.getMessage());
    }
  }

  /**
   * Disables read-ahead, so that Linux loads the mapping one page at a time. Pages of a segment may
   * be evicted from the page cache before they are written to. With read-ahead, Linux reloads them
   * in units of up to several megabytes. After one write to such a unit, the next force writes the
   * whole unit to disk.
   */
  private static void disableReadAhead(ExcerptAppender appender, int blockBytes) {
    advise(appender, 0, blockBytes, MAdviseFlag.MADV_RANDOM);
  }

  /**
   * Asks Linux to load the pages up to {@code end} and a little beyond. Linux loads them in the
   * background, as single pages. Otherwise an append waits for the disk at each page that has left
   * the page cache.
   */
  private void prefetch(int end) {
    while (prefetched < Math.min(limit, end + PREFETCH_BYTES)) {
      advise(appender, prefetched, PREFETCH_BYTES, MAdviseFlag.MADV_WILLNEED);
      prefetched += PREFETCH_BYTES;
    }
  }

  private static void advise(ExcerptAppender appender, int from, int bytes, MAdviseFlag advice) {
    Bytes<?> mapped = Objects.requireNonNull(appender.wire()).bytes();
    PosixAPI.posix().madvise(mapped.addressForRead(0) + from, bytes, advice);
  }

  /**
   * Returns the smallest {@code indexCount} that lets Chronicle index a segment full of
   * minimum-size messages.
   */
  private static int indexCount(int blockBytes) {
    int count = 8;
    while (count * count * INDEX_SPACING < blockBytes / 64) {
      count *= 2;
    }
    return count;
  }

  private static FileChannel open(Path directory, String glob, Disk disk) throws IOException {
    for (Path file : disk.list(directory, glob)) {
      return disk.open(file, EnumSet.of(StandardOpenOption.READ, StandardOpenOption.WRITE));
    }
    throw new IOException("Chronicle created no file " + glob + " in " + directory);
  }

  @Override
  public int remaining() {
    return Math.max(0, limit - position - overhead) & -Long.BYTES;
  }

  @Override
  public int append(ByteBuffer records) throws IOException {
    int bytes = records.remaining();
    Invariant.check(bytes <= remaining(), "the append fits into the segment", bytes, remaining());
    try {
      prefetch(position + bytes);
      int at = write(appender, records.array(), records.arrayOffset() + records.position(), bytes);
      records.position(records.limit());
      position = at + bytes;
      return at;
    } catch (RuntimeException | InternalError e) {
      throw new IOException("Chronicle could not append to segment " + number(), e);
    }
  }

  private static int write(ExcerptAppender appender, byte[] source, int from, int length) {
    try (DocumentContext document = appender.writingDocument()) {
      Bytes<?> bytes = Objects.requireNonNull(document.wire()).bytes();
      int at = Math.toIntExact(bytes.writePosition());
      bytes.write(source, from, length);
      return at;
    }
  }

  @Override
  public void seal() {
    position = limit;
    appender.close();
    queue.close();
  }

  @Override
  public void close() throws IOException {
    seal();
    super.close();
  }
}

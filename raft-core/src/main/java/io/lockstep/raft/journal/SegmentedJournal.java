package io.lockstep.raft.journal;

import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.spi.LogSpace;
import io.lockstep.raft.spi.LogStore;
import io.lockstep.raft.spi.NoSpaceException;
import io.lockstep.raft.spi.PendingRepair;
import io.lockstep.raft.spi.RepairStore;
import io.lockstep.raft.storage.Disk;
import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A durable log in segments of fixed length. Every start opens a new segment; older ones are only
 * read. Owned by the log thread, except that the next segment is prepared on another thread.
 *
 * <h2>Durability</h2>
 *
 * An entry is durable when the {@link #force} after its append has returned. A segment is forced
 * before the header of the next one is written. {@link JournalRecovery} explains how recovery
 * distinguishes a torn tail from damage.
 *
 * <h2>Compaction</h2>
 *
 * Whole segments are deleted, from the oldest on, when none of their entries are needed. The order
 * matters: if a newer segment were deleted first, the entries that it had replaced would become
 * valid again. A reset begins a segment whose header says where the log continues; all older
 * segments are deleted once that header is durable, or by the next start.
 *
 * <h2>Full disk</h2>
 *
 * While entries fill one segment, the next one is created and its disk blocks are allocated. If
 * there is no space for it, the rest of the current segment is the reserve ({@link Room#RESERVE}).
 * When that is used up, {@link #append} accepts no entries ({@link Room#NONE}) until a new segment
 * exists. The journal retries creating it at most once a second.
 *
 * <p>A segment that the {@link GrowthLimit} refuses counts as one without space, once an eighth of
 * the current segment is used. A quick snapshot ends the refusal before that.
 */
public final class SegmentedJournal implements LogStore {
  private static final long RETRY_NANOS = 1_000_000_000L;

  private final SegmentStore store;
  private final JournalOptions options;
  private final Executor background;
  private final SegmentDeletions deletions;
  private final LongSupplier nanoTime;
  private final NavigableMap<Long, Segment> segments;
  private final EntryTable entries;

  /** For each segment, the index of the last entry before it. */
  private final NavigableMap<Long, Long> entriesBefore;

  private final JournalReader reader;
  private final SegmentWriter writer;
  private long nextNumber;
  private SegmentPreparation next;
  private long preparedAtNanos;
  private GrowthLimit limit = () -> true;

  /** Whether {@link #next} has not begun, because the limit has not allowed it yet. */
  private boolean postponed;

  /** A refusal of the limit shows when the current segment has fewer free bytes than this. */
  private long reserveBytes;

  /** Whether an append or a reset found no segment to write to. */
  private boolean appendRefused;

  private boolean lastPreparationFailed;

  /** Whether the next start of the node would still recover entries that were truncated. */
  private boolean truncated;

  private boolean failed;

  /** The size of the entries since the last {@link #force}. */
  private long batchBytes;

  /** The size of the entries of the last force if it was slow; otherwise 0. */
  private long slowBatchBytes;

  private SegmentedJournal(
      SegmentStore store,
      JournalOptions options,
      Executor background,
      LongSupplier nanoTime,
      RecordCodec codec,
      JournalRecovery.Recovered recovered) {
    this.store = store;
    this.options = options;
    this.background = background;
    this.deletions = new SegmentDeletions(store, background);
    this.nanoTime = nanoTime;
    this.segments = recovered.segments();
    this.entries = recovered.entries();
    this.entriesBefore = recovered.entriesBefore();
    this.reader = new JournalReader(store, codec, segments, entries);
    this.writer = new SegmentWriter(options, codec, entries, recovered.chainEnd());
    this.nextNumber = recovered.nextNumber();
    this.next = preparation(options.firstSegmentBytes());
  }

  /**
   * Recovers the log and opens a new segment. All entries in the returned log are durable.
   *
   * @param background creates segments. It gets one task at a time, each with roughly 100 ms of
   *     disk work, and may run the task on the calling thread.
   * @param nanoTime a monotonic clock
   * @throws DamagedJournalException if forced entries are missing
   * @throws ForeignJournalException if another member or a later version wrote the log
   * @throws NoSpaceException if there is no space for the first segment of a new log
   */
  public static SegmentedJournal open(
      SegmentStore store, JournalOptions options, Executor background, LongSupplier nanoTime)
      throws IOException {
    return open(store, options, background, nanoTime, null);
  }

  /**
   * As {@link #open}, but repairs a damaged log if {@code policy} allows it: records the repair
   * durably in {@code repairs}, and then keeps only the entries before the damage. The node must
   * then follow the rules of {@link PendingRepair}.
   */
  public static SegmentedJournal openRepaired(
      SegmentStore store,
      JournalOptions options,
      Executor background,
      LongSupplier nanoTime,
      RepairStore repairs,
      RepairPolicy policy)
      throws IOException {
    return open(store, options, background, nanoTime, new JournalRepair(repairs, policy));
  }

  private static SegmentedJournal open(
      SegmentStore store,
      JournalOptions options,
      Executor background,
      LongSupplier nanoTime,
      @Nullable JournalRepair repair)
      throws IOException {
    RecordCodec codec = new RecordCodec(options.owner());
    JournalRecovery.Mode mode =
        repair == null ? JournalRecovery.Mode.OPEN : JournalRecovery.Mode.REPAIR;
    JournalRecovery.Recovered recovered =
        new JournalRecovery(store, codec, options, mode).recover();
    if (repair != null && recovered.damage() != null) {
      repair.begin(recovered.damage(), recovered, store, codec);
    }
    SegmentedJournal journal =
        new SegmentedJournal(store, options, background, nanoTime, codec, recovered);
    try {
      journal.begin(recovered);
      return journal;
    } catch (IOException e) {
      journal.failed = true;
      journal.close();
      throw e;
    }
  }

  private void begin(JournalRecovery.Recovered recovered) throws IOException {
    for (long number : recovered.beforeReset()) {
      store.delete(number);
    }
    boolean isNew = segments.isEmpty();
    if (!beginNextSegment()) {
      if (isNew) {
        throw new NoSpaceException("no space for the log in " + store.describe(1));
      }
      return;
    }
    // A recovered log may be as large as it may get, so it waits until its owner has set the limit.
    if (isNew) {
      prepareIfAllowed();
    }
    writer.force();
    for (long number : recovered.toDelete()) {
      store.delete(number);
    }
  }

  @Override
  public EntryId last() {
    return entries.last();
  }

  @Override
  public long firstIndex() {
    return entries.first();
  }

  @Override
  public int segments() {
    return segments.size();
  }

  @Override
  public int segmentsAfter(long index) {
    return segments.tailMap(oldestToKeep(index + 1)).size();
  }

  @Override
  public LogSpace space() throws IOException {
    return new LogSpace(
        store.freeBytes(),
        store.diskBytes(options.segmentBytes()),
        options.segmentBytes(),
        store.diskBytes(options.firstSegmentBytes()));
  }

  @Override
  public void limitGrowth(GrowthLimit limit) {
    this.limit = limit;
  }

  @Override
  public int append(List<Entry> appended) throws IOException {
    checkUsable();
    if (store.roomToWrite() == Room.NONE) {
      return 0;
    }
    try {
      beginSegmentEarly(appended);
      int count = 0;
      for (Entry entry : appended) {
        if (!writer.fits(entry) && !roll()) {
          appendRefused = true;
          break;
        }
        writer.add(entry);
        batchBytes += RecordCodec.sizeOf(entry.payload().length());
        count++;
      }
      writer.flush();
      truncated &= count == 0;
      return count;
    } catch (IOException e) {
      failed = true;
      throw e;
    }
  }

  /**
   * A batch that spans two segments needs two forces, on all members at once. On slow disks
   * renewals would time out. So a batch that is unlikely to fit begins in the next segment.
   */
  private void beginSegmentEarly(List<Entry> appended) throws IOException {
    if (batchBytes == 0
        && slowBatchBytes > 0
        && !appended.isEmpty()
        && writer.remaining()
            < Math.min(options.recordBytesMax() + 2 * slowBatchBytes, options.segmentBytes() / 4)
        && next.result() instanceof SegmentPreparation.Result.Ready) {
      roll();
    }
  }

  @Override
  public void truncateFrom(long fromIndex) throws IOException {
    checkUsable();
    truncated |= fromIndex <= entries.last().index();
    entries.truncateFrom(fromIndex);
  }

  @Override
  public void compactTo(long firstKept) throws IOException {
    checkUsable();
    long last = entries.last().index();
    Invariant.check(firstKept <= last + 1, "compaction leaves no gap", firstKept, last);
    long keptFrom = oldestToKeep(firstKept);
    if (segments.firstKey() >= keptFrom) {
      return;
    }
    try {
      // Replaced entries may be deleted only when their replacements are durable.
      writer.force();
      deleteBefore(keptFrom);
      entries.dropBefore(entries.firstIn(keptFrom));
    } catch (IOException e) {
      failed = true;
      throw e;
    }
  }

  /**
   * {@inheritDoc}
   *
   * @throws NoSpaceException if there is no space for a segment
   */
  @Override
  public void resetTo(EntryId last) throws IOException {
    checkUsable();
    try {
      AppendableSegment segment = segmentForReset(last);
      if (segment != null) {
        writer.beginAfter(last, segment);
        opened(segment);
        writer.force();
        deleteBefore(segment.number());
        prepareIfAllowed();
        return;
      }
    } catch (IOException e) {
      failed = true;
      throw e;
    }
    appendRefused = true;
    throw new NoSpaceException("no space to reset the log in " + store.describe(nextNumber));
  }

  /**
   * Without a prepared segment, makes room for a small one by deleting what the snapshot covers.
   * The entry at the snapshot's index stays, so that a start sees whether the log conflicts with
   * it.
   */
  private @Nullable AppendableSegment segmentForReset(EntryId last) throws IOException {
    AppendableSegment segment = nextSegment();
    if (segment != null) {
      return segment;
    }
    compactTo(Math.min(last.index(), entries.last().index() + 1));
    deletions.finish();
    if (next.result() instanceof SegmentPreparation.Result.NoSpace) {
      next = preparation(options.firstSegmentBytes());
    }
    return nextSegment();
  }

  /**
   * Returns the number of the oldest segment that compaction must keep. This is the newest segment,
   * not newer than the one with {@code firstKept}, whose first valid entry directly follows the
   * entry named in its header. Once older segments are deleted, recovery needs that header to learn
   * the term of the preceding entry.
   *
   * <p>Between a truncation and the next append, the last entry stays too. A restart would recover
   * the truncated entries, and must find the entries before them.
   */
  private long oldestToKeep(long firstKept) {
    long kept = truncated ? Math.min(firstKept, entries.last().index()) : firstKept;
    long number;
    if (entries.isEmpty()) {
      number = truncated ? segments.firstKey() : segments.lastKey();
    } else if (kept > entries.last().index()) {
      number = segments.lastKey();
    } else {
      number = entries.segment(Math.max(kept, entries.first()));
    }
    while (number > segments.firstKey()
        && entries.firstIn(number) - 1 != entriesBefore.getOrDefault(number, -1L)) {
      number = segments.lowerKey(number);
    }
    return number;
  }

  /** Deletes the segments before {@code number}, the oldest first. */
  private void deleteBefore(long number) throws IOException {
    while (segments.firstKey() < number) {
      Segment oldest = segments.pollFirstEntry().getValue();
      entriesBefore.remove(oldest.number());
      oldest.close();
      deletions.add(oldest.number());
    }
    deletions.check();
  }

  @Override
  public void force() throws IOException {
    checkUsable();
    try {
      long began = nanoTime.getAsLong();
      writer.force();
      slowBatchBytes = nanoTime.getAsLong() - began > Disk.SLOW_FORCE_NANOS ? batchBytes : 0;
      batchBytes = 0;
    } catch (IOException e) {
      failed = true;
      throw e;
    }
  }

  @Override
  public void markForced() throws IOException {
    checkUsable();
    if (store.roomToWrite() == Room.NONE) {
      return;
    }
    try {
      writer.mark();
    } catch (IOException e) {
      failed = true;
      throw e;
    }
  }

  @Override
  public List<Entry> read(long from, long toExclusive, int bytesMax) throws IOException {
    checkUsable();
    return reader.read(from, toExclusive, bytesMax);
  }

  @Override
  public List<Entry> tail(int bytesMax) throws IOException {
    checkUsable();
    return reader.tail(bytesMax);
  }

  @Override
  public boolean keepsRoom() {
    return store.keepsBlocks();
  }

  @Override
  public Room room() throws IOException {
    checkUsable();
    if (next.result() instanceof SegmentPreparation.Result.NoSpace
        && nanoTime.getAsLong() - preparedAtNanos >= RETRY_NANOS) {
      next = preparation(options.segmentBytes());
      postponed = true;
    }
    prepareIfAllowed();
    Room written = store.roomToWrite();
    Room prepared = roomPrepared();
    return written.compareTo(prepared) > 0 ? written : prepared;
  }

  /**
   * Derives the {@link Room} from the state of the next segment.
   *
   * <pre>
   * next segment     can append   last preparation   room
   * ready            -            -                  AMPLE
   * in preparation   yes          succeeded          AMPLE
   * in preparation   yes          failed             RESERVE
   * in preparation   no           -                  NONE
   * no space         yes          -                  RESERVE
   * no space         no           -                  NONE
   * </pre>
   */
  private Room roomPrepared() throws IOException {
    boolean full = appendRefused || !writer.isOpen();
    return switch (next.result()) {
      case null -> full ? Room.NONE : lastPreparationFailed ? Room.RESERVE : Room.AMPLE;
      case SegmentPreparation.Result.Ready _ -> {
        lastPreparationFailed = false;
        yield Room.AMPLE;
      }
      case SegmentPreparation.Result.NoSpace _ -> {
        lastPreparationFailed = true;
        yield full ? Room.NONE : Room.RESERVE;
      }
      case SegmentPreparation.Result.Failed(IOException cause) -> {
        failed = true;
        throw cause;
      }
    };
  }

  /**
   * Forces the log and closes it. If there is space, also appends and forces a mark, which lets the
   * next start detect missing entries.
   */
  @Override
  public void close() throws IOException {
    try {
      if (!failed) {
        failed = true;
        if (store.roomToWrite() == Room.NONE) {
          writer.force();
        } else {
          writer.close();
        }
      }
    } finally {
      deletions.stop();
      if (next.cancel() instanceof SegmentPreparation.Result.Ready(AppendableSegment unused)) {
        segments.put(unused.number(), unused);
      }
      for (Segment segment : segments.values()) {
        segment.close();
      }
      store.close();
    }
  }

  /** Continues in the next segment. Returns false if there is no space for it. */
  private boolean roll() throws IOException {
    prepareIfAllowed();
    boolean begun = beginNextSegment();
    prepareIfAllowed();
    return begun;
  }

  /** Returns false if there is no space for the next segment. */
  private boolean beginNextSegment() throws IOException {
    AppendableSegment segment = nextSegment();
    if (segment == null) {
      return false;
    }
    writer.begin(segment);
    opened(segment);
    return true;
  }

  /**
   * Waits until the next segment is created, and returns it. Returns null if there is no space for
   * it.
   */
  private @Nullable AppendableSegment nextSegment() throws IOException {
    if (store.roomToWrite() == Room.NONE) {
      return null;
    }
    return switch (next.finish()) {
      case SegmentPreparation.Result.Ready(AppendableSegment segment) -> segment;
      case SegmentPreparation.Result.NoSpace _ -> null;
      case SegmentPreparation.Result.Failed(IOException cause) -> throw cause;
    };
  }

  private void opened(AppendableSegment segment) {
    segments.put(segment.number(), segment);
    entriesBefore.put(segment.number(), entries.last().index());
    next = preparation(options.segmentBytes());
    postponed = true;
    reserveBytes = writer.remaining() / 8 * 7;
    appendRefused = false;
    lastPreparationFailed = false;
    truncated = false;
  }

  private SegmentPreparation preparation(int blockBytes) {
    preparedAtNanos = nanoTime.getAsLong();
    return new SegmentPreparation(store, nextNumber++, blockBytes);
  }

  private void prepareIfAllowed() throws IOException {
    if (postponed && limit.allowsSegment()) {
      postponed = false;
      background.execute(next);
    } else if (postponed
        && (writer.remaining() <= reserveBytes
            || store.freeBytes() < store.diskBytes(options.segmentBytes()))) {
      postponed = false;
      next.refuse();
    }
  }

  private void checkUsable() throws IOException {
    if (failed) {
      throw new IOException("the log cannot be used: it has failed or is closed");
    }
    deletions.check();
  }
}
